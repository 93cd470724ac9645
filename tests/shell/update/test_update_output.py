"""The screens of `pvegen update`, with the real update.sh on a scripted node behind a mock ssh."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from helpers.run_support import MockSshWorkstation
from helpers.update_support import LOCK, ScriptedNode

from pvegen.commands.workflow.request import Request, WorkflowAdvice
from pvegen.commands.workflow.updating.sequence import update_cluster
from pvegen.remote.nodes import load_cluster
from pvegen.remote.ssh import Ssh

pytestmark = pytest.mark.not_quick
SMALL, KERNEL = (f"Inst {name} [1] (2 stable [all])" for name in ("pve-docs", "proxmox-kernel-6.14"))
NOT_DISPLACED = "No guest is waiting to be migrated back or started."
Update = Callable[..., tuple[int, list[str]]]


@pytest.fixture
def node(tmp_path: Path) -> ScriptedNode:
    made = ScriptedNode(tmp_path)
    made.set_version("9.0.3")
    made.write("boot/vmlinuz-6.8.12-9-pve")
    return made


@pytest.fixture
def update(node: ScriptedNode, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Update:
    """Returns a function that runs `pvegen update site.toml`, and returns its exit status and lines."""
    host = MockSshWorkstation(node.folder / "workstation")
    monkeypatch.setenv("PATH", host.env["PATH"])
    monkeypatch.chdir(host.folder)
    cluster = load_cluster(host.folder / "dist/mypve", [], Ssh)
    (cluster.folder / "update.sh").write_text(f'{node.script}main "$@"\n')

    def run(*, medium: str | None = None, verbose: bool = False) -> tuple[int, list[str]]:
        advice = WorkflowAdvice({"pve1": "root@pve1"}, request=Request("site.toml", verbose=verbose, medium=medium))
        return update_cluster(cluster, advice), capsys.readouterr().out.splitlines()

    return run


def set_installation(node: ScriptedNode, log: str, remaining: str = "") -> None:
    """Sets the output of the installation, and what APT simulates afterwards."""
    node.mock(
        "systemd-run", f"cd {node.root}; printf '{log}' >var/log/pvegen-update.log; echo '{remaining}' >simulation"
    )


def test_a_small_update_shows_only_its_stages_and_warnings(node: ScriptedNode, update: Update) -> None:
    node.set_updates(SMALL)
    set_installation(node, "Unpacking\nW: no ESP is configured\nNo line break")
    assert update() == (
        0,
        [
            "pve1: 1 update is available, no reboot needed",
            "pve2, pve3: up to date",
            "Packages: pve-docs",
            "No reboot is expected, and running guests keep running.",
            "",
            "pve1: W: no ESP is configured",
            "pve1: packages installed",
            "pve1: checked and in service",
            "All nodes are up to date.",
        ],
    )


def test_verbose_shows_the_output_of_the_script_without_markers(node: ScriptedNode, update: Update) -> None:
    node.set_updates(SMALL)
    set_installation(node, "Unpacking")
    status, lines = update(verbose=True)
    assert status == 0 and {"pve1  Unpacking", "Next, on pve1: sh update.sh packages"} <= set(lines)
    assert not any(line.removeprefix("pve1  ").startswith("pvegen-") for line in lines)


def test_a_node_with_held_packages_is_not_called_up_to_date(node: ScriptedNode, update: Update) -> None:
    node.set_updates(SMALL)
    set_installation(node, "", "The following packages have been kept back:\n  vim")
    status, lines = update()
    assert status == 0 and "kept back: vim" in lines[-2] and "may be missing on: pve1" in lines[-1]


def test_a_failed_installation_shows_the_end_of_its_log(node: ScriptedNode, update: Update) -> None:
    node.set_updates(SMALL)
    set_installation(node, "First\n" + "Unpacking\n" * 50 + "No space left on device\n", SMALL)
    medium = node.write("medium/update.list").parent
    status, lines = update(medium=str(medium))
    assert status == 1 and "pve1:   No space left on device" in lines and "pve1:   First" not in lines
    assert lines[-2:] == [NOT_DISPLACED, f"Fix the cause, then run: pvegen update site.toml --medium {medium}"]


def test_a_failed_migration_names_the_cause_the_guests_and_one_command(node: ScriptedNode, update: Update) -> None:
    node.set_updates(KERNEL)
    node.add_guest(100)
    with (node.bin / "qm").open("a") as qm:
        qm.write('[ "$1" != list ] || echo "no memory statistics" >&2\n')
        qm.write('[ "$1" != migrate ] || { echo "storage is full"; exit 255; }\n')
    status, lines = update()
    assert status == 1 and {"  pve1: live migration of VM 100", "pve1:   storage is full"} <= set(lines)
    assert lines.count("pve1: no memory statistics") == 1
    assert "add -v" in lines[-4]
    assert lines[-3:-1] == ["The update has stopped at pve1. Finished: pve2, pve3.", "Guests: VM 100 running on pve1."]
    assert lines[-1].endswith("stop them, then run: pvegen update site.toml") and "update.sh" not in "".join(lines)


def test_without_a_terminal_a_shutdown_is_shown_and_not_carried_out(node: ScriptedNode, update: Update) -> None:
    node.set_updates(KERNEL)
    node.add_guest(100, config="usb0: host=1-2\n")
    status, lines = update()
    assert status == 4 and not node.list_calls("^qm shutdown") and lines[-5].startswith("pve1: VM 100: shutdown: ")
    assert lines[-2:] == [NOT_DISPLACED, "This needs your confirmation. Run on a terminal: pvegen update site.toml"]


def test_a_refusal_does_not_claim_that_nothing_was_changed(node: ScriptedNode, update: Update) -> None:
    node.set_updates(KERNEL)
    node.add_guest(100, status="stopped")
    node.write(LOCK, "format 2\nevacuated\nqm 100\n")
    node.set_api("/nodes/pve1/tasks", [{"type": "vzdump", "status": "RUNNING"}])
    status, lines = update()
    assert (status, lines[-4]) == (4, "pve1: wait until these tasks have ended: vzdump")
    assert lines[-2] == "Guests: VM 100 stopped on pve1."


def test_another_node_reports_the_guests_of_one_that_is_down(node: ScriptedNode, update: Update) -> None:
    node.set_members(pve1=1, pve2=0, pve3=1)
    node.add_guest(100)
    node.add_guest(101, node="pve2")
    node.write("etc/pve/pvegen-update/pve2", "format 2\nevacuated\nqm 100\nqm 101\n")
    status, lines = update()
    assert (status, lines[-2]) == (4, "Guests: VM 100 running on pve1; VM 101 on pve2, state unknown.")


@pytest.mark.parametrize("subscription", ["notfound", "active"])
def test_a_fresh_node_is_told_to_select_another_repository(
    node: ScriptedNode, update: Update, subscription: str
) -> None:
    url = "https://enterprise.example.org/debian/ceph-squid/dists/trixie/InRelease"
    node.mock("apt-get", f"echo 'E: Failed to fetch {url}  401  Unauthorized'; exit 100")
    node.mock("pvesubscription", f"echo 'status: {subscription}'")
    status, lines = update()
    advice = 'set proxmox = "no-subscription" in [packages], and run: pvegen apply site.toml'
    assert (status, lines[0].endswith(advice)) == (4, subscription == "notfound")
    assert "pvesubscription set KEY" in lines[0]
