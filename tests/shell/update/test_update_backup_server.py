"""`back` returns the guests although the backup server, which is one of them, does not answer yet."""

from __future__ import annotations

import pytest
from helpers.update_support import LOCK, ScriptedNode

pytestmark = pytest.mark.not_quick

JOBS = {
    "named": {"etc/pve/jobs.cfg": "vzdump: nightly\n\tschedule 21:00\n\tstorage pbs\n"},
    "nameless": {"etc/pve/vzdump.cron": "0 21 * * 1 root vzdump --all 1 --storage pbs\n"},
    "default storage": {"etc/pve/jobs.cfg": "vzdump: nightly\n\tschedule 21:00\n", "etc/vzdump.conf": "storage: pbs\n"},
}


def go_back(node: ScriptedNode, results: str, job: str = "named", status: int = 1) -> tuple[int, list[str]]:
    """Runs `back` with the backup server 100 shut down, and guest 101 on pve2. Returns its status and its actions."""
    node.set_version("9.0.3")
    for path, content in JOBS[job].items():
        node.write(path, content)
    node.add_guest(100, status="stopped")
    node.add_guest(101, node="pve2")
    moves = ["etc/pve/nodes/%s/qemu-server/101.conf", "guests/%s/qm/101"]
    migration = "; ".join(f"mv {node.root}/{path % 'pve2'} {node.root}/{path % 'pve1'}" for path in moves)
    node.mock("ssh", f"case $* in *migrate*) {migration} ;; *' due'*) echo '- - is up to date' ;; esac")
    node.write(LOCK, "format 2\nevacuated\nqm 100\nqm 101\n")
    report = node.write("report", f"{results}\n1..1\n# the last line\n")
    (node.folder / "pve1.sh").write_text(f"echo verify >>{node.root}/calls; cat {report}; exit {status}\n")
    done = node.call("main", "back")
    print(done.stdout, done.stderr)
    assert (node.root / LOCK).exists() == (done.returncode != 0)
    return done.returncode, node.list_calls("qm start 100|^verify|qm migrate")


def format_failure(step: str, fault: str) -> str:
    return f"# Subtest: {step}\n    # id: {fault}\n    not ok 1 - a fault"


RETURNED = (0, ["qm start 100", "verify", "qm migrate"])


@pytest.mark.parametrize(
    ("step", "fault"),
    [
        ("storage", "storage.active|id=pbs"),
        ("backup", "storage.active|id=pbs"),
        ("health", "storage.inactive_target|id=pbs"),
        ("copy", "copy.storage|id=pbs"),
        ("downloads", "download.unavailable|volume=pbs:iso/a.iso|id=pbs"),
        ("health", "replication.last_runs|id=101-0"),
    ],
)
@pytest.mark.ci
def test_a_jobs_inactive_storage_or_a_failed_replication_keeps_no_guest_away(
    node: ScriptedNode, step: str, fault: str
) -> None:
    assert go_back(node, format_failure(step, fault)) == RETURNED


@pytest.mark.parametrize("job", ["nameless", "default storage"])
def test_the_storage_of_any_job_counts(node: ScriptedNode, job: str) -> None:
    assert go_back(node, format_failure("storage", "storage.active|id=pbs"), job) == RETURNED


def test_another_inactive_storage_stops_back(node: ScriptedNode) -> None:
    assert go_back(node, format_failure("storage", "storage.active|id=pbs2")) == (1, ["qm start 100", "verify"])


@pytest.mark.parametrize(("results", "status"), [("    not ok 1 - guest 7 # TODO by hand: move it", 1), ("", 2)])
def test_a_task_or_remaining_access_keeps_no_guest_away(node: ScriptedNode, results: str, status: int) -> None:
    assert go_back(node, results, status=status) == RETURNED
