"""`pvegen status` and `run status` show the latest scheduled check of every node in one table, without running a script."""

from __future__ import annotations

import time
from pathlib import Path

import pytest
from helpers.run_support import NODES, MockSshWorkstation, run_from_description

from pvegen.node_output import digest


@pytest.fixture
def admin_host(tmp_path: Path) -> MockSshWorkstation:
    """Returns a workstation whose nodes each ran a scheduled check an hour ago."""
    found = MockSshWorkstation(tmp_path)
    for name in NODES:
        set_last_check_age(found, name, 3600)
    return found


def set_last_check_age(admin_host: MockSshWorkstation, node: str, seconds: int) -> None:
    """Writes the receipt of a scheduled check that ended this many seconds ago."""
    lines = (admin_host.get_node_folder(node) / "verify.receipt").read_text().splitlines()[:-1]
    ended = int(time.time()) - seconds
    lines = [f"{line.split()[0]} {ended} x" if line.startswith(("began ", "ended ")) else line for line in lines]
    body = "".join(f"{line}\n" for line in [*lines, "watch 86400"]).encode()
    place = admin_host.get_node_folder(node) / "var/log/pvegen"
    place.mkdir(parents=True, exist_ok=True)
    (place / "mypve.watch.receipt").write_bytes(body + f"digest {digest.compute_short_digest(body)}\n".encode())


def test_status_shows_the_age_of_each_check_and_fails_if_one_is_late(admin_host: MockSshWorkstation) -> None:
    done = admin_host.run("status")
    assert (done.returncode, done.stderr) == (0, ""), done
    assert [line.split() for line in done.stdout.splitlines() if line.startswith("age")] == [
        ["age", *["60", "min"] * 3]
    ]
    assert done.stdout.splitlines()[-1].startswith("Cluster complete") and admin_host.list_calls() == {
        name: [] for name in NODES
    }
    set_last_check_age(admin_host, "pve2", 3 * 86400)
    late = admin_host.run("status")
    assert late.returncode == 1 and "3 d, LATE" in late.stdout
    assert "pve2: the last scheduled check was 3 d ago" in " ".join(late.stdout.split())


@pytest.mark.not_quick
def test_status_uses_the_last_verify_if_there_is_no_scheduled_check(admin_host: MockSshWorkstation) -> None:
    watched = admin_host.get_node_folder("pve3") / "var/log/pvegen/mypve.watch.receipt"
    watched.with_name("mypve.verify.receipt").write_bytes(
        (admin_host.get_node_folder("pve3") / "verify.receipt").read_bytes()
    )
    watched.unlink()
    done = admin_host.run("status")
    assert done.returncode == 0 and "-" in next(line for line in done.stdout.splitlines() if line.startswith("age"))


def test_status_reports_an_unreachable_node_and_shows_the_others(admin_host: MockSshWorkstation) -> None:
    admin_host.get_node_folder("pve3").rename(admin_host.folder / "gone")
    done = admin_host.run("status")
    assert done.returncode == 1 and "pve3: ssh root@10.0.0.3 cannot log in" in done.stdout.replace(
        "pve3  ssh", "pve3: ssh"
    )
    assert "60 min" in done.stdout, "the others are shown"


def test_status_refuses_script_options_and_supports_dry_run(admin_host: MockSshWorkstation) -> None:
    refused = admin_host.run("status", "--", "--only", "time")
    assert refused.returncode == 2 and "status runs no scripts" in refused.stderr
    shown = admin_host.run("status", "--dry-run")
    assert "cat /var/log/pvegen/mypve.watch.receipt" in shown.stdout and shown.returncode == 0


@pytest.mark.not_quick
def test_the_status_command_builds_first_and_advises_everyday_commands(admin_host: MockSshWorkstation) -> None:
    done = run_from_description(admin_host, "status")
    assert done.returncode == 0 and done.stdout == "built\n" + admin_host.run("status").stdout, done
    (admin_host.get_node_folder("pve2") / "var/log/pvegen/mypve.watch.receipt").unlink()
    missing = run_from_description(admin_host, "status")
    assert missing.returncode == 1 and "To see its state: pvegen plan --node pve2\n" in missing.stdout, missing
