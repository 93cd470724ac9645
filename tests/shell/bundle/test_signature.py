"""Bundle signatures are made by stock OpenSSH, and verified on the workstation or by one command on a node.

A change to any byte is detected.
"""

from __future__ import annotations

import base64
import hashlib
import io
import os
import random
import shutil
import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.setup_page import list_page_commands

from pvegen import build
from pvegen.bundle import archive, format_bundle_message, signature
from pvegen.bundle.contents import create_bundle_from_folder
from pvegen.bundle.page import render_page
from pvegen.main import run
from pvegen.messages import errors

pytestmark = [pytest.mark.needs("ssh-keygen"), pytest.mark.core]


def _create_key(path: Path, *words: str, passphrase: str = "") -> Path:
    kind = words or ("-t", "ed25519")
    subprocess.run(["ssh-keygen", "-q", *kind, "-N", passphrase, "-C", "test", "-f", str(path)], check=True)
    return path


@pytest.fixture(scope="module")
def signed_folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a directory with a bundle, two keys, and the bundle's signature by the first key."""
    folder = tmp_path_factory.mktemp("signed")
    view = workstation.load_view_from_text(workstation.describe_small_cluster(), folder)
    build.build_clusters([view], folder / "dist", check=False, lint=False, snippets=None, stream=io.StringIO())
    data = archive.pack_tar(create_bundle_from_folder(folder / "dist" / "small"))
    (folder / "small.tar").write_bytes(data)
    _create_key(folder / "key")
    _create_key(folder / "other")
    (folder / "small.tar.sig").write_bytes(signature.create_signatures([data], folder / "key")[0])
    return folder


def _sign(path: Path, key: Path, **env: str) -> subprocess.CompletedProcess[str]:
    """Runs `pvegen sign` without a terminal, and without an ssh-agent unless `env` names one."""
    clean = {"SSH_AUTH_SOCK": "", "DISPLAY": "", "SSH_ASKPASS": "", **env}
    return workstation.run_pvegen("sign", path, "--key", key, env=clean, start_new_session=True)


def _copy_bundle(signed_folder: Path, folder: Path) -> Path:
    return Path(shutil.copy(signed_folder / "small.tar", folder / "small.tar"))


@pytest.mark.parametrize("kind", ["ed25519", "ecdsa", "rsa"])
def test_a_signed_bundle_verifies_with_pvegen_and_with_the_printed_commands(
    signed_folder: Path, tmp_path: Path, kind: str
) -> None:
    tar, key = _copy_bundle(signed_folder, tmp_path), _create_key(tmp_path / "k", "-t", kind)
    done = _sign(tar, key)
    assert done.returncode == 0, done.stderr
    assert run(["verify-bundle", str(tar), "--key", f"{key}.pub"]) == 0
    saved = tmp_path / "signers.pub"
    saved.write_bytes(Path(f"{key}.pub").read_text().replace("\n", "\r\n").encode("utf-16"))  # as PowerShell's > does
    assert run(["verify-bundle", str(tar), "--key", str(saved)]) == 0
    # Run the commands for nodes that it and the page show, with this folder as the medium.
    (by_signature,) = [line.strip() for line in done.stdout.splitlines() if line.startswith("  ")]
    page = render_page(archive.unpack_tar(tar.name, tar.read_bytes()), tar, tar.read_bytes())
    _find, _mount, _set_aside, copy, by_checksum, *_ = (command for _, command in list_page_commands(page))
    lines = [by_signature, f"{copy.replace('/usb/', './')}; {by_checksum}"]
    checksum = hashlib.sha256(tar.read_bytes()).hexdigest()
    for line, message in zip(lines, (f'Good "{signature.NAMESPACE}" signature', checksum), strict=True):
        ran = subprocess.run(["sh", "-c", line], cwd=tmp_path, capture_output=True, text=True, check=False)
        assert ran.returncode == 0 and message in ran.stdout, ran
    shutil.rmtree(tmp_path / "small")
    tar.write_bytes(tar.read_bytes()[:-1] + b"x")
    for line in lines:
        assert subprocess.run(["sh", "-c", line], cwd=tmp_path, capture_output=True, check=False).returncode != 0
    assert not (tmp_path / "small").exists()


