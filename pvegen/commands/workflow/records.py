"""Reads and updates the record of the last applies on the nodes of one cluster.

The record is a JSON file that says who has applied which description. A working folder is the git clone from which an
apply was run. `pvegen apply` calls `begin_apply` before the scripts run, and then `add_apply` if they have succeeded,
or `withdraw_apply` if they have refused. Each node has its own copy of the record (pull/record.py), with:

- `history`: the applies that have changed the settings, each with the IDs of the working folders that have made it;
- `baseline`: the last apply of all steps, with the facts, which are the cluster's settings as the probe read them then;
- `unfinished`: an apply that has begun, and is not known to have ended;
- `seen_removals`: for each object that was removed at a console, the working folders that have applied since.
"""

import getpass
import hashlib
import socket
import subprocess
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path

from pvegen.describe.derivation.views import View
from pvegen.messages.errors import UserError
from pvegen.probe.facts import Facts
from pvegen.probe.script import build_probe_script
from pvegen.pull import pull_message
from pvegen.pull.entries import list_settings
from pvegen.pull.record import Apply, Baseline, NewerRecord, Record, format_record, merge_histories, parse_record
from pvegen.pull.removals import filter_described
from pvegen.pull.snapshot import parse_complete_facts
from pvegen.pull.steps import add_step_settings
from pvegen.remote.apply_record import ConsoleRemoval, StoredRecord, download_record, run_probe, upload_record
from pvegen.remote.nodes import Node, disconnect_nodes
from pvegen.remote.parallel import run_parallel
from pvegen.support.git import run_git
from pvegen.support.wrapping import print_wrapped


