"""Helpers for cluster failure scenarios: a background run, and following the advice in a message.

Advice is followed verbatim: the commands are extracted from the script's output. See `ADVICE`.
"""

import re
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import contextmanager
from dataclasses import dataclass, field

from sandbox import Tree, diff_trees
from sandbox.machine import Result
from sandbox.patience import LONGEST
from scripts.nodes import ANSWERS
from scripts.support import Run

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.node import Node
from lab.states import prepared

JOIN_LIMIT = 300


def shorten_quorum_timeout(lab: Lab, quorum: int = 15) -> None:
    """Rebuilds the scripts with a shorter quorum timeout. The description must not have a [limits] table."""
    lab.rebuild(lab.text.replace("[network]", f"[limits]\nquorum = {quorum}\n[network]", 1))


def describe_three_nodes(target: str) -> str:
    """Returns the description that all these scenarios share, so that its saved states are created only once."""
    return description(target, 3)


def start_prepared_lab(make: MakeLab, target: str, *only: str, admit: bool = True) -> Lab:
    """Starts the nodes ONLY in the state `prepared`. pve1 has quorum and, with ADMIT, accepts password logins."""
    lab = make(describe_three_nodes(target), prepared, only=only)
    lab.until_whole("pve1")
    if admit:
        lab.call("pve1", "admit").expect(0)
    return lab


class BackgroundApply:
    """An apply of a node's script that runs in the background while the test continues."""

    def __init__(self, lab: Lab, name: str, **options: object) -> None:
        options = {"answers": ANSWERS, "timeout": JOIN_LIMIT, **options}
        pool = ThreadPoolExecutor(1)
        self._future: Future[Run] = pool.submit(lambda: lab.apply(name, **options))
        pool.shutdown(wait=False)

    def is_running(self) -> bool:
        return not self._future.done()

    def wait(self, seconds: float) -> None:
        """Waits until the run has ended, for at most SECONDS."""
        wait([self._future], seconds)

    def wait_for_result(self) -> Run:
        """Waits until the run has ended, and returns its result."""
        return self._future.result(JOIN_LIMIT * LONGEST)

    def wait_until_aborted(self) -> None:
        """Waits until the run is over on a node that has lost power, and ignores its result."""
        self._future.exception(60 * LONGEST)


def extract_help(run: Run) -> str:
    """Returns the help text of a run's first failure, whether or not it was printed on a terminal."""
    found = re.search(r"^ *help: \|2?\n +(.*)", run.stdout, re.MULTILINE)
    assert found is not None, str(run)
    return found[1]


# Following advice ---------------------------------------------------------------------------------------------------


@dataclass
class Advice:
    """A pattern for a command in a help text. The group `there` runs on the named node, `here` on the script's node.

    applies: whether the condition in the text is true, given (the script's node, the named node).
    """

    pattern: str
    applies: Callable[[Node, Node], bool] = field(default=lambda _here, _there: True)


def _lacks_quorum(_here: Node, there: Node) -> bool:
    return "Quorate:          Yes" not in there.run("pvecm status").stdout


def _is_listed(here: Node, there: Node) -> bool:
    return f" {here.name}" in there.run("pvecm nodes").stdout or f"name: {here.name}\n" in there.read(
        "/etc/pve/corosync.conf"
    )


def _is_removed(here: Node, there: Node) -> bool:
    return not _is_listed(here, there)


CLEAN = r"then reset this node: (?P<here>systemctl stop .+?); then run apply again"
ADVICE = (
    Advice(r"on (?P<node>\w+): (?P<there>sh \S+ admit)"),
    Advice(r"on (?P<node>\w+): (?P<there>pvecm delnode \w+); then run apply here again"),
    Advice(
        r"on (?P<node>\w+): pvecm status\. If it is waiting .*?: (?P<there>pvecm expected 1; .*); then run",
        _lacks_quorum,
    ),
    Advice(r"If \w+ is listed, run there: (?P<there>pvecm delnode \w+)\.", _is_listed),
    Advice(r"If \w+ was removed .*" + CLEAN, _is_removed),
    Advice(r"Then move the remaining files away here: (?P<here>systemctl .+)$"),
    Advice(r"or on (?P<node>\w+): (?P<there>rm -r \S+)"),
    Advice(r"here: (?P<here>ssh-keygen -R \S+)"),
    Advice(r"^(?P<here>systemctl stop .*)$"),
)


def follow_advice(lab: Lab, name: str, text: str) -> list[str]:
    """Runs the commands in a help text that the script of node NAME has printed, and returns them."""
    done = []
    for advice in ADVICE:
        found = re.search(advice.pattern, text)
        if found is None:
            continue
        groups = found.groupdict()
        member = groups.get("node") or lab.member(name)
        if not advice.applies(lab[name], lab[member]):
            continue
        node = lab[name] if "here" in groups else lab[member]
        command = groups.get("here") or groups["there"]
        run_advised_command(node, command)
        done.append(f"{node.name}: {command}")
    return done


def run_advised_command(node: Node, command: str) -> Result:
    """Runs a command as it was printed. The exit status of pvecm is unreliable and is ignored."""
    result = node.run(command, cwd="/root", timeout=120)
    return result if command.startswith("pvecm") else result.check()


def apply_until_repaired(lab: Lab, name: str, rounds: int = 6, patience: float = 60 * LONGEST) -> list[str]:
    """Applies a node's script and follows its advice until it succeeds. Returns the commands that were needed.

    rounds: how many times advice may be followed. patience: seconds for a repair to take effect; pmxcfs, for
    example, learns of the quorum later than corosync.
    """
    done: list[str] = []
    end = time.monotonic() + patience
    while rounds and time.monotonic() < end:
        run = lab.apply(name, answers=ANSWERS, timeout=JOIN_LIMIT)
        if run.status == 0:
            return done
        assert run.status in (1, 78), str(run)
        if now := follow_advice(lab, name, extract_help(run)):
            rounds -= 1
            done += now
            end = time.monotonic() + patience
        else:
            time.sleep(1)
    raise AssertionError(f"{name} is not repaired after {done}\n{run}")


@contextmanager
def assert_unchanged(node: Node) -> Iterator[None]:
    """Asserts that the with block changes none of the node's files that a script may change."""
    before = _snapshot_disk(node)
    yield
    assert diff_trees(before, _snapshot_disk(node)) == []


def _snapshot_disk(node: Node) -> Tree:
    return node.tree("/etc", "/root", "/var/lib/pvegen", "/var/lib/pve-cluster/config.db", skip=["/etc/pve"])


# Assertions ---------------------------------------------------------------------------------------------------------


def assert_cluster_is_healthy(lab: Lab, *names: str) -> None:
    """Asserts that the nodes form a healthy cluster and that verify passes on each."""
    lab.until_whole(*names)
    for name in names:
        lab.verify(name).expect(0)