def test_bundle_keeps_a_signature_only_if_it_still_matches(tmp_path: Path) -> None:
    key, signed = _create_key(tmp_path / "k"), tmp_path / "small.tar.sig"
    description = workstation.describe_small_cluster()
    workstation.write_build(description, tmp_path)
    assert workstation.run_pvegen("bundle", "--key", key, cwd=tmp_path).returncode == 0
    assert workstation.run_pvegen("bundle", cwd=tmp_path).returncode == 0
    assert run(["verify-bundle", str(tmp_path / "small.tar"), "--key", f"{key}.pub"]) == 0

    workstation.write_build(description.replace("10.0.0.254", "10.0.0.253"), tmp_path)
    done = workstation.run_pvegen("bundle", cwd=tmp_path)
    assert format_bundle_message("stale_signature", path=signed.name) in done.stdout and not signed.exists()


def test_the_printed_command_for_a_cd_drive_detects_a_changed_image(signed_folder: Path, tmp_path: Path) -> None:
    from pvegen.bundle import iso

    image = tmp_path / "small.iso"
    image.write_bytes(iso.pack_iso(create_bundle_from_folder(signed_folder / "dist" / "small")))
    done = _sign(image, signed_folder / "key")
    (line,) = [line.strip() for line in done.stdout.splitlines() if "/dev/sr0" in line]
    line = line.replace("/dev/sr0", str(tmp_path / "drive"))
    # A drive pads the image with extra sectors.
    (tmp_path / "drive").write_bytes(image.read_bytes() + bytes(4096))
    assert subprocess.run(["sh", "-c", line], capture_output=True, text=True, check=False).stdout == "OK\n"
    (tmp_path / "drive").write_bytes(b"x" + image.read_bytes()[1:])
    assert subprocess.run(["sh", "-c", line], capture_output=True, text=True, check=False).stdout == ""


def test_every_flipped_byte_of_a_signature_is_detected(signed_folder: Path) -> None:
    data, signed = (signed_folder / "small.tar").read_bytes(), (signed_folder / "small.tar.sig").read_bytes()
    keys = signature.read_public_keys(signed_folder / "key.pub")
    assert signature.verify_signature("s", data, signed, keys).startswith("SHA256:")
    chosen = random.Random(3)
    for position in range(len(signed)):
        wrong = bytearray(signed)
        wrong[position] ^= 1 << chosen.randrange(8)
        with pytest.raises(errors.UserError):
            signature.verify_signature("s", data, bytes(wrong), keys)
    for wrong in (signed[:-1], signed + b"\n", b"\n" + signed, signed.replace(b"\n", b"\r\n"), b""):
        with pytest.raises(errors.UserError):
            signature.verify_signature("s", data, wrong, keys)


def test_the_same_signature_in_another_encoding_is_refused(signed_folder: Path, tmp_path: Path) -> None:
    """Varies the line breaks and the unused bits of the base64 text."""
    _create_key(tmp_path / "k", "-t", "rsa", "-b", "2048")
    data = (signed_folder / "small.tar").read_bytes()
    refused = 0
    for key in (signed_folder / "key", tmp_path / "k"):
        signed = signature.create_signatures([data], key)[0]
        keys = signature.read_public_keys(Path(f"{key}.pub"))
        first, second, rest = signed.split(b"\n", 2)
        others = [b"\n".join([first, second[:9], second[9:], rest])]
        for padding in (b"==", b"="):
            body, found, end = signed.rpartition(padding + b"\n-----END")
            if found:
                others += [body[:-1] + bytes([body[-1] + 1]) + found + end]
                break
        for other in others:
            refused += 1
            with pytest.raises(errors.UserError, match="not a complete OpenSSH signature"):
                signature.verify_signature("s", data, other, keys)
    assert refused > 2, "no signature here has bits to spare"


