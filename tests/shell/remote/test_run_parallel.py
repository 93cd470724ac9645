"""`pvegen run` runs read-only commands on all nodes at once, and reports in the order of the nodes."""

from __future__ import annotations

import itertools
import signal
from pathlib import Path

import pytest
from helpers.run_support import NODES, MockSshWorkstation
from sandbox.patience import LONGEST
from sandbox.waiting import wait_until

from pvegen.remote.node_printer import NodePrinter
from pvegen.remote.ordered_output import OrderedOutput

pytestmark = pytest.mark.not_quick


@pytest.fixture
def admin_host(tmp_path: Path) -> MockSshWorkstation:
    return MockSshWorkstation(tmp_path)


def list_node_blocks(output: str) -> list[str]:
    """Returns the node's name for each block of consecutive lines from one node."""
    names = (line[:4] for line in output.splitlines() if line.startswith(tuple(f"{name}  " for name in NODES)))
    return [name for name, _ in itertools.groupby(names)]


@pytest.mark.parametrize("call", ["verify", "check"])
def test_nodes_that_end_in_reverse_order_are_reported_in_order(admin_host: MockSshWorkstation, call: str) -> None:
    """Each script ends only after the next node's receipt has been fetched, so one at a time would never end."""
    for name, later in itertools.pairwise(NODES):
        folder = admin_host.get_node_folder(later)
        (admin_host.get_node_folder(name) / "behave").write_text(
            f'until [ -e "{folder}/calls" ] && [ -z "$(ls "{folder}/run/desk")" ]; do sleep 0.05; done\nstatus=1\n'
        )
    output = admin_host.run(call).stdout
    assert list_node_blocks(output) == list(NODES)
    assert output.splitlines()[-1].startswith(f"pve1, pve2: {call} failed")


def test_one_job_starts_a_node_only_after_the_previous_one(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve1") / "behave").write_text(
        'ls "$box"/../*/root/.pvegen-scripts/*/*.sh >"$box/uploaded"\n'
    )
    assert admin_host.run("check", "--jobs", "1").returncode == 0
    assert len((admin_host.get_node_folder("pve1") / "uploaded").read_text().splitlines()) == 1


@pytest.mark.not_quick
def test_ctrl_c_stops_all_scripts_and_shows_their_buffered_output(admin_host: MockSshWorkstation) -> None:
    folders = [admin_host.get_node_folder(name) for name in NODES]
    for folder in folders:
        (folder / "behave").write_text("trap 'echo stopped; exit 143' TERM\nsleep 60 &\ntouch \"$box/waits\"\nwait\n")
    with admin_host.start_run("verify") as process:
        wait_until(lambda: all((folder / "waits").exists() for folder in folders), "all scripts run")
        process.send_signal(signal.SIGINT)
        output, _ = process.communicate(timeout=60 * LONGEST)
    assert process.returncode == 130
    assert [line for line in output.splitlines() if line.endswith("  stopped")] == [f"{n}  stopped" for n in NODES]


def test_the_first_unfinished_node_is_printed_without_delay(capsys: pytest.CaptureFixture[str]) -> None:
    output = OrderedOutput(NodePrinter("abc", merges=False), ["a", "b", "c"])
    for node in "cba":
        output.print_lines(node, [f"{node}1"])
    output.finish("c")
    assert capsys.readouterr().out == "a  a1\n"
    output.finish("a")
    output.print_lines("b", ["b2"])
    assert capsys.readouterr().out == "b  b1\nb  b2\n"
    output.finish("b")
    assert capsys.readouterr().out == "c  c1\n"
