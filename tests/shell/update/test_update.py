"""update.sh as it is built: which descriptions get it, and how it is laid out."""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path

import pytest
from helpers.unsafe_commands import ADVICE, ShellCode
from helpers.update_support import build_script

from pvegen.shell import lint


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("target", "tables"),
    [
        ("pve-7", ""),
        ("pve-9", ""),
        ("alt-p10", ""),
        ("alt-p11", ""),
        pytest.param("pve-9", '[kernel]\npin = "6.14"\nremove_old = true\n', id="kernel"),
    ],
)
def test_state_changing_functions_come_first_and_the_script_passes_shellcheck(
    tmp_path: Path, target: str, tables: str
) -> None:
    script = build_script(tmp_path, tables, target=target)
    changing, read_only = script.split("# --- Read-only functions\n")
    findings = ShellCode([read_only], [changing]).list_findings()
    assert not findings, "\n".join([*findings, ADVICE])
    assert all(
        text in changing for text in ("\ninstall_packages()", "\ntake_update_lock()", "    run systemctl reboot")
    )
    assert script.endswith('\nmain "$@"\n'), "a truncated copy would do something"
    assert max(map(len, script.splitlines())) <= 120 and script.isascii()
    done = subprocess.run(lint.build_shellcheck_command(), input=script, capture_output=True, text=True, check=False)
    assert json.loads(done.stdout)["comments"] == []


@pytest.mark.parametrize(
    ("target", "values"),
    [
        ("pve-7", ["7", "7", "bullseye", "buster", "pve6to7", "octopus"]),
        ("pve-8", ["8", "8", "bookworm", "bullseye", "pve7to8", "quincy"]),
        ("pve-9", ["9", "9", "trixie", "bookworm", "pve8to9", "squid"]),
        ("alt-p10", ["7", "7", "p10", "p9"]),
        ("alt-p11", ["8", "9", "p11", "p10"]),
    ],
)
def test_each_target_knows_its_previous_release(tmp_path: Path, target: str, values: list[str]) -> None:
    names = "oldest_major|newest_major|suite|previous_suite|checker|ceph_release"
    assert re.findall(rf"\b(?:{names})='(\w+)'", build_script(tmp_path, target=target)) == values


def test_update_sh_is_built_unless_the_target_is_too_old_or_a_node_has_its_name(tmp_path: Path) -> None:
    assert build_script(tmp_path, target="pve-6") == build_script(tmp_path, target="alt-p9") == ""
    assert build_script(tmp_path, target="pve-9", nodes=("pve1",)) != ""
    assert build_script(tmp_path, target="pve-9", nodes=("pve1", "update")) == "", "that node's script has the name"