def test_a_flipped_byte_in_the_bundle_is_detected(signed_folder: Path) -> None:
    data, signed = (signed_folder / "small.tar").read_bytes(), (signed_folder / "small.tar.sig").read_bytes()
    keys = signature.read_public_keys(signed_folder / "key.pub")
    chosen = random.Random(4)
    for position in [0, len(data) - 1, *chosen.sample(range(len(data)), 40)]:
        wrong = bytearray(data)
        wrong[position] ^= 1 << chosen.randrange(8)
        with pytest.raises(errors.UserError, match="does not match"):
            signature.verify_signature("s", bytes(wrong), signed, keys)


def test_a_signature_for_another_namespace_is_refused(signed_folder: Path, tmp_path: Path) -> None:
    data = (signed_folder / "small.tar").read_bytes()
    words = ["ssh-keygen", "-Y", "sign", "-f", str(signed_folder / "key"), "-n", "git"]
    signed = subprocess.run(words, input=data, capture_output=True, check=True).stdout
    with pytest.raises(errors.UserError, match="does not match"):
        signature.verify_signature("s", data, signed, signature.read_public_keys(signed_folder / "key.pub"))


def test_an_unknown_signer_is_named_and_any_listed_key_is_accepted(signed_folder: Path, tmp_path: Path) -> None:
    with pytest.raises(errors.UserError, match="was signed by the key SHA256:"):
        run(["verify-bundle", str(signed_folder / "small.tar"), "--key", str(signed_folder / "other.pub")])
    both = tmp_path / "both.pub"
    both.write_text("# ours\n" + (signed_folder / "other.pub").read_text() + (signed_folder / "key.pub").read_text())
    assert run(["verify-bundle", str(signed_folder / "small.tar"), "--key", str(both)]) == 0


