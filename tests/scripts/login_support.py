"""Logins to the real sshd of a sandbox."""

from __future__ import annotations

from sandbox import Sandbox

# sshd may still be starting, so the client tries to connect several times.
OPTIONS = (
    "-F /dev/null -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null"
    " -o ConnectionAttempts=20"
)


def is_key_accepted(box: Sandbox, key_file: str, user: str, address: str) -> bool:
    """Returns whether the private key logs the user in. The test fails if a login fails without being refused."""
    done = box.run(f"ssh {OPTIONS} -i {key_file} {user}@{address} true")
    assert done.status == 0 or "Permission denied" in done.stderr or "expired" in done.stderr, done
    return done.status == 0