class ClusterRecords:
    """The records of some nodes, which are given in run order. `problems` has a message for each failure."""

    def __init__(self, view: View, nodes: Sequence[Node]) -> None:
        self._view, self._cluster = view, view.description.cluster.name
        self._nodes = [replace(node, ssh=node.ssh.renew()) for node in nodes]
        self._stored: dict[str, StoredRecord] = {}  # as downloaded, by node
        self._records: dict[str, Record] = {}  # parsed, by node
        self._begun: Apply | None = None
        self.problems: list[str] = []
        self._run_on_nodes(self._download)
        self.history = merge_histories(apply for name in sorted(self._records) for apply in self._records[name].history)

    def find_baseline(self) -> tuple[Baseline, Facts] | None:
        """Return the latest stored facts, unless the first node that has them has applied another script since."""
        baselines = {}
        for node in self._nodes:
            record = self._records.get(node.name)
            if record and record.baseline:
                baselines[node.name] = record.baseline
        if not baselines:
            return None

        name = max(baselines, key=lambda name: baselines[name].time)
        baseline = baselines[name]
        with suppress(UserError):
            if baseline.script == self._stored[name].last_script:
                return baseline, _parse_output(name, baseline.facts)
        return None

    def find_unfinished_apply(self) -> Apply | None:
        """Return the latest apply that has not finished, unless any node knows of a complete one since."""
        records = self._records.values()
        completed = max((record.baseline.time for record in records if record.baseline), default=-1)
        later = [record.unfinished for record in records if record.unfinished and record.unfinished.time > completed]
        return max(later, key=lambda apply: apply.time, default=None)

    def list_unseen_removals(self, folder: Path) -> list[ConsoleRemoval]:
        """Return the removals at a console that this folder may not know, because it has not applied since."""
        removals = {*stored.removals for stored in self._stored.values()}
        folder_id = identify_folder(folder)
        return sorted(removal for removal in removals if folder_id not in self._list_folders_since(removal))

    def probe_cluster(self) -> tuple[str, Facts]:
        """Return the probe's output and the facts of the first node that has complete ones. Raises UserError."""
        problems = []
        for node in self._nodes:
            try:
                output = run_probe(node, build_probe_script())
                return output, _parse_output(node.name, output)
            except UserError as error:
                problems.append(str(error))
        raise UserError("\n".join(problems))

    def add_apply(self, folder: Path, step: str | None) -> None:
        """Record that the description in a folder, or one of its steps, has just been applied to the nodes."""
        # After a first record of only one step, the next apply would seem to add all other settings.
        if not self._records or (step and not self.history):
            return

        settings = list_settings(self._view.description)
        who, time = name_user(folder), self._choose_time()
        facts = ""
        if step:
            settings = add_step_settings(self.history[-1].settings, settings, step)
        elif self._nodes[0].name == self._view.nodes[0].name:
            # Only the first node applies the cluster-wide settings. Without it, the facts could include drift.
            try:
                facts, _ = self.probe_cluster()
            except UserError as error:
                self.problems += str(error).splitlines()

        history = merge_histories([*self.history, Apply(who, time, [identify_folder(folder)], settings)])
        # A single step ends an unfinished apply only if it leads to the same settings.
        unfinished = self.find_unfinished_apply() if step else None
        if unfinished and unfinished.settings == settings:
            unfinished = None

        def upload(node: Node) -> None:
            if old := self._records.get(node.name):
                baseline = Baseline(who, time, self._stored[node.name].last_script, settings, facts)
                seen_removals = self._mark_removals_as_seen(node, folder, step)
                record = Record(history, baseline if facts else old.baseline, unfinished, seen_removals)
                upload_record(node, self._cluster, format_record(record))

        self._run_on_nodes(upload)

    def begin_apply(self, folder: Path, step: str | None) -> None:
        """Record an apply as unfinished before it starts, because the workstation may not see its end."""
        if not self.history:
            return
        last = self.find_unfinished_apply() or self.history[-1]
        settings = list_settings(self._view.description)
        if step:
            settings = add_step_settings(last.settings, settings, step)
        # A return to the last settings leaves the earlier unfinished apply in effect until it succeeds.
        if settings in (last.settings, self.history[-1].settings):
            return
        self._begun = Apply(name_user(folder), self._choose_time(), [identify_folder(folder)], settings)

        def upload(node: Node) -> None:
            if old := self._records.get(node.name):
                upload_record(node, self._cluster, format_record(old._replace(unfinished=self._begun)))

        self._run_on_nodes(upload)

    def withdraw_apply(self) -> None:
        """Undo `begin_apply` after a run that has changed nothing. A colleague's later record stays."""

        def restore(node: Node) -> None:
            if old := self._records.get(node.name):
                self._download(node)
                if self._records[node.name] == old._replace(unfinished=self._begun):
                    upload_record(node, self._cluster, format_record(old))

        if self._begun:
            self._run_on_nodes(restore)

    def _list_folders_since(self, removal: ConsoleRemoval) -> set[str]:
        return {*record.seen_removals.get(removal.id, ()) for record in self._records.values()}

    def _mark_removals_as_seen(self, node: Node, folder: Path, step: str | None) -> dict[str, list[str]]:
        """Return a node's `seen_removals` after an apply from this folder.

        A removal stays unseen if the folder still describes the object, and only an unrelated step was applied.
        """
        removals = self._stored[node.name].removals
        described = set(filter_described(removals, self._view))
        seen = {}
        for removal in removals:
            folders = self._list_folders_since(removal)
            if removal not in described or not step or step == removal.step:
                folders.add(identify_folder(folder))
            seen[removal.id] = sorted(folders)
        return seen

    def _choose_time(self) -> int:
        """Return a time after that of all recorded applies, whose order must not depend on the nodes' clocks."""
        earlier = [apply.time for apply in self.history]
        for record in self._records.values():
            earlier += [apply.time for apply in (record.baseline, record.unfinished) if apply]
        slowest_clock = min(stored.time for stored in self._stored.values())
        return max(slowest_clock, max(earlier, default=0) + 1)

    def _download(self, node: Node) -> None:
        stored = download_record(node, self._cluster)
        if stored is None:
            return
        try:
            self._records[node.name] = parse_record(stored.text)
            self._stored[node.name] = stored
        except NewerRecord:
            self.problems.append(pull_message("newer_record", node=node.name))

    def _run_on_nodes(self, work: Callable[[Node], None]) -> None:
        def run(node: Node) -> bool:
            try:
                work(node)
            except (UserError, OSError) as error:
                self.problems.append(str(error))
            return True

        run_parallel(run, self._nodes, len(self._nodes), lambda: disconnect_nodes(self._nodes))


@contextmanager
def warn_on_failure(message_key: str) -> Iterator[None]:
    """Turn any exception into a warning. Facts that pvegen cannot process must not block plan, apply or verify."""
    try:
        yield
    except Exception as error:
        print_wrapped(pull_message(message_key, problem=f"{type(error).__name__}: {error}"))


def identify_folder(folder: Path) -> str:
    """Return an ID of a working folder on this workstation, which does not reveal its path."""
    return hashlib.sha256(repr((socket.gethostname(), str(folder.resolve()))).encode()).hexdigest()[:16]


def name_user(folder: Path) -> str:
    """Return the user's name in git, or else USER@HOST."""
    with suppress(OSError, subprocess.TimeoutExpired):
        if name := run_git(folder, "config", "user.name").stdout.decode(errors="replace").strip():
            return name
    with suppress(OSError, KeyError, ImportError):
        return f"{getpass.getuser()}@{socket.gethostname()}"
    return socket.gethostname()


def _parse_output(node: str, output: str) -> Facts:
    return parse_complete_facts(node, output.encode("utf-8", "surrogateescape"))