def test_verify_bundle_requires_a_key_a_checksum_or_no_signature(
    signed_folder: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    tar = str(signed_folder / "small.tar")
    digest = subprocess.run(["sha256sum", tar], capture_output=True, text=True, check=True).stdout[:64]
    assert run(["verify-bundle", tar]) == 2
    assert run(["verify-bundle", tar, "--sum", digest, "--no-signature"]) == 2
    assert run(["verify-bundle", tar, "--sum", "abc"]) == 2
    assert run(["verify-bundle", tar, "--sum", digest.upper()]) == 0
    with pytest.raises(errors.UserError, match="has the checksum"):
        run(["verify-bundle", tar, "--sum", "0" * 64])
    capsys.readouterr()
    assert run(["verify-bundle", tar, "--no-signature"]) == 0
    assert "the signature was not checked" in capsys.readouterr().out


def test_only_an_intact_bundle_is_signed(tmp_path: Path, signed_folder: Path) -> None:
    (tmp_path / "x.tar").write_bytes(b"anything")
    done = _sign(tmp_path / "x.tar", signed_folder / "key")
    assert done.returncode == 1 and "not an intact bundle archive" in done.stderr
    assert not (tmp_path / "x.tar.sig").exists()


def test_signing_with_a_passphrase_and_no_terminal_fails_and_advises_ssh_add(
    signed_folder: Path, tmp_path: Path
) -> None:
    key = _create_key(tmp_path / "k", passphrase="secret words")
    done = _sign(_copy_bundle(signed_folder, tmp_path), key)
    assert done.returncode == 1 and f"ssh-add {key}" in done.stderr
    assert not (tmp_path / "small.tar.sig").exists()


def test_openssh_itself_prompts_once_for_the_passphrase(signed_folder: Path, tmp_path: Path) -> None:
    key = _create_key(tmp_path / "k", passphrase="secret words")
    asks = tmp_path / "asks"
    asks.write_text("#!/bin/sh\necho asked >>$0.log\necho 'secret words'\n")
    asks.chmod(0o755)
    tar = _copy_bundle(signed_folder, tmp_path)
    done = _sign(tar, key, SSH_ASKPASS=str(asks), SSH_ASKPASS_REQUIRE="force", DISPLAY=":0")
    assert done.returncode == 0, done.stderr
    assert asks.with_suffix(".log").read_text() == "asked\n"
    assert run(["verify-bundle", str(tar), "--key", f"{key}.pub"]) == 0


def test_a_public_key_signs_only_if_ssh_agent_has_its_private_key(signed_folder: Path, tmp_path: Path) -> None:
    key, tar = _create_key(tmp_path / "k"), _copy_bundle(signed_folder, tmp_path)
    hidden = key.rename(tmp_path / "elsewhere")
    public = Path(f"{key}.pub")
    done = _sign(tar, public)
    assert done.returncode == 1 and "is a public key" in done.stderr, done.stderr
    socket = f"/tmp/pvegen-agent.{os.getpid()}"
    agent = subprocess.Popen(["ssh-agent", "-D", "-a", socket], stdout=subprocess.PIPE, text=True)
    try:
        assert agent.stdout is not None and agent.stdout.readline()
        done = _sign(tar, public, SSH_AUTH_SOCK=socket)
        assert done.returncode == 1 and "is not in ssh-agent" in done.stderr, done.stderr
        subprocess.run(["ssh-add", "-q", str(hidden)], env={**os.environ, "SSH_AUTH_SOCK": socket}, check=True)
        done = _sign(tar, public, SSH_AUTH_SOCK=socket)
        assert done.returncode == 0, done.stderr
        assert run(["verify-bundle", str(tar), "--key", str(public)]) == 0
    finally:
        agent.terminate()
        agent.wait()


@pytest.mark.parametrize(
    ("content", "mode", "message"),
    [(None, 0, "cannot read the key"), ("nonsense\n", 0o600, "not an OpenSSH key"), ("key", 0o644, "chmod 600")],
)
def test_sign_refuses_a_missing_invalid_or_world_readable_key(
    signed_folder: Path, tmp_path: Path, content: str | None, mode: int, message: str
) -> None:
    key = tmp_path / "k"
    if content is not None:
        key.write_text((signed_folder / "key").read_text() if content == "key" else content)
        key.chmod(mode)
    done = _sign(_copy_bundle(signed_folder, tmp_path), key)
    assert done.returncode == 1 and message in done.stderr, done.stderr


def test_verify_bundle_refuses_a_private_key(signed_folder: Path) -> None:
    with pytest.raises(errors.UserError, match="needs only the public key"):
        run(["verify-bundle", str(signed_folder / "small.tar"), "--key", str(signed_folder / "key")])


@pytest.mark.parametrize(
    "text", ["", "#\n", "ssh-ed25519\n", "ssh-ed25519 AAAA\n", "ssh-rsa " + base64.b64encode(b"x" * 40).decode()]
)
def test_verify_bundle_refuses_an_invalid_public_key(signed_folder: Path, tmp_path: Path, text: str) -> None:
    (tmp_path / "k.pub").write_text(text)
    with pytest.raises(errors.UserError, match="not an OpenSSH key"):
        run(["verify-bundle", str(signed_folder / "small.tar"), "--key", str(tmp_path / "k.pub")])


@pytest.mark.parametrize(
    ("call", "message"),
    [("echo 'unknown option -- Y' >&2; exit 1", "8.1 or later"), (None, "Install the OpenSSH client")],
)
def test_sign_reports_an_outdated_or_missing_openssh(
    signed_folder: Path, tmp_path: Path, call: str | None, message: str
) -> None:
    folder = tmp_path / "bin"
    folder.mkdir()
    if call:
        (folder / "ssh-keygen").write_text(f"#!/bin/sh\n{call}\n")
        (folder / "ssh-keygen").chmod(0o755)
    done = _sign(_copy_bundle(signed_folder, tmp_path), signed_folder / "key", PATH=str(folder))
    assert done.returncode == 1 and message in done.stderr, done.stderr
