"""Recognizes the failed ssh logins that need other advice than to authorize a key."""

import re
import shlex

from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote import run_message
from pvegen.remote.ssh import LOST, CommandResult, Ssh, is_root_destination

# OpenSSH's report of a changed host key (sshconnect.c, warn_changed_key). Its lines end with CR LF.
_NEW_HOST_KEY = re.compile(
    r"fingerprint for the (?P<type>\w+) key sent by the remote host is\s+(?P<fingerprint>\S+)\.\s"
)
# The debug output of input_userauth_pk_ok in sshconnect2.c, and ssh's own errors up to its next debug line.
# Example: "Server accepts key: /home/anna/.ssh/id_ed25519 ED25519 SHA256:... explicit"
_ACCEPTED_KEY = re.compile(
    r"Server accepts key: (?P<file>.+) \S+ SHA256:\S+(?P<origin>.*)\n(?P<errors>(?:(?!debug1: ).*\n)*)(?P<next>.*)"
)
# input_userauth_failure prints this for sshd's answer. ssh gets none if it cannot sign with the key.
_REJECTION = "debug1: Authentications that can continue"
# ssh knows no address of a connection through a proxy. If the proxy fails, ssh reports only that it has ended.
# Example: "Connection closed by UNKNOWN port 65535"
_PROXY_ENDED = re.compile(r"^(\w+_exchange_identification: |.* UNKNOWN port 65535).*\s*", re.MULTILINE)
# cloud-init forces this answer for root's keys.
_CLOUD_USER = re.compile(r'Please login as the user "(?P<user>[a-z_][a-z0-9_-]*)"')


def diagnose_login(name: str, ssh: Ssh, result: CommandResult) -> str:
    """Return the cause and the fix if the first command on the node `name` has failed in a known way, or else ""."""
    last_line = result.err.strip().rpartition("\n")[2]
    if result.status == LOST and _PROXY_ENDED.match(last_line) and (proxy := ssh.get_proxy()):
        return _explain_failed_proxy(name, ssh, proxy, _PROXY_ENDED.sub("", result.err).strip() or last_line)

    # With StrictHostKeyChecking=no, ssh only warns.
    if "IDENTIFICATION HAS CHANGED" in result.trace:
        return _explain_changed_host_key(name, ssh, result.trace)
    # The last words of verify_host_key_callback in sshconnect2.c.
    if result.status == LOST and last_line == "Host key verification failed.":
        return run_message("unknown_host_key", node=name, destination=ssh.destination)

    if result.status == LOST and (explanation := _explain_denied_key(name, ssh, result.trace)):
        return explanation
    if result.status and (account := _CLOUD_USER.search(result.out)):
        return run_message("cloud_user", node=name, user=account["user"], host=ssh.destination.rpartition("@")[2])
    if result.status not in (0, LOST) and not is_root_destination(ssh.destination):
        why = last_line or result.out.strip().rpartition("\n")[2]
        return run_message("no_sudo", node=name, destination=ssh.destination, why=why)
    return ""


def _explain_denied_key(name: str, ssh: Ssh, trace: str) -> str:
    """Return why the login was denied although the node knows one of the keys, or ""."""
    # Earlier logins are those to jump hosts.
    login = trace.rpartition("Authenticating to ")[2]
    keys = list(_ACCEPTED_KEY.finditer(login))
    denials = [line for line in login.splitlines() if "Permission denied" in line]
    if not keys or not denials or "partial success" in login:
        return ""

    failure = run_message("unreachable", node=name, destination=ssh.destination, why=denials[-1])
    # sshd applies PermitRootLogin only after it has verified the signature (userauth_finish in auth2.c).
    if any(key["next"].startswith(_REJECTION) for key in keys):
        advice = "root_rejected" if is_root_destination(ssh.destination) else "account_rejected"
        return f"{failure}\n{run_message(advice)}"

    key = keys[0]
    if errors := _indent_errors(key["errors"].replace(denials[-1], "")):
        return "\n".join([failure, run_message("key_unusable", file=key["file"]), *errors])
    # In batch mode, ssh skips only an encrypted file without a message (load_identity_file in sshconnect2.c).
    return "" if "agent" in key["origin"] else run_message("key_locked", node=name, file=shlex.quote(key["file"]))


def _indent_errors(ssh_output: str) -> list[str]:
    """Return ssh's lines without the frames of its warnings."""
    return [f"  {escape_unprintable(line)}" for line in ssh_output.splitlines() if line and not line.startswith("@")]


def _explain_failed_proxy(name: str, ssh: Ssh, proxy: str, ssh_output: str) -> str:
    reason = _indent_errors(ssh_output)
    heading = run_message("proxy_failed", node=name, destination=ssh.destination, proxy=proxy)
    return "\n".join([heading, *reason, run_message("proxy_failed_do", destination=ssh.destination)])


def _explain_changed_host_key(name: str, ssh: Ssh, ssh_output: str) -> str:
    known_hosts_name = ssh.get_host_key_name() or ssh.destination.rpartition("@")[2]
    new_key = _NEW_HOST_KEY.search(ssh_output)
    kind, fingerprint = (new_key["type"].lower(), new_key["fingerprint"]) if new_key else ("ed25519", "unknown")
    file = f"/etc/*ssh/ssh_host_{kind}_key.pub"
    return run_message("other_host_key", node=name, shown=fingerprint, file=file, known=known_hosts_name)
