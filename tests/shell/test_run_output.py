"""What `pvegen run` tells people: what it would run, and what comes next."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.run_support import NODES, SSH, Desk

from pvegen.receipts import digest


@pytest.fixture
def desk(tmp_path: Path) -> Desk:
    return Desk(tmp_path)


def by_hand(desk: Desk, *arguments: str) -> None:
    """Run what --dry-run prints, in a shell, by logins that greet nobody."""
    printed = desk.run("--dry-run", *arguments)
    assert (printed.returncode, printed.stderr) == (0, "") and not (desk.folder / "log").exists(), printed
    desk.program("ssh", SSH.replace("LOGIN", "sh").replace("-T)", "-t)").replace("echo 'Welcome to this node.'", ""))
    path = f"{desk.folder}/bin:/usr/bin:/bin"
    done = subprocess.run(
        ["sh", "-eu"],
        input=printed.stdout,
        cwd=desk.folder,
        env={"PATH": path},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done


def test_what_a_dry_run_prints_can_be_run_by_hand(desk: Desk) -> None:
    by_hand(desk, "apply")
    calls = desk.calls()
    assert calls == {name: ["apply --only trust --quiet"] * (name != "pve1") + ["apply --quiet"] for name in NODES}
    keys = (desk.box("pve1") / "root/.ssh/authorized_keys").read_text()
    assert "KEY2 root@pve2\n" in keys and "KEY3 root@pve3\n" in keys
    assert (desk.box("pve3") / "root/.ssh/known_hosts").read_text() == "10.0.0.1 ssh-rsa HOST1 root@pve1\n"
    kept = desk.folder / "receipts" / "mypve" / "pve2.receipt"
    assert kept.read_bytes() == (desk.box("pve2") / "apply.receipt").read_bytes()


def test_by_hand_a_node_that_joins_through_the_api_gets_the_fingerprint(desk: Desk) -> None:
    manifest = desk.folder / "dist" / "mypve" / "manifest.toml"
    manifest.write_text(manifest.read_text().replace('join = "ssh"', 'join = "api"'))
    known = ":".join(["AB"] * 32)
    (desk.box("pve1") / "behave").write_text(
        f"""[ "$call" != fingerprint ] || {{ echo 'fingerprint = "{known}"'; exit; }}\n"""
    )
    by_hand(desk, "apply", "--node", "pve2")
    assert desk.calls()["pve1"] == ["fingerprint"]
    assert desk.calls()["pve2"] == [f"apply --quiet --fingerprint {known}"]


def test_a_dry_run_fits_on_a_screen(desk: Desk) -> None:
    assert len(desk.run("apply", "--dry-run").stdout.splitlines()) < 25


@pytest.mark.parametrize(
    ("call", "last"),
    [
        ("check", "Nothing to change. To verify the cluster: pvegen run verify"),
        ("apply", "Done. To verify the cluster: pvegen run verify"),
        ("verify", "Cluster complete: every node of mypve ran the current build, and is as described and healthy."),
    ],
)
def test_the_last_line_says_what_comes_next_and_no_other_does(desk: Desk, call: str, last: str) -> None:
    said = desk.run(call).stdout
    assert said.splitlines()[-2:] == ["", last]
    assert "not complete" not in said and "What to do next" not in said


def test_the_next_call_reaches_the_same_nodes(desk: Desk) -> None:
    desk.box("pve3").rename(desk.folder / "mgmt3")
    said = desk.run("apply", "--host", "pve3=mgmt3").stdout
    assert said.endswith("pvegen run verify --host pve3=mgmt3\n")


def test_a_node_that_failed_is_run_again_from_the_desk(desk: Desk) -> None:
    (desk.box("pve2") / "behave").write_text("status=1\n")
    path = desk.box("pve2") / "verify.receipt"
    path.write_bytes(failed(path.read_bytes()))
    said = desk.run("verify").stdout
    assert "then `pvegen run verify`" in " ".join(said.split()) and ".sh verify" not in said


def failed(receipt: bytes) -> bytes:
    """The receipt of the same run, had it failed."""
    body = receipt.rpartition(b"digest ")[0].replace(b"status 0\n", b"status 1\n")
    return body + f"digest {digest.compute_short_digest(body)}\n".encode()
