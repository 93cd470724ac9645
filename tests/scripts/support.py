"""Shared helpers for tests of node scripts: building them in process, running them, and taking disk snapshots."""

from __future__ import annotations

import functools
import os
import re
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from sandbox import Change, Sandbox, Tree, diff_trees
from sandbox.patience import LONGEST

from .tap import Tap, parse

ROOT = Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "examples"
WIKI = (EXAMPLES / "mypve.toml").read_text("utf-8")
"""The example description of the wiki's two nodes on alt-p8."""
P11 = WIKI.replace('target = "alt-p8"', 'target = "alt-p11"')
"""The same two nodes on alt-p11."""
TEXTS = {"alt-p8": WIKI, "alt-p11": P11}
ONE = """
format = 3
[cluster]
name = "alone"
target = "{target}"
domain = "example.org"
timezone = "Europe/Moscow"
[network]
gateway = "10.0.0.1"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
nic = "eth0"
"""
"""The description of one standalone node, with a placeholder for its target."""

PLACE = "/root/pve1.sh"
LOG = "/var/log/pvegen"
STATE = "/var/lib/pvegen"
# Paths that do not count as a script's changes: kernel file systems, the state of the mocks, and the data of daemons.
UNMANAGED_PATHS = ("/proc", "/sys", "/dev", "/run/standin", "/var/lib/standin", "/etc/pve", "/run/lock", "/run/pvegen")


def remove_nic(text: str) -> str:
    """Returns the description for nodes that keep their network."""
    return re.sub(r"(?m)^(nic|gateway) = .*\n", "", text)


PLAIN = remove_nic(ONE.format(target="pve-9"))
"""A standalone node that keeps its network. Its runs are the cheapest, so use it where the network does not matter."""


def get_target(text: str) -> str:
    """Returns the target of a description, which is also the name of its sandbox system."""
    return str(load_view(text).description.cluster.target)


_source_folder: Path | None = None


def use_source_folder(folder: Path | None) -> None:
    """Makes load_view and build read source files from this folder, as they are now. By default there are none."""
    global _source_folder
    _source_folder = folder
    load_view.cache_clear()
    build.cache_clear()


@functools.cache
def load_view(text: str) -> Any:
    """Returns the view of a description, with all derived values. Raises AssertionError with its errors if it is
    invalid.
    """
    from pvegen.describe.load import load_description_text

    with tempfile.TemporaryDirectory() as empty:
        loaded = load_description_text(os.path.join(_source_folder or empty, "cluster.toml"), text)
    assert loaded.view is not None, [str(error) for error in loaded.diagnostics]
    return loaded.view


@functools.cache
def build(text: str) -> dict[str, str]:
    """Returns {node: script} for a description. Raises AssertionError with its errors if it is invalid."""
    from pvegen import targets
    from pvegen.compose import plan_node_scripts

    system = targets.load_builtin_target(load_view(text).description.cluster.target)
    return {
        script.node: get_renderer().render_script(script).text for script in plan_node_scripts(load_view(text), system)
    }


def get_other_nodes(text: str, node: str) -> dict[str, str]:
    """Returns {name: address} of the other nodes of a description, as NODE's script lists them."""
    found = re.search(r"^other_nodes='?([^'\n]*)", build(text)[node], re.M)
    assert found is not None
    return dict(word.split("=") for word in found[1].split())


@functools.cache
def get_renderer() -> Any:
    from pvegen.shell.render import Renderer

    return Renderer()


def replace_each(text: str, *pairs: tuple[str, str]) -> str:
    """Returns TEXT with each (old, new) of PAIRS replaced. Asserts that every old text occurs."""
    for old, new in pairs:
        assert old in text, old
        text = text.replace(old, new)
    return text


def edit(box: Sandbox, *pairs: tuple[str, str], path: str = PLACE, to: str = "") -> None:
    """Replaces each (old, new) of PAIRS in the script at PATH, and updates the script's digest.

    to: another path to write the result to.
    """
    from pvegen.shell.digest import insert_script_digest

    box.put(to or path, insert_script_digest(replace_each(box.read(path), *pairs)))


@dataclass
class Run:
    """One run of a script: its exit status, its output, and the parsed TAP (empty for help and usage errors)."""

    status: int
    stdout: str
    stderr: str
    tap: Tap = field(default_factory=Tap)

    def __str__(self) -> str:
        return f"exit status {self.status}\n--- stdout\n{self.stdout}--- stderr\n{self.stderr}"

    def expect(self, status: int) -> Run:
        """Returns self if the status is STATUS and stderr is empty. Otherwise raises AssertionError with the output.

        For apply, 0 stands for a run that has made its changes, and has left no access. That includes the status 2 of
        a run that leaves manual tasks.
        """
        if status == 0 and self.status == 2 and self.has_left_only_tasks:
            status = 2
        assert self.status == status, f"expected exit status {status}, found {self}"
        assert self.stderr == "", f"expected no errors, found {self}"
        return self

    @property
    def has_left_only_tasks(self) -> bool:
        """Whether this is an apply whose last line counts manual tasks, and names no remaining access."""
        text = " ".join(self.stdout.split())
        return bool(re.search(r"Changes: \d+\. Manual tasks: [1-9]", text)) and "Access remains" not in text

    @property
    def failures(self) -> list[str]:
        """The descriptions of the failed test points."""
        return [point.description for point in self.tap.failures()]

    @property
    def failure_ids(self) -> list[str]:
        """The IDs of the failures, such as "net.carrier|nic=eth1"."""
        return re.findall(r"^    # id: (.*)", self.stdout, re.MULTILINE)

    @property
    def changes(self) -> int:
        """The number of changes that apply or check reports, or 0 if there is nothing to do."""
        found = re.search(r"^# (?:.*\. )?(?:Changes|Pending changes|Changes to make): (\d+)", self.stdout, re.MULTILINE)
        assert found or self.status != 0 or "Nothing to do" in self.stdout, str(self)
        return int(found.group(1)) if found else 0


