"""`pvegen apply` on a terminal, with the real node scripts and real sshds."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.terminal import CTRL_C, Terminal

from scripts.nodes import Nodes, describe_plain_nodes
from scripts.workstation import SSHWorkstation

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

USER = '[[user]]\nname = "anna@pve"\n'


def test_a_setup_that_is_interrupted_during_a_join_is_finished(tmp_path: Path) -> None:
    """The first run has not yet asked for the password, so the second one does."""
    with Nodes(describe_plain_nodes("pve-9", 2, tables=USER), key=False) as nodes:
        workstation = SSHWorkstation(nodes, tmp_path)
        command = workstation.words("apply", "--no-lint")
        with Terminal(command, tmp_path, workstation.env, timeout=300) as terminal:
            terminal.answer("Type yes: ", "yes\n")
            terminal.answer("Applying .*: pve2: join", CTRL_C)
            assert terminal.finish() == 130
        with Terminal(command, tmp_path, workstation.env, timeout=300) as terminal:
            terminal.answer("Type yes: ", "yes\n")
            terminal.answer("user/anna@pve: ", "Sekret123\n")
            terminal.answer("again: ", "Sekret123\n")
            assert terminal.finish() == 0
        assert "again: " in terminal.lines[terminal.lines.index("user/anna@pve was set on pve1.") - 1]
        assert "Sekret123" not in "".join(terminal.lines)
        nodes.assert_healthy()


def test_a_failed_backup_job_fails_both_apply_and_verify(tmp_path: Path) -> None:
    job = '[[backup]]\nid = "night"\nstorage = "local"\ntime = "03:30"\nkeep_last = 4\nguests = [100]\n'
    with Nodes(describe_plain_nodes("pve-9", 1, tables=job)) as nodes:
        box, workstation = nodes["pve1"], SSHWorkstation(nodes, tmp_path)
        nodes.apply("pve1").expect(0)
        box.run("/usr/lib/standin/run-job night && echo 'memory: 64' >/etc/pve/qemu-server/100.conf").check()
        applied = workstation.pvegen("apply", "--no-lint", "--yes")
        output = " ".join(applied.stdout.split())
        assert applied.returncode == 4 and "backup job night" in output and "no fault was found" not in output
        assert "guests without a backup since then: 100. Fix that" in output
        verified = workstation.pvegen("verify", "--no-lint")
        assert verified.returncode == 4 and "job errors" in verified.stdout
        assert "pvegen apply" not in verified.stdout
        box.run("vzdump 100 --storage local").check()
        nodes.verify("pve1").expect(0)


def test_a_raised_version_is_planned_and_its_new_value_is_requested_once(tmp_path: Path) -> None:
    account = '[[account]]\nname = "bob"\nneeds_password = true\n'
    with Nodes(describe_plain_nodes("pve-9", 2, tables=USER + account)) as nodes:
        nodes.form()
        workstation = SSHWorkstation(nodes, tmp_path)

        def apply(password: str) -> None:
            with Terminal(workstation.words("apply", "--no-lint", "--yes"), tmp_path, workstation.env, 300) as terminal:
                for name in ("account/bob", "user/anna@pve"):
                    terminal.answer(f"{name}: ", f"{password}\n")
                    terminal.answer("again: ", f"{password}\n")
                assert terminal.finish() == 0

        apply("Sekret123")
        shadow = nodes["pve2"].read("/etc/shadow")
        with (tmp_path / "cluster.toml").open("a") as description:
            description.write('[secret_versions]\n"user/anna@pve" = 2\n"account/bob" = 2\n')
        planned = workstation.pvegen("plan", "--no-lint").stdout
        assert "user/anna@pve" in planned and "account/bob" in planned
        unattended = workstation.pvegen("apply", "--no-lint", "--yes")
        assert unattended.returncode == 4 and nodes["pve2"].read("/etc/shadow") == shadow
        apply("Another123")
        assert nodes["pve2"].read("/etc/shadow") != shadow
