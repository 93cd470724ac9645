"""Descriptions with a step of their own."""

from __future__ import annotations

import shlex
from pathlib import Path

DESCRIPTION = """format = 3
[cluster]
name = "lab"
target = "pve-9"
domain = "example.org"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
[[step]]
name = "fan-curve"
script = "fan.sh"
"""
HIDDEN_CHANGE = 'read_only = ["eval site_change"]\n'

SHELL_PLACES = (
    "COMMAND",
    "COMMAND || true",
    "false || COMMAND",
    "true && COMMAND",
    "! COMMAND",
    "COMMAND | cat",
    "echo a | COMMAND",
    "COMMAND &",
    "LC_ALL=C COMMAND",
    "2>/dev/null COMMAND",
    "if COMMAND; then :; fi",
    "if ! COMMAND; then :; fi",
    "if false; then :; elif { COMMAND; }; then :; fi",
    "if true; then COMMAND; fi",
    "if false; then :; else COMMAND; fi",
    "if if true; then true; fi then COMMAND; fi",
    "while COMMAND; do break; done",
    "until COMMAND; do break; done",
    "for site_a in a; do COMMAND; done",
    "for site_a in $(COMMAND); do :; done",
    "case a in a) COMMAND ;; esac",
    "case $(COMMAND) in a) ;; esac",
    "case a in $(COMMAND)) ;; esac",
    "(COMMAND)",
    "{ COMMAND; }",
    "site_a=$(COMMAND)",
    "site_a=`COMMAND`",
    'echo "a `COMMAND` b"',
    "echo `echo \\`COMMAND\\``",
    'echo "$(echo "$(COMMAND)")"',
    'echo "${site_a:-$(COMMAND)}"',
    "echo ${site_a:-`COMMAND`}",
    "echo $((1 + 0$(COMMAND)))",
    "echo $((1 + 0`COMMAND`))",
    'cat <"/dev/null$(COMMAND)"',
    "cat <<END\n$(COMMAND)\nEND",
    "cat <<END\nit's `COMMAND`\nEND",
    "cat <<-END\n\t${site_a:-$(COMMAND)}\n\tEND",
    "cat <<END; site_unused() {\n$(COMMAND)\nEND\n:; }",
    "site_main() { COMMAND; }; site_main",
    "site_main() { COMMAND; }; site_main || return 1",
    "site_main() COMMAND\nsite_main",
    "site_main() { site_inner; }; site_inner() ( COMMAND ); if site_main; then :; fi",
)
"""Each of these scripts runs COMMAND once."""


def write_description(folder: Path, script: str | bytes, more: str = "") -> Path:
    """Writes a description whose step has this script, followed by the TOML text MORE. Returns its path."""
    (folder / "fan.sh").write_bytes(script.encode() if isinstance(script, str) else script)
    (folder / "cluster.toml").write_text(DESCRIPTION + more, encoding="utf-8")
    return folder / "cluster.toml"


def format_hidden_change(code: str) -> str:
    """Returns a script that runs this code in apply, unseen by the runtime. Its step needs HIDDEN_CHANGE."""
    function = f"site_change() {{ eval {shlex.quote(code)}; }}\n"
    return function + 'if [ "$call $phase" = "apply want" ] && eval site_change; then :; fi\n'
