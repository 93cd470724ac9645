"""How update.sh notes the paths to a SAN, waits for them after the reboot, and warns of a degraded target."""

from __future__ import annotations

import pytest
from helpers.library_support import write_files
from helpers.san_support import GUESTS, Files, describe_san, mock_paths
from helpers.update_support import LOCK, ScriptedNode

pytestmark = pytest.mark.not_quick

NOTES = f"format 2\nevacuated\npaths {GUESTS} 1\npaths {GUESTS} 2\n"
DEGRADED = f"device {GUESTS} mpatha 1 2 guests sdb (failed, faulty)"


def connect(node: ScriptedNode, changes: Files | None = None) -> None:
    files = describe_san() | (changes or {})
    for name, text in files.items():
        if name.startswith("bin/"):
            node.mock(name.removeprefix("bin/"), text)
    write_files(node.root, {name: text for name, text in files.items() if not name.startswith("bin/")})
    node.mock("systemctl", ":")


def list_path_notes(node: ScriptedNode) -> list[str]:
    return [line for line in (node.root / LOCK).read_text().splitlines() if line.startswith("paths ")]


def test_guests_and_reboot_note_the_working_paths_of_used_devices(node: ScriptedNode) -> None:
    connect(node, mock_paths(sdb="failed|faulty"))
    assert node.call("run_guests").returncode == 0
    assert list_path_notes(node) == [f"paths {GUESTS} 1"]
    connect(node)
    assert node.call("run_reboot").returncode == 0
    assert list_path_notes(node) == [f"paths {GUESTS} 1", f"paths {GUESTS} 2"]


@pytest.mark.parametrize(("absent", "count"), [({"sdb": ""}, 1), ({"sdb": "failed|faulty"}, 1), (None, 0)])
def test_back_returns_no_guest_while_a_path_is_missing(
    node: ScriptedNode, absent: dict[str, str] | None, count: int
) -> None:
    if absent:
        connect(node, mock_paths(**absent))
    node.add_guest(100, node="pve2")
    node.write(LOCK, NOTES + "qm 100\n")
    done = node.call("run_back")
    assert done.returncode == 1 and f"{GUESTS}: {count} of 2" in done.stderr and "back force" in done.stderr
    assert node.list_calls("qm migrate") == [] and (node.root / LOCK).exists()

    assert node.run("force=yes off=yes; run_back").returncode == 0
    assert node.list_calls("qm migrate") != []


def test_back_waits_for_a_late_path(node: ScriptedNode) -> None:
    connect(node)
    (node.bin / "multipathd").rename(node.bin / "late")
    connect(node, mock_paths(sdb=""))
    with (node.bin / "sleep").open("a") as sleep:
        sleep.write(f"cp {node.bin}/late {node.bin}/multipathd\n")
    node.write(LOCK, NOTES)
    assert node.call("run_back").returncode == 0
    assert node.list_calls("^sleep") == ["sleep"]


def test_a_path_that_was_dead_before_is_not_awaited(node: ScriptedNode) -> None:
    connect(node, mock_paths(sdb=""))
    node.write(LOCK, f"format 2\nevacuated\npaths {GUESTS} 1\n")
    assert node.call("run_back").returncode == 0


def test_a_node_answers_with_its_devices(node: ScriptedNode) -> None:
    assert node.call("main", "paths").stdout == ""
    connect(node)
    assert f"device {GUESTS} {GUESTS} 2 2 guests\n" in node.call("main", "paths").stdout


@pytest.mark.parametrize(
    ("plan", "answer", "warned"),
    [
        ("qm 100 migrate pve2 text", DEGRADED, ["pve2"]),
        ("qm 100 ha-request pve3,pve2 text\nqm 101 migrate pve2 text", DEGRADED, ["pve2", "pve3"]),
        ("qm 100 ha-migrate - text", DEGRADED, ["pve2", "pve3"]),
        ("qm 100 migrate pve2 text", "silent multipathd", ["pve2"]),
        ("qm 100 shutdown - text", DEGRADED, []),
        ("qm 100 migrate pve2 text", DEGRADED.replace("guests", "-"), []),
        ("qm 100 migrate pve2 text", f"device {GUESTS} mpatha 2 2 guests", []),
    ],
)
def test_only_degraded_targets_get_a_warning(node: ScriptedNode, plan: str, answer: str, warned: list[str]) -> None:
    node.mock("ssh", f"echo '{answer}'")
    lines = node.call("list_degraded_targets", plan).stdout.splitlines()
    assert [name for line in lines for name in ("pve2", "pve3") if name in line] == warned


def test_guests_asks_before_it_uses_a_degraded_target(node: ScriptedNode) -> None:
    node.mock("ssh", f"case $* in *' due'*) echo '- - is up to date' ;; *' paths') echo '{DEGRADED}' ;; esac")
    node.add_guest(100)
    done = node.call("run_guests", answer="no\n")
    assert done.returncode == 78 and "pve2, which has 1 of 2 working paths to mpatha" in done.stdout
    assert node.list_calls("^qm migrate") == []
