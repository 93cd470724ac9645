"""The errors for unusable files and for a failing ssh-keygen. No file is replaced after an error."""

from __future__ import annotations

import base64
import errno
import io
import subprocess
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import Mock

import pycdlib
import pytest
from helpers import workstation
from helpers.account_support import make_key
from helpers.messages import has_command_message

from pvegen.bundle import archive, contents, file, iso, signature
from pvegen.bundle.change_runbook import read_change_runbook
from pvegen.bundle.contents import Bundle
from pvegen.messages.errors import UserError
from pvegen.runbook.change import CHECKSUM_LENGTH, HTML, MARKDOWN

KEY = " ".join(make_key("anna").split()[:2])


@contextmanager
def raises_bundle_error(message_key: str, **values: object) -> Iterator[None]:
    with pytest.raises(UserError) as raised:
        yield
    assert has_command_message(str(raised.value), "bundle", message_key, **values)


@pytest.fixture
def built(tmp_path: Path) -> Path:
    """Returns the build of a node whose script has the name of a runbook's script."""
    return workstation.write_build(workstation.describe_small_cluster(nodes=["change"]), tmp_path) / "dist/small"


def test_a_missing_file_or_folder_is_named(tmp_path: Path) -> None:
    missing = tmp_path / "missing"
    with raises_bundle_error("unreadable", path=missing):
        file.read_bundle_bytes(missing)
    with raises_bundle_error("unreadable", path=missing):
        contents.create_bundle_from_folder(missing)
    with raises_bundle_error("key_unreadable", key=missing):
        signature.read_public_keys(missing)


def test_a_bundle_is_read_only_up_to_the_size_limit(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(archive, "LARGEST", 4)
    path = tmp_path / "small.tar"
    path.write_bytes(b"1234")
    assert file.read_bundle_bytes(path) == b"1234"
    path.write_bytes(b"12345")
    with raises_bundle_error("too_large", size=5):
        file.read_bundle_bytes(path)


@pytest.mark.parametrize("function", ["tempfile.mkstemp", "os.chmod", "os.replace"])
@pytest.mark.parametrize(
    ("error", "raised"), [(OSError(errno.ENOSPC, "full"), UserError), (KeyboardInterrupt(), KeyboardInterrupt)]
)
def test_a_failed_write_leaves_only_the_old_file(
    tmp_path: Path, function: str, error: BaseException, raised: type[BaseException]
) -> None:
    (tmp_path / "small.tar").write_bytes(b"old")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(function, Mock(side_effect=error))
        with pytest.raises(raised):
            file.write_atomically(tmp_path / "small.tar", b"new")
    assert workstation.read_tree(tmp_path) == {"small.tar": b"old"}


@pytest.mark.not_quick
def test_a_renamed_folder_or_an_invalid_file_name_is_refused(built: Path) -> None:
    files = contents.create_bundle_from_folder(built).files
    with raises_bundle_error("other_cluster", folder="other", cluster="small"):
        contents.verify_bundle_contents("small.tar", Bundle("other", files))
    with raises_bundle_error("name"):
        contents.verify_bundle_contents("small.tar", Bundle("small", files | {"my notes": b""}))


@pytest.mark.not_quick
def test_the_folder_above_a_build_is_refused_with_the_right_folder(built: Path) -> None:
    with raises_bundle_error("above", folders=built):
        contents.create_bundle_from_folder(built.parent)


@pytest.mark.not_quick
def test_a_runbook_must_be_complete_and_current_and_replace_no_node_script(built: Path, tmp_path: Path) -> None:
    manifest = contents.read_manifest("small", contents.read_build_folder(built)[1])
    checksum = f"`{manifest.digest[:CHECKSUM_LENGTH]}`"
    (tmp_path / HTML).touch()
    (tmp_path / MARKDOWN).write_text("another build")
    with raises_bundle_error("other_runbook"):
        read_change_runbook(tmp_path, manifest)

    (tmp_path / MARKDOWN).write_text(checksum)
    assert contents.create_bundle_from_folder(built, tmp_path).files[MARKDOWN] == checksum.encode()

    (tmp_path / MARKDOWN).write_text(f"{checksum} sh change.sh")
    with raises_bundle_error("no_runbook", path=tmp_path / "change.sh"):
        read_change_runbook(tmp_path, manifest)
    (tmp_path / "change.sh").touch()
    with raises_bundle_error("runbook_name"):
        read_change_runbook(tmp_path, manifest)


def test_an_archive_with_a_name_that_ustar_cannot_store_is_refused() -> None:
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w", format=tarfile.GNU_FORMAT) as tar:
        tar.addfile(tarfile.TarInfo("small/" + "a" * 101))
    with raises_bundle_error("not_canonical"):
        archive.unpack_tar("small.tar", stream.getvalue())


def test_an_image_with_a_folder_is_refused() -> None:
    image, stream = pycdlib.PyCdlib(), io.BytesIO()
    image.new(rock_ridge="1.09")
    image.add_directory("/BOOT", rr_name="boot")
    image.write_fp(stream)
    with raises_bundle_error("member_kind"):
        iso.unpack_iso("small.iso", stream.getvalue())


def test_the_size_limit_applies_to_all_files_of_an_image_together(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(iso, "LARGEST", 4)
    image = iso.pack_iso(Bundle("small", {"SHA256SUMS": b"123", "pve1.sh": b"45"}))
    with raises_bundle_error("too_large"):
        iso.unpack_iso("small.iso", image)


def test_a_public_key_of_another_type_than_its_label_is_refused(tmp_path: Path) -> None:
    (tmp_path / "key.pub").write_text(KEY.replace("ssh-ed25519", "ssh-rsa"))
    with raises_bundle_error("key_none"):
        signature.read_public_keys(tmp_path / "key.pub")


@pytest.mark.parametrize(
    ("result", "signing_error", "verifying_error"),
    [
        (subprocess.CompletedProcess([], 1, b"", b"unknown option -- Y"), "too_old", "too_old"),
        (subprocess.CompletedProcess([], 255, b"", b"device not found"), "not_signed", "bad_signature"),
        (subprocess.TimeoutExpired("ssh-keygen", 1), "ssh_keygen_failed", "ssh_keygen_failed"),
        (PermissionError(errno.EACCES, "denied"), "ssh_keygen_failed", "ssh_keygen_failed"),
    ],
)
def test_a_failing_ssh_keygen_neither_signs_nor_verifies(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, result: object, signing_error: str, verifying_error: str
) -> None:
    monkeypatch.setattr(subprocess, "run", Mock(side_effect=[result, result]))
    (tmp_path / "key").write_text("PRIVATE KEY")
    with raises_bundle_error(signing_error):
        signature.create_signatures([b"bundle"], tmp_path / "key")

    public_key = base64.b64decode(KEY.split()[1])
    header = base64.b64encode(b"SSHSIG\0\0\0\1" + len(public_key).to_bytes(4) + public_key)
    armoured = b"-----BEGIN SSH SIGNATURE-----\n" + header + b"\n-----END SSH SIGNATURE-----\n"
    with raises_bundle_error(verifying_error):
        signature.verify_signature("small.tar.sig", b"bundle", armoured, [KEY])
