"""Characters in strings: every character outside the plain set is an error, and each kind is reported once."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

from pvegen.describe.load import load_description_text
from pvegen.describe.model import characters

NODE = """
format = 1
cluster = { name = "mypve", target = "pve-9", domain = "example.org" }
node = [{ name = "pve1", address = "10.0.0.251/24", gateway = "10.0.0.1", nic = "eth0" }]
"""
PLAIN = set(" !#%&()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[]^_abcdefghijklmnopqrstuvwxyz{|}~")


@pytest.mark.not_quick
def test_only_plain_characters_are_accepted() -> None:
    passed = {chr(code) for code in range(0x3000) if not characters.find_invalid_characters(f"a{chr(code)}b")}
    assert passed == PLAIN


@pytest.mark.parametrize(
    ("text", "codes"),
    [
        ("pve1", []),
        ("", ["PVE132"]),
        ("-a", ["PVE126"]),
        (" a", ["PVE127"]),
        ("a\nb\n", ["PVE121"]),
        ("a\nb\x1b", ["PVE121", "PVE120"]),
        ("a\u2028b", ["PVE121"]),
        ("рve1\u200b", ["PVE128", "PVE129"]),
        ("Пn`id`$x", ["PVE130", "PVE123", "PVE124"]),
        ("-'a\\ ", ["PVE125", "PVE122", "PVE126", "PVE127"]),
    ],
)
def test_each_kind_of_invalid_character_is_reported_once(text: str, codes: list[str]) -> None:
    assert [fault.code for fault in characters.find_invalid_characters(text)] == codes


@pytest.mark.parametrize("space", ["\u00a0", "\u2007", "\u202f"])
def test_no_break_space_is_accepted_only_in_comments(space: str) -> None:
    def list_codes(tables: str) -> list[str]:
        return [one.code for one in load_description_text("cluster.toml", NODE + tables).diagnostics]

    assert list_codes(f'[[group]]\nname = "ops"\ncomment = "Room{space}3"\n') == []
    assert list_codes(f'[[group]]\nname = "ops"\ncomment = "Room 3{space}"\n') == ["PVE127"]
    assert list_codes(f'[[group]]\nname = "o{space}ps"\n') == ["PVE128"]
    ldap = '[[realm]]\nname = "dir"\ntype = "ldap"\nserver1 = "10.0.0.7"\nuser_attr = "uid"\n'
    assert list_codes(f'{ldap}base_dn = "ou=a{space}b"\n') == ["PVE128"]


@pytest.mark.not_quick
def test_no_break_space_reaches_the_script_encoded(tmp_path: Path) -> None:
    description = tmp_path / "cluster.toml"
    description.write_text(NODE + '[[group]]\nname = "ops"\ncomment = "Room\u00a03"\n', "utf-8")
    subprocess.run([sys.executable, "-m", "pvegen", "build"], cwd=tmp_path, check=True, capture_output=True)
    script = (tmp_path / "dist/mypve/pve1.sh").read_text("ascii")
    assert "Room%C2%A03" in script
