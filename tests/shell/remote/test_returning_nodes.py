"""The query for returning nodes does not take a silent Ceph for one without that node's monitor."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner

from pvegen.remote.shell import build_remote_command

WITH_MONITOR = "[global]\nmon_host = 10.0.0.1\n"
ANSWER = "echo '0: v1:10.0.0.2:6789/0 mon.pve2'"
TIMEOUT = "echo 'timed out' >&2; exit 1"


@pytest.mark.parametrize(
    ("ceph_conf", "ceph", "has_ceph", "status", "returning"),
    [
        pytest.param(WITH_MONITOR, ANSWER, 1, 0, ["pve2"], id="answer"),
        pytest.param(WITH_MONITOR, TIMEOUT, 1, 1, [], id="silent"),
        pytest.param(WITH_MONITOR, TIMEOUT, 0, 0, [], id="not described"),
        pytest.param("[global]\n", TIMEOUT, 1, 0, [], id="no monitor yet"),
    ],
)
def test_a_described_ceph_with_a_monitor_must_answer(
    tmp_path: Path, ceph_conf: str, ceph: str, has_ceph: int, status: int, returning: list[str]
) -> None:
    shell = ShellRunner(tmp_path, script="")
    for name in ("corosync.conf", ".members", "nodes/pve1/pve-ssl.pem"):
        shell.write(f"/etc/pve/{name}")
    shell.write("/etc/pve/ceph.conf", ceph_conf)
    shell.mock("ceph", ceph)

    result = shell.run(build_remote_command("members", arguments=["pve2", "pve3"], has_ceph=has_ceph))
    assert (result.status, result.stdout.partition("pvegen-returning")[2].split()) == (status, returning)
    assert ("timed out" in result.stderr) == bool(status)
    assert not list(shell.get_path("/run").glob("pvegen-queries*"))
