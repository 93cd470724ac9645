"""`pvegen pull` with the real probe, real node scripts and a real sshd."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_support import format_table

from pvegen.probe.script import build_probe_script
from scripts.nodes import Nodes, describe_plain_nodes
from scripts.workstation import SSHWorkstation

pytestmark = pytest.mark.sandbox

GROUP = format_table("[[group]]", name="ops", comment="Day shift")
JOB = format_table("[[backup]]", id="nightly", storage="local", time="21:00", keep_last=1)


def test_outside_changes_are_named_and_kept_and_leave_no_warning(tmp_path: Path) -> None:
    with Nodes(describe_plain_nodes("pve-9", 1, tables=GROUP + JOB)) as nodes:
        workstation, path = SSHWorkstation(nodes, tmp_path), tmp_path / "cluster.toml"

        def run(status: int, *words: str) -> str:
            result = workstation.pvegen(*words, "--no-lint")
            assert result.returncode == status, result.stdout + result.stderr
            return result.stdout + result.stderr

        run(0, "apply", "--yes")
        expected = path.read_text().replace("Day", "Night").replace(JOB, "").split()
        nodes["pve1"].run("pveum groupmod ops --comment 'Night shift' && pvesh delete /cluster/backup/nightly").check()
        assert "group/ops (comment), job/nightly. To keep these changes: pvegen pull" in run(4, "verify")
        assert "The plan is empty." in run(0, "pull", "--yes") and path.read_text().split() == expected
        assert "nightly" not in run(0, "plan")

        nodes["pve1"].put("/root/probe.sh", build_probe_script())
        unmounted = nodes["pve1"].run("systemctl stop pve-cluster && sh /root/probe.sh").check().stdout
        (tmp_path / "pve1.facts").write_text(unmounted)
        assert "/etc/pve is not mounted" in run(1, "pull", "--facts", "pve1.facts")
