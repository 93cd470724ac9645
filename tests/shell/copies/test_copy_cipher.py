"""The encryption of copies, with the real openssl and Perl."""

from __future__ import annotations

import hashlib
import hmac
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from helpers.copies_support import SECRET, decrypt, encrypt, run_cipher

pytestmark = [pytest.mark.needs("openssl", "perl"), pytest.mark.core]

UNKNOWN_FORMAT, WRONG_SECRET, DAMAGED = 2, 3, 4
# Never renew this file: it stands for the copies that users have.
STORED = (Path(__file__).parents[2] / "fixtures/format-1.copy").read_bytes()
STORED_TEXT = b"This copy was written in format 1, and must always open.\n"
HEADER_SIZE, MAC_SIZE = STORED.index(b"\n") + 1, 32


def change_byte(position: int) -> bytes:
    """Return the stored copy with another hexadecimal digit at this position."""
    changed = bytearray(STORED)
    changed[position] = ord("1" if changed[position] == ord("0") else "0")
    return bytes(changed)


def test_a_stored_copy_still_opens(tmp_path: Path) -> None:
    assert decrypt(tmp_path, STORED) == (0, STORED_TEXT)


def test_binary_data_larger_than_a_pipe_returns_unchanged(tmp_path: Path) -> None:
    data, secret = b"readable" + os.urandom(300_000), " a 'secret' with $(blanks), \\ and ü, longer than one block " * 2
    copy = encrypt(tmp_path, data, secret)
    assert b"readable" not in copy
    assert decrypt(tmp_path, copy, secret) == (0, data)


def test_each_copy_has_its_own_salt_and_a_standard_key_derivation(tmp_path: Path) -> None:
    copy = encrypt(tmp_path, STORED_TEXT)
    salt = copy.split()[2]
    assert salt != STORED.split()[2]
    master = hashlib.pbkdf2_hmac("sha256", SECRET.encode(), salt, 200_000)
    assert copy[-MAC_SIZE:] == hmac.digest(hmac.digest(master, b"mac", "sha256"), copy[:-MAC_SIZE], "sha256")


def test_a_wrong_secret_is_refused(tmp_path: Path) -> None:
    assert decrypt(tmp_path, STORED, SECRET + " ") == (WRONG_SECRET, b"")


def test_a_secret_from_windows_is_accepted(tmp_path: Path) -> None:
    assert decrypt(tmp_path, STORED, SECRET + "\r") == (0, STORED_TEXT)


@pytest.mark.parametrize(
    ("copy", "status"),
    [
        pytest.param(STORED.replace(b"copy 1", b"copy 2"), UNKNOWN_FORMAT, id="version"),
        pytest.param(change_byte(20), WRONG_SECRET, id="salt"),
        pytest.param(change_byte(HEADER_SIZE - 2), WRONG_SECRET, id="check"),
        pytest.param(change_byte(HEADER_SIZE + 10), DAMAGED, id="salt of openssl"),
        pytest.param(change_byte(HEADER_SIZE + 20), DAMAGED, id="ciphertext"),
        pytest.param(change_byte(-1), DAMAGED, id="HMAC"),
        pytest.param(STORED + b"\n", DAMAGED, id="appended"),
        pytest.param(STORED[:-1], DAMAGED, id="truncated"),
        pytest.param(STORED[:-MAC_SIZE], DAMAGED, id="without HMAC"),
        pytest.param(STORED[:HEADER_SIZE], DAMAGED, id="only the header"),
        pytest.param(STORED[:30], UNKNOWN_FORMAT, id="half a header"),
        pytest.param(b"", UNKNOWN_FORMAT, id="empty"),
    ],
)
def test_a_changed_copy_is_refused_without_any_output(tmp_path: Path, copy: bytes, status: int) -> None:
    assert decrypt(tmp_path, copy) == (status, b"")


@pytest.mark.parametrize("secret", ["", "\n"])
def test_nothing_is_encrypted_without_a_secret(tmp_path: Path, secret: str) -> None:
    done = run_cipher("encrypt_copy", tmp_path, STORED_TEXT, secret)
    assert (done.returncode, done.stdout) == (1, b"")


def wrap_openssl(folder: Path, monkeypatch: pytest.MonkeyPatch, commands: str) -> None:
    """Run the shell commands before each call of the real openssl."""
    wrapper = folder / "openssl"
    wrapper.write_text(f'#!/bin/sh\n{commands}\nexec {shutil.which("openssl")} "$@"\n')
    wrapper.chmod(0o755)
    monkeypatch.setenv("PATH", f"{folder}:{os.environ['PATH']}")


def test_a_failure_of_openssl_yields_no_copy(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    wrap_openssl(tmp_path, monkeypatch, 'if [ "$1" = enc ]; then echo half; exit 1; fi')
    done = run_cipher("encrypt_copy", tmp_path, STORED_TEXT, SECRET)
    assert (done.returncode, done.stdout) == (1, b"")


def test_no_command_line_or_environment_has_the_secret_or_a_key(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    wrap_openssl(tmp_path, monkeypatch, f"cat /proc/$$/cmdline /proc/$$/environ /proc/$PPID/cmdline >>{tmp_path}/seen")
    copy = encrypt(tmp_path, STORED_TEXT)
    assert decrypt(tmp_path, copy) == (0, STORED_TEXT)
    master = hashlib.pbkdf2_hmac("sha256", SECRET.encode(), copy.split()[2], 200_000)
    keys = [master.hex(), *(hmac.digest(master, purpose, "sha256").hex() for purpose in (b"cipher", b"mac"))]
    seen = (tmp_path / "seen").read_text(errors="replace")
    assert seen.count("\0enc\0") == 2
    assert [word for word in (SECRET, *keys) if word in seen] == []


def test_the_commands_of_the_reference_open_only_an_intact_copy(tmp_path: Path) -> None:
    page = (Path(__file__).parents[3] / "docs/reference/formats.md").read_text().partition("### Open a copy")[2]
    (commands,) = re.findall(r"```sh\n(.*?)```", page, re.DOTALL)
    (tmp_path / "secret.txt").write_text(f"{SECRET}\n")
    (tmp_path / "origin").write_text("mypve pve1\n")
    archive = subprocess.run(["tar", "-cz", "--remove-files", "origin"], cwd=tmp_path, capture_output=True, check=True)
    copy = encrypt(tmp_path, archive.stdout)

    (tmp_path / "node.copy").write_bytes(copy[:-1])
    refused = subprocess.run(["sh", "-c", commands], cwd=tmp_path, capture_output=True, check=False)
    assert refused.returncode != 0 and b"damaged" in refused.stderr and not (tmp_path / "origin").exists()

    (tmp_path / "node.copy").write_bytes(copy)
    subprocess.run(["sh", "-c", commands], cwd=tmp_path, capture_output=True, check=True)
    assert (tmp_path / "origin").read_text() == "mypve pve1\n"
