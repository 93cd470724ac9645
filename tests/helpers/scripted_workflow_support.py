"""A deployment whose nodes answer from memory."""

from __future__ import annotations

import io
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from helpers.import_facts_support import extend_facts
from helpers.pull_support import HEAD, TARGETS, list_facts, make_view
from helpers.saved_plan_support import build_plan
from helpers.scripted_ssh_support import NAMES, ScriptedSsh, ScriptResult, compute_checksum, make_cluster, succeed
from pvegen.commands.workflow import deployment, records
from pvegen.commands.workflow.request import Request
from pvegen.node_output.receipts.summary import Build
from pvegen.pull.entries import list_settings
from pvegen.pull.record import Apply, Baseline, Record, format_record, parse_record
from pvegen.remote import plans, receipt_files

PROBE = "echo; sh -s"
NOW = 86400
"""The time on the nodes."""

make_cached_view = cache(make_view)


@cache
def format_facts(tables: str, *more: str) -> str:
    """Returns the probe's output in a cluster that has these tables."""
    return extend_facts(*list_facts(make_cached_view(tables)), *more)


def make_apply(tables: str, who: str = "anna", time: int = 60, folder: str = "elsewhere") -> Apply:
    return Apply(who, time, [folder], list_settings(make_cached_view(tables).description))


def make_record(tables: str, *facts: str, time: int = 60) -> Record:
    """Returns the record after one complete apply."""
    apply = make_apply(tables, time=time)
    return Record([apply], Baseline(apply.who, time, "script", apply.settings, format_facts(tables, *facts)))


def store_record(ssh: ScriptedSsh, record: Record, script: str = "script", time: int = NOW) -> None:
    ssh.answer("read_record", succeed(f"pvegen-record {time} {script}\n{format_record(record).decode()}"))


def list_written_records(ssh: ScriptedSsh) -> list[Record]:
    return [parse_record(call.stdin.decode()) for call in ssh.list_calls("write_record")]


class Site:
    """The working folder and up to three nodes of the cluster "mypve". Its scripts are not built."""

    def __init__(self, folder: Path, monkeypatch: pytest.MonkeyPatch, count: int = len(NAMES)) -> None:
        self.cluster = make_cluster()
        self.pve1, self.pve2, self.pve3 = self.nodes = [node.ssh for node in self.cluster.nodes]
        del self.nodes[count:], self.cluster.nodes[count:]
        digests = {name: compute_checksum(name.encode()) for name in NAMES[:count]}
        build = Build("mypve", list(digests), digests, {})
        monkeypatch.chdir(folder)
        monkeypatch.setattr("sys.stdin", io.StringIO())
        monkeypatch.setattr(deployment, "load_cluster", lambda *_: self.cluster)
        for module in (deployment, plans, receipt_files):
            monkeypatch.setattr(module, "load_build", {Path("dist"): build, Path("dist/mypve"): build}.__getitem__)
        monkeypatch.setattr(records, "build_probe_script", lambda: "probe")

    def deploy(self, tables: str = "", head: str = HEAD, **options: Any) -> deployment.Deployment:
        return deployment.Deployment(Request(**options), make_cached_view(tables, head), TARGETS, Path("dist"), [])

    def set_results(self, action: str, *results: ScriptResult) -> None:
        """Gives pve1 and pve2 these results."""
        for ssh in self.nodes[:2]:
            ssh.set_results(action, *results)

    def set_plans(self, *changes: str) -> None:
        """Gives pve1 one plan after another, each with one change or none."""
        results = [ScriptResult(2, plan=build_plan("pve1", one)) if one else ScriptResult() for one in changes]
        self.pve1.set_results("plan", *results)

    def set_cluster(self, record: Record, tables: str, *facts: str) -> None:
        """Gives pve1 this record, and the cluster these tables."""
        store_record(self.pve1, record)
        self.pve1.answer(PROBE, succeed(format_facts(tables, *facts)))

    def list_actions(self) -> str:
        """Returns the actions that pve1 has run."""
        return " ".join(run.split()[0] for run in self.pve1.list_script_runs())
