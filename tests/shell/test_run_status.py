"""`pvegen run status`: the last looks of all nodes in one table; no script is run for it."""

from __future__ import annotations

import time
from pathlib import Path

import pytest
from helpers.run_support import NODES, Desk

from pvegen.receipts import digest


@pytest.fixture
def desk(tmp_path: Path) -> Desk:
    """Each node has looked by itself an hour ago."""
    found = Desk(tmp_path)
    for name in NODES:
        looked(found, name, 3600)
    return found


def looked(desk: Desk, node: str, seconds: int) -> None:
    """The node's last look was so long ago."""
    lines = (desk.box(node) / "verify.receipt").read_text().splitlines()[:-1]
    ended = int(time.time()) - seconds
    lines = [f"{line.split()[0]} {ended} x" if line.startswith(("began ", "ended ")) else line for line in lines]
    body = "".join(f"{line}\n" for line in [*lines, "watch 86400"]).encode()
    place = desk.box(node) / "var/log/pvegen"
    place.mkdir(parents=True, exist_ok=True)
    (place / "mypve.watch.receipt").write_bytes(body + f"digest {digest.compute_short_digest(body)}\n".encode())


def test_the_table_has_the_age_of_each_look(desk: Desk) -> None:
    done = desk.run("status")
    assert (done.returncode, done.stderr) == (0, ""), done
    assert [line.split() for line in done.stdout.splitlines() if line.startswith("age")] == [
        ["age", *["60", "min"] * 3]
    ]
    assert done.stdout.splitlines()[-1].startswith("Cluster complete") and desk.calls() == {name: [] for name in NODES}
    looked(desk, "pve2", 3 * 86400)
    late = desk.run("status")
    assert late.returncode == 1 and "3 d, LATE" in late.stdout
    assert "pve2: the last scheduled check was 3 d ago" in " ".join(late.stdout.split())


def test_without_a_watch_the_last_verify_counts(desk: Desk) -> None:
    watched = desk.box("pve3") / "var/log/pvegen/mypve.watch.receipt"
    watched.with_name("mypve.verify.receipt").write_bytes((desk.box("pve3") / "verify.receipt").read_bytes())
    watched.unlink()
    done = desk.run("status")
    assert done.returncode == 0 and "-" in next(line for line in done.stdout.splitlines() if line.startswith("age"))


def test_a_node_that_cannot_be_reached_is_told(desk: Desk) -> None:
    desk.box("pve3").rename(desk.folder / "gone")
    done = desk.run("status")
    assert done.returncode == 1 and "pve3: ssh root@10.0.0.3 cannot log in" in done.stdout.replace(
        "pve3  ssh", "pve3: ssh"
    )
    assert "60 min" in done.stdout, "the others are shown"


def test_it_takes_no_options_of_scripts(desk: Desk) -> None:
    refused = desk.run("status", "--", "--only", "time")
    assert refused.returncode == 2 and "status runs no scripts" in refused.stderr
    shown = desk.run("status", "--dry-run")
    assert "cat /var/log/pvegen/mypve.watch.receipt" in shown.stdout and shown.returncode == 0
