"""A source file is read only from inside the description's folder, with the same result on disk and in git."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from pvegen.comparison.committed_folder import CommittedFolder
from pvegen.describe.model.kinds import InvalidValue
from pvegen.describe.model.source_file import MAX_SIZE, SOURCE_FILE, SourceFile, reject_private_key
from pvegen.describe.parsing.source_folder import DiskFolder, SourceFolder
from pvegen.support.git import run_git

CONTENT = b"\0\xff\r\nno final newline"
LINKS = {
    "link": "files/plain",
    "folder": "files",
    "files/up": "../link",
    "outside": "../other",
    "above": "..",
    "absolute": "/etc/hostname",
    "token": ".git/config",
    "loop": "loop",
    "dangling": "nothing",
}


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns the folder of a description, which is a subfolder of a git repository."""
    root = tmp_path_factory.mktemp("repository")
    folder = root / "site"
    (folder / "files").mkdir(parents=True)
    (root / "other").write_text("not for the scripts")
    (folder / "files/plain").write_bytes(CONTENT)
    (folder / "large").write_bytes(bytes(MAX_SIZE + 1))
    for name, target in LINKS.items():
        (folder / name).symlink_to(target)
    for command in ("init", "add .", "-c user.name=a -c user.email=a@example.org commit -m first"):
        assert run_git(root, *command.split()).returncode == 0
    return folder


@pytest.fixture(params=["disk", "git"])
def folder(request: pytest.FixtureRequest, site: Path) -> SourceFolder:
    return DiskFolder(site) if request.param == "disk" else CommittedFolder(site, "HEAD")


@pytest.mark.parametrize("path", ["files/plain", "./files/plain", "link", "folder/plain", "folder/up"])
def test_file_inside_the_folder_is_read_byte_for_byte(folder: SourceFolder, path: str) -> None:
    assert folder.read_file(path) == CONTENT


@pytest.mark.parametrize(
    ("path", "error_name"),
    [
        *((path, "source_unreadable") for path in ("nothing", "dangling", "files/plain/below")),
        *((path, "source_outside_folder") for path in ("outside", "above/other", "absolute", "loop")),
        *((path, "source_outside_folder") for path in ("token", ".git/config", ".GIT./config", "files/.git")),
        *((path, "source_not_regular_file") for path in ("files", "folder", ".")),
        ("large", "source_too_large"),
    ],
)
def test_other_paths_are_refused(folder: SourceFolder, path: str, error_name: str) -> None:
    with pytest.raises(InvalidValue, match=error_name):
        folder.read_file(path)


def test_named_pipe_is_refused_without_blocking(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")
    with pytest.raises(InvalidValue, match="source_not_regular_file"):
        DiskFolder(tmp_path).read_file("pipe")


@pytest.mark.parametrize("path", ["/etc/motd", "../motd", "a/../../motd", "a/..", "a\\b", "C:x", "a//b", "a/", ""])
def test_path_must_be_relative_and_must_not_go_up(path: str) -> None:
    with pytest.raises(InvalidValue, match="invalid_source_path"):
        SOURCE_FILE.parse(path)


def test_record_keeps_the_content() -> None:
    assert SourceFile.from_record(SourceFile("a", CONTENT).to_record()) == SourceFile("a", CONTENT) != SourceFile("a")


@pytest.mark.parametrize(
    "start",
    [
        *(f"-----BEGIN {kind}PRIVATE KEY-----\n" for kind in ("", "OPENSSH ", "RSA ", "ENCRYPTED ")),
        "-----BEGIN PGP PRIVATE KEY BLOCK-----\r\nComment: x\r\n\r\n",
        '{"key": "-----BEGIN PRIVATE KEY-----\\n',
        "PuTTY-User-Key-File-3: ssh-ed25519\n",
        "[Interface]\nPrivateKey = ",
    ],
)
def test_private_key_is_refused(start: str) -> None:
    with pytest.raises(InvalidValue, match="private_key_in_file"):
        reject_private_key(f"{start}{'A' * 43}=\n".encode())


def test_public_key_and_a_mention_of_private_keys_are_accepted() -> None:
    reject_private_key(b"-----BEGIN PGP PUBLIC KEY BLOCK-----\n\n" + b"A" * 64)
    reject_private_key(b"grep -e '-----BEGIN PRIVATE KEY-----' \"$file\"\n")
