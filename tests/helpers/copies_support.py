"""Encrypts and decrypts copies with the functions of snippets/shared/encrypted_copies.sh."""

from __future__ import annotations

import subprocess
from pathlib import Path

from pvegen.shell.library import link_library

SECRET = "correct horse battery staple"


def run_cipher(function: str, folder: Path, data: bytes, secret: str) -> subprocess.CompletedProcess[bytes]:
    """Run encrypt_copy or decrypt_copy on the data, with this exact text as its standard input."""
    file = folder / "cipher-input"
    file.write_bytes(data)
    command = f'{function} "$1"'
    arguments = ["sh", "-uc", link_library(command) + command, "sh", str(file)]
    return subprocess.run(arguments, input=secret.encode(), capture_output=True, check=False)


def encrypt(folder: Path, data: bytes, secret: str = SECRET) -> bytes:
    """Return the data as an encrypted copy."""
    done = run_cipher("encrypt_copy", folder, data, f"{secret}\n")
    assert (done.returncode, done.stderr) == (0, b"")
    return done.stdout


def decrypt(folder: Path, copy: bytes, secret: str = SECRET) -> tuple[int, bytes]:
    """Return the exit status and the output of decrypt_copy."""
    done = run_cipher("decrypt_copy", folder, copy, f"{secret}\n")
    assert done.stderr == b""
    return done.returncode, done.stdout
