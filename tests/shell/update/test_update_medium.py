"""update.sh with one medium that is carried from node to node."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_support import LOCK, ScriptedNode

pytestmark = pytest.mark.not_quick
KERNEL = "Inst proxmox-kernel-6.14 [6.14.8-1] (6.14.8-2 stable [all])"


def mount(node: ScriptedNode, *releases: str, date: str = "January") -> Path:
    medium = node.root / "usb"
    for release in releases:
        node.write(f"usb/{release}/update.list", f"deb [trusted=yes] file:{medium}/pve {release} main\n")
        node.write(f"usb/pve/dists/{release}/InRelease", date)
    return medium


def unmount(medium: Path) -> None:
    for path in medium.glob("*/update.list"):
        path.unlink()


def identify(node: ScriptedNode) -> str:
    return node.run(f"source_dir={node.root}/usb; identify_medium").stdout.strip()


def query(node: ScriptedNode, medium_id: str) -> list[str]:
    """Return the action and the kind that the node reports to the one with this medium."""
    return node.call("main", "due", f"{node.root}/usb", f"medium={medium_id}").stdout.split()[:2]


def test_a_node_is_done_only_with_the_medium_that_it_has_installed(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    medium = mount(node, "trixie", date="February")
    newer = identify(node)
    for updates, answer in ((KERNEL, ["mount", "medium"]), ("", ["-", "-"])):
        mount(node, "trixie")
        node.set_updates(updates)
        node.call("main", str(medium))
        installed = node.list_calls(r"(?<= medium=)\w+")[-1]
        unmount(medium)
        assert query(node, installed) == answer
    assert query(node, newer) == query(node, "") == ["mount", "medium"]
    assert node.call("main", str(medium)).returncode == 78


def test_a_node_with_its_own_copy_answers_from_it_and_reports_a_difference(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    medium = mount(node, "trixie")
    same, other = (node.call("main", "due", str(medium), f"medium={one}").stdout for one in (identify(node), "other"))
    assert same.startswith("- - ") and other.startswith(f"{same.strip()}; ")
    unmount(medium)
    assert query(node, "other") == ["mount", "medium"]


@pytest.mark.parametrize(("is_locked", "step"), [(False, "pve1 !"), (True, "pve3 mount")])
def test_a_failing_medium_is_sent_on_only_to_finish_an_update(node: ScriptedNode, is_locked: bool, step: str) -> None:
    node.mock("ssh", "echo 'mount medium-first x'")
    if is_locked:
        node.write(LOCK.replace("pve1", "pve3"))
    assert node.run('kind=! state="! x"; survey_nodes >/dev/null; say "$next"').stdout == f"{step}\n"


@pytest.mark.parametrize(
    ("console", "others", "first"),
    [("", "guests upgrade", "pve1"), ("pve1", "guests upgrade", "pve2"), ("pve1", "guests packages", "pve1")],
)
def test_the_console_is_last_only_within_its_rank(node: ScriptedNode, console: str, others: str, first: str) -> None:
    node.mock("ssh", f"echo '{others} x'")
    survey = f'PVEGEN_CONSOLE={console} kind=upgrade state="upgrade x"; survey_nodes >/dev/null; say "$next"'
    assert node.run(survey).stdout == f"{first} guests\n"


def test_the_turn_ends_without_the_medium_and_names_the_next_node(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    node.mock("ssh", "echo 'mount medium x'")
    medium = mount(node, "trixie")
    node.write(LOCK, f"format 2\nevacuated\ndownloaded {medium}\n")
    reboot_request = node.write("run/reboot-required")
    assert query(node, "") == ["reboot", "reboot"]
    unmount(medium)
    node.mock("apt-get", "exit 100")
    assert node.call("main").stdout.endswith(" sh update.sh reboot\n")
    reboot_request.unlink()
    done = node.call("main", "back")
    assert done.returncode == 0 and not (node.root / LOCK).exists()
    assert done.stdout.endswith(f"Next, on pve2, mount the medium and run: sh update.sh {medium}\n")


def test_an_unfinished_installation_needs_the_medium_but_can_be_cancelled(node: ScriptedNode) -> None:
    node.set_updates(KERNEL)
    medium = mount(node, "bookworm")
    node.write(LOCK, f"format 2\nevacuated\ndownloaded {medium}\n")
    assert query(node, "") == ["packages", "packages-first"]
    unmount(medium)
    assert node.run(f"source_dir={medium}; read_package_state; require_complete_installation").returncode == 1
    assert [node.call("main", action, str(medium)).returncode for action in ("packages", "reboot", "back")] == [
        78,
        78,
        0,
    ]


def test_an_upgrade_takes_both_releases_in_order_and_skips_no_node(node: ScriptedNode) -> None:
    medium = mount(node, "trixie")
    assert query(node, "") == ["!", "!"]
    mount(node, "bookworm")
    medium_id = identify(node)
    unmount(medium)
    assert query(node, medium_id) == ["mount", "medium-first"]
    mount(node, "bookworm", "trixie")
    node.mock("ssh", "echo 'mount medium-first x'")
    done = node.call("main", "guests", str(medium))
    assert done.returncode == 78 and done.stderr.endswith("on: pve2 pve3\n")
    assert set(node.list_calls(r"(?<=SourceParts=)\S+")) == {f"{medium}/bookworm"}
    node.write("etc/apt/trixie/sources.list")
    assert node.run(f"source_dir={medium}; get_other_sources").stdout == f"{medium}/trixie\n"
    unmount(medium)
    assert query(node, medium_id) == ["mount", "upgrade"]


def test_a_node_without_the_medium_counts_as_older_by_its_release(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    node.mock("ssh", "case $* in *due*) echo mount medium x ;; *pve2*) echo 8 ;; *) echo 9 ;; esac")
    assert node.run('survey_nodes >/dev/null; say "$older_nodes"').stdout == " pve2\n"


@pytest.mark.parametrize(
    ("name", "entry", "index"),
    [
        ("a.sources", "Types: deb\nURIs: file://{}\nSuites: a b\nComponents: main", "dists/b/Release"),
        ("a.list", "deb file:{} ./", "Packages.gz"),
        ("a.list", "rpm [p10] file:{} x86_64 classic", "x86_64/base/release"),
    ],
)
def test_a_medium_is_identified_by_its_indexes(node: ScriptedNode, name: str, entry: str, index: str) -> None:
    node.write(f"usb/{name}", entry.format(node.root / "usb") + "\n")
    node.write("usb/dists/a/Release")
    node.write(f"usb/{index}", "January")
    first = identify(node)
    node.write(f"usb/{index}", "February")
    assert len({first, identify(node), "unknown"}) == 3
    node.write("usb/b.list", "deb http://mirror/debian trixie main\n")
    assert identify(node) == "unknown"


def test_a_source_file_that_hides_the_medium_is_named(node: ScriptedNode) -> None:
    node.set_version("9.0.3")
    medium = mount(node, "trixie")
    node.write("usb/trixie/pvegen-medium")
    assert "hide the medium" not in node.call("main", str(medium)).stdout
    node.write("usb/old.list", f"deb file:{medium}/pve trixie main\n")
    assert "hide the medium" in node.call("main", str(medium)).stdout
