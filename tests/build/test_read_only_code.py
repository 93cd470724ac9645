"""Checks the syntax tree of the shared shell code: only the state-changing functions may modify the node."""

from __future__ import annotations

import pytest
from helpers import workstation
from helpers.read_only_code_support import (
    find_modifications,
)

from pvegen.shell import layout
from pvegen.shell.call_graph import split_functions


@pytest.mark.parametrize(
    ("shell", "is_change"),
    [
        ("f() { echo x >/etc/x; }", True),
        ('f() { : >>"$path"; }', True),
        ("f() { x=$(rm -f y); }", True),
        ("f() { [ -e x ] || { true && systemctl restart ssh; }; }", True),
        ("f() { timeout -k 10 5 systemctl start ssh; }", True),
        ("f() { LC_ALL=C sed -i s/a/b/ x; }", True),
        ("f() { ip link set eth0 down; }", True),
        ("f() { ip -o address show; }", False),
        ("f() { systemctl is-active ssh >/dev/null 2>&1; }", False),
        ("f() { printf x >&2; sed -n 1p <x | cat 2>/dev/null; }", False),
        ("f() { say 'rm -rf /'; }", False),
        ("# rm x\nf() { cat <<END\nrm x >y\nEND\n}", False),
    ],
)
def test_modifying_commands_are_detected(shell: str, is_change: bool) -> None:
    assert bool(find_modifications(shell)) == is_change


@pytest.mark.not_quick
@pytest.mark.parametrize("example", ["local", "office"])
def test_only_state_changing_functions_modify_the_node(example: str) -> None:
    """Code that modifies a node is in the files *.change.sh. Other code only requests changes."""
    script = workstation.render_scripts(workstation.load_view(workstation.ROOT / f"examples/{example}.toml"))[0]
    runtime = script.runtime
    texts = {"steps": "\n".join(text for name, text in split_functions(script.head) if name.startswith("step_"))}
    texts |= {piece.name: piece.text for piece in runtime.pieces if not layout.is_changing(piece.name)}
    pieces = [piece for chapter in runtime.chapters for piece in chapter.pieces]
    texts |= {piece.name: piece.text for piece in pieces if not layout.is_changing(piece.name)}
    found = {
        (name, function): what for name, shell in texts.items() for function, what in find_modifications(shell).items()
    }
    assert found == {}
    assert any(find_modifications(piece.text) for piece in runtime.pieces if layout.is_changing(piece.name))
