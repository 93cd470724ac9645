"""Proves by a new login that a node is still accessible, when its script asks for that, and after other changes.

Such a request is a trial: the script waits for the answer, and reverts its change if the login has failed.
"""

import re
import subprocess
import time

from pvegen.messages.catalogue import escape_unprintable
from pvegen.messages.errors import UserError
from pvegen.remote import run_message
from pvegen.remote.login import LOGIN_TIMEOUT
from pvegen.remote.ssh import CommandResult, DryRunSsh, Ssh

LOGIN_TRIAL_MARKER = "pvegen-login-trial "
"""Starts the line with which a script asks for a new login (try_workstation_login). The trial's number follows."""
RETRY_PAUSES = (2.0, 8.0, 20.0)
"""The seconds between the attempts to connect. They are few, because fail2ban also counts refused connections."""
# The errors before any authentication: sshd may be restarting, or penalizing the address.
_CONNECTION_ERROR = re.compile(
    r"^(ssh: |(kex|ssh)_exchange_identification: |Connection (reset|timed out)|channel \d+: open failed)", re.MULTILINE
)
_PROOF = "pvegen-login"


class NewLoginError(UserError):
    """A new login has failed after a change, so nothing else may be changed."""


class LoginTrials:
    """Answers the requests of one script for a new login.

    - `first_error`: ssh's error in the first trial that has failed, or "".
    - `is_locked_out`: whether the latest trial has failed.
    - `count`: the number of trials.
    """

    def __init__(self, ssh: Ssh) -> None:
        self._ssh = ssh
        self.first_error = ""
        self.is_locked_out = False
        self.count = 0

    def answer(self, request: str) -> str:
        """Log in, and return the answer to the script's line: "NUMBER ok" or "NUMBER failed ERROR"."""
        error = prove_login(self._ssh)
        self.first_error = self.first_error or error
        self.is_locked_out = bool(error)
        self.count += 1
        number = request.removeprefix(LOGIN_TRIAL_MARKER)
        return f"{number} failed {error}" if error else f"{number} ok"

    def confirm_success(self, node: str, *, needs_new_login: bool) -> None:
        """Raise NewLoginError if a script has succeeded, but one of its trials or a further login has not."""
        if self.first_error:  # the answer has not reached the script in time
            raise NewLoginError(run_message("new_login_unheard", node=node, why=self.first_error))
        if not needs_new_login or isinstance(self._ssh, DryRunSsh):
            return
        error = prove_login(self._ssh)
        if error:
            raise NewLoginError(run_message("new_login_failed", node=node, why=error))


def prove_login(ssh: Ssh) -> str:
    """Run a command in a new login, and return the error as one line, or "" if it works.

    A failed connection is repeated for about 30 seconds. A rejected login is not, because sites run fail2ban.
    """
    deadline = time.monotonic() + sum(RETRY_PAUSES)
    pauses = list(RETRY_PAUSES)
    while True:
        try:
            result = ssh.run_in_new_login(f"echo {_PROOF}", LOGIN_TIMEOUT)
        except subprocess.TimeoutExpired:
            return run_message("new_login_hangs", seconds=round(LOGIN_TIMEOUT))
        if result.status == 0 and _PROOF in result.out:
            return ""
        if not _CONNECTION_ERROR.search(result.err) or not pauses or time.monotonic() >= deadline:
            return describe_login_error(result)
        time.sleep(pauses.pop(0))


def describe_login_error(result: CommandResult) -> str:
    """Return the last two messages of a failed new login as one line. A banner may precede them."""
    lines = [line.strip() for line in f"{result.out}\n{result.err}".splitlines()]
    messages = [line[:300] for line in lines if line]
    return escape_unprintable("; ".join(messages[-2:])) or run_message("new_login_silent", status=result.status)