def run(box: Sandbox, *arguments: str, path: str = PLACE, shell: str = "dash", tap: bool = True, **more: Any) -> Run:
    """Runs the script at PATH in BOX, and parses its output as TAP unless tap is False. MORE is passed to
    Sandbox.run.

    TAP is requested on a terminal too, because the human-readable output has its own tests.
    """
    if "answers" in more and arguments[:1] in (("apply",), ("check",), ("verify",), ("rollback",)):
        arguments = (*arguments, "--tap")
    done = box.run_file(path, *arguments, shell=shell, **{"timeout": 90, **more})
    out = Run(done.status, done.stdout, done.stderr)
    if tap:
        try:
            out.tap = parse(done.stdout)
        except AssertionError as wrong:
            raise AssertionError(f"{wrong}\n{out}") from None
    return out


def check(box: Sandbox, **more: Any) -> Run:
    return run(box, "check", **more)


def apply(box: Sandbox, *arguments: str, **more: Any) -> Run:
    return run(box, "apply", *arguments, **more)


def verify(box: Sandbox, **more: Any) -> Run:
    return run(box, "verify", **more)


def wait_for_lock_release(box: Sandbox) -> None:
    """Waits until the lock is free. A child process of a killed run can hold it for a moment."""
    box.run(f"[ ! -e /run/pvegen/lock ] || flock -w {20 * LONGEST} /run/pvegen/lock true").check()


def take_snapshot(box: Sandbox, *, skip: Sequence[str] = ()) -> Tree:
    """Returns /run and all files that differ from a fresh installation, except for the copies of the cluster's
    state.
    """
    tree = box.changes() | box.tree("/run")
    left_out = (*UNMANAGED_PATHS, *skip)
    return {
        path: entry
        for path, entry in tree.items()
        if "/copies" not in path and not any(path == top or path.startswith(f"{top}/") for top in left_out)
    }


def mock_free_space(box: Sandbox) -> None:
    """Makes df report free space from now on, to simulate a disk that fills up after the script has checked it."""
    box.put("/usr/sbin/df", "#!/bin/sh\nprintf 'head\\nnode 1 0 1000000 0%% /\\n'\n", 0o755)


def diff_snapshots(before: Tree, after: Tree) -> list[Change]:
    """Returns the differences between two snapshots."""
    return diff_trees(before, after)


# The systemctl commands that change nothing.
_READ_ONLY_VERBS = {
    "show",
    "status",
    "is-active",
    "is-enabled",
    "is-failed",
    "cat",
    "list-unit-files",
    "is-system-running",
}


def list_unit_changes(box: Sandbox) -> list[list[str]]:
    """Returns the state-changing systemctl calls since `forget_calls`."""
    return [words for words in box.calls("systemctl") if not _READ_ONLY_VERBS & set(words[1:])]


def extract_unit_names(script: str) -> str:
    """Returns the units that the node-specific part of a script names."""
    own = script.partition("\n# RUNTIME ")[0]
    words = re.findall(r"\b(?:need_no_rival|want_units \w+ \w+|want_time_service '[^']*')((?: [\w.-]+)+)", own)
    return " ".join(dict.fromkeys("".join(words).split()))


def assert_converged(box: Sandbox, shell: str = "dash", path: str = PLACE) -> None:
    """Asserts that verify passes and that another apply changes nothing."""
    verify(box, path=path, shell=shell).expect(0)
    before = take_snapshot(box, skip=[LOG])
    box.forget_calls()
    assert apply(box, path=path, shell=shell).expect(0).changes == 0
    assert (list_unit_changes(box), box.calls("pvecm")) == ([], [])
    assert diff_snapshots(before, take_snapshot(box, skip=[LOG])) == []


def mask_volatile_values(text: str) -> str:
    """Masks the values in TEXT that differ between runs: times, process IDs and receipt digests."""
    text = re.sub(r"digest [2-9ACFHJKPRX-]{25}$", "digest DIGEST", text, flags=re.MULTILINE)
    text = re.sub(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d\S*", "TIME", text)
    return re.sub(r"(pid|PID) \d+", r"\1 N", text)
