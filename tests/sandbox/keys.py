"""A pool of SSH host keys for each test process. No two running sandboxes have the same keys."""

import os
import subprocess
import tempfile
from dataclasses import dataclass


@dataclass(frozen=True)
class HostKeys:
    """The host keys of one node as {file name: (content, mode)}.

    In a sandbox the RSA key has 1024 bits, the minimum that sshd accepts, because longer keys are slow to generate.
    """

    files: dict[str, tuple[bytes, int]]

    def release(self) -> None:
        _pool.append(self)

    def __hash__(self) -> int:
        return id(self)


_pool: list[HostKeys] = []


def take() -> HostKeys:
    """Returns a set of keys that no other running sandbox has."""
    return _pool.pop() if _pool else make(1024)


def make(bits: int) -> HostKeys:
    """Generates new keys. BITS is the length of the RSA key."""
    with tempfile.TemporaryDirectory() as folder:
        for kind, size in (("rsa", ["-b", str(bits)]), ("ed25519", [])):
            path = os.path.join(folder, f"ssh_host_{kind}_key")
            words = ["ssh-keygen", "-q", "-t", kind, *size, "-N", "", "-C", "root@node", "-f", path]
            subprocess.run(words, check=True)
        files = {}
        for name in sorted(os.listdir(folder)):
            with open(os.path.join(folder, name), "rb") as file:
                files[name] = (file.read(), 0o644 if name.endswith(".pub") else 0o600)
        return HostKeys(files)
