"""Tests `pvegen bundle --key`, and what [bundle] changes on the workstation."""

from __future__ import annotations

import io
import json
import subprocess
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.bundle.file import unpack_and_verify
from pvegen.main import run
from pvegen.messages.errors import UserError
from pvegen.support.git import run_git

pytestmark = [pytest.mark.needs("ssh-keygen"), pytest.mark.not_quick]


def describe(*signers: str) -> None:
    keys = [Path(f"{name}.pub").read_text().strip() for name in signers]
    cluster = workstation.describe_small_cluster(target="pve-9")
    Path("cluster.toml").write_text(cluster + (f"\n[bundle]\nsigners = {json.dumps(keys)}\n" if keys else ""))


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Enters a folder with two keys, and a description that lists the first."""
    monkeypatch.chdir(tmp_path)
    for name in ("anna", "boris"):
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", name, "-f", name], check=True)
    describe("anna")


def test_a_signed_image_carries_the_archive_and_its_signature() -> None:
    import pycdlib

    assert run(["build", "--no-lint"]) == 0 and run(["bundle", "--iso", "--key", "anna"]) == 0
    for name in ("small.tar", "small.iso"):
        assert run(["verify-bundle", name, "--key", "anna.pub"]) == 0
    data, image = Path("small.iso").read_bytes(), pycdlib.PyCdlib()
    assert b"pvegen-bundle /usb/small.tar" in unpack_and_verify(Path("small.iso"), data).files["RUNBOOK.md"]
    image.open_fp(io.BytesIO(data))
    for name in ("small.tar", "small.tar.sig"):
        stream = io.BytesIO()
        image.get_file_from_iso_fp(stream, rr_path=f"/{name}")
        assert stream.getvalue() == Path(name).read_bytes()
        damaged = bytearray(data)
        damaged[data.index(stream.getvalue()) + len(stream.getvalue()) // 2] ^= 1
        with pytest.raises(UserError):
            unpack_and_verify(Path("small.iso"), bytes(damaged))


def test_the_date_names_a_commit_only_if_it_has_the_bundled_description(capsys: pytest.CaptureFixture[str]) -> None:
    def sign() -> str:
        assert run(["sign", "small.tar", "--key", "anna"]) == 0
        return Path("small.tar.sig").read_text().partition("Z ")[2].split()[0]

    def commit(*files: str) -> str:
        run_git(Path(), "add", *files).check_returncode()
        run_git(Path(), "-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "-m", "a").check_returncode()
        return run_git(Path(), "rev-parse", "HEAD").stdout.decode().strip()

    Path("motd").write_text("Hello\n")
    with Path("cluster.toml").open("a") as description:
        description.write('[[file]]\npath = "/etc/site-motd"\nsource = "motd"\n')
    assert run(["build", "--no-lint"]) == 0 and run(["bundle"]) == 0
    assert sign() == "unknown"
    run_git(Path(), "init")
    commit("cluster.toml")
    assert sign() == "uncommitted"
    head = commit("motd")
    assert sign() == head
    assert run(["verify-bundle", "small.tar", "--key", "anna.pub"]) == 0 and head[:12] in capsys.readouterr().out
    Path("motd").write_text("Later\n")
    commit("motd")
    assert sign() == "unknown"


def test_an_unlisted_key_signs_nothing() -> None:
    assert run(["build", "--no-lint"]) == 0
    with pytest.raises(UserError, match="is not among"):
        run(["bundle", "--key", "boris"])
    assert list(Path().glob("small.*")) == []
    assert run(["bundle"]) == 0
    with pytest.raises(UserError, match="is not among"):
        run(["sign", "small.tar", "--key", "boris"])
    assert not Path("small.tar.sig").exists()


@pytest.mark.parametrize(
    ("old", "new", "risk"),
    [
        ("", "anna", "grants root access"),
        ("anna", "boris", "grants root access"),
        ("anna boris", "anna", "revokes a signer"),
        ("anna", "", "revokes a signer"),
    ],
)
def test_diff_shows_a_signer_as_root_access(old: str, new: str, risk: str, capsys: pytest.CaptureFixture[str]) -> None:
    describe(*old.split())
    Path("cluster.toml").rename("old.toml")
    describe(*new.split())
    run(["diff", "--against", "old.toml"])
    assert risk in " ".join(capsys.readouterr().out.split())
