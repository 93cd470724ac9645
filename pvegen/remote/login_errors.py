"""Recognizes the failed ssh logins that need other advice than to authorize a key."""

from __future__ import annotations

import re
import shlex

from pvegen.messages.catalogue import escape_unprintable
from pvegen.remote import run_message
from pvegen.remote.ssh import LOST, CommandResult, Ssh, is_root_destination

# OpenSSH's report of a changed host key (sshconnect.c, warn_changed_key). Its lines end with CR LF.
_NEW_HOST_KEY = re.compile(
    r"fingerprint for the (?P<type>\w+) key sent by the remote host is\s+(?P<fingerprint>\S+)\.\s"
)
# The debug output of input_userauth_pk_ok in sshconnect2.c. A line that ends in "agent" does not match.
# Example: "Server accepts key: /home/anna/.ssh/id_ed25519 ED25519 SHA256:... explicit"
_ACCEPTED_KEY_FILE = re.compile(
    r"Server accepts key: (?P<file>.+) \S+ SHA256:\S+( explicit| authenticator)*\s*$", re.MULTILINE
)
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

    if result.status == LOST and (key_file := _find_locked_key(result.trace)):
        return run_message("key_locked", node=name, file=shlex.quote(key_file))
    if result.status and (account := _CLOUD_USER.search(result.out)):
        return run_message("cloud_user", node=name, user=account["user"], host=ssh.destination.rpartition("@")[2])
    if result.status not in (0, LOST) and not is_root_destination(ssh.destination):
        why = last_line or result.out.strip().rpartition("\n")[2]
        return run_message("no_sudo", node=name, destination=ssh.destination, why=why)
    return ""


def _find_locked_key(trace: str) -> str:
    """Return the file of a key that the node would accept, but with which ssh could not sign, or ""."""
    # Earlier logins are those to jump hosts.
    login = trace.rpartition("Authenticating to ")[2]
    key = _ACCEPTED_KEY_FILE.search(login)
    return key["file"] if key and "Permission denied" in login and "partial success" not in login else ""


def _explain_failed_proxy(name: str, ssh: Ssh, proxy: str, ssh_output: str) -> str:
    reason = [f"  {escape_unprintable(line)}" for line in ssh_output.splitlines() if line and not line.startswith("@")]
    heading = run_message("proxy_failed", node=name, destination=ssh.destination, proxy=proxy)
    return "\n".join([heading, *reason, run_message("proxy_failed_do", destination=ssh.destination)])


def _explain_changed_host_key(name: str, ssh: Ssh, ssh_output: str) -> str:
    known_hosts_name = ssh.get_host_key_name() or ssh.destination.rpartition("@")[2]
    new_key = _NEW_HOST_KEY.search(ssh_output)
    kind, fingerprint = (new_key["type"].lower(), new_key["fingerprint"]) if new_key else ("ed25519", "unknown")
    file = f"/etc/*ssh/ssh_host_{kind}_key.pub"
    return run_message("other_host_key", node=name, shown=fingerprint, file=file, known=known_hosts_name)
