"""`pvegen apply` on a terminal, with the real node scripts and real sshds."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.terminal import CTRL_C, Terminal

from scripts.nodes import Nodes, plain_description
from scripts.workstation import SSHWorkstation

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

USER = '[[user]]\nname = "anna@pve"\n'


def test_a_setup_that_is_interrupted_during_a_join_is_finished(tmp_path: Path) -> None:
    """The first run has not yet asked for the password, so the second one does."""
    with Nodes(plain_description("pve-9", 2, tables=USER), key=False) as nodes:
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
        assert terminal.lines[-3] == "user/anna@pve was set on pve1." and "again: " in terminal.lines[-4]
        assert "Sekret123" not in "".join(terminal.lines)
        nodes.assert_healthy()
