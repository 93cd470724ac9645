"""An APT source file of ours that the web interface has rewritten is still ours, unless its meaning has changed."""

from __future__ import annotations

import random
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files
from helpers.runtime_support import run_runtime

STANZA = "Types: deb\nURIs: http://a.example.org\nSuites: trixie\nComponents: main\nSigned-By: /key\n"
LINE = "deb [signed-by=/key] http://a.example.org trixie main\n"
CASES = {
    "enabled again": ("pvegen-a.sources", STANZA, f"{STANZA}Enabled: true\n\n", True),
    "disabled": ("pvegen-a.sources", STANZA, f"{STANZA}Enabled: false\n\n", False),
    "unsigned": ("pvegen-a.sources", STANZA, f"{STANZA}Trusted: yes\n", False),
    "manual comment": ("pvegen-a.sources", STANZA, f"# Ask Anna.\n{STANZA}", False),
    "split stanza": ("pvegen-a.sources", STANZA, STANZA.replace("Signed", "\nSigned"), False),
    "line enabled again": ("pvegen-a.list", LINE, LINE.replace("[", "[ ").replace("]", " ]") + "\n", True),
    "line disabled": ("pvegen-a.list", LINE, f"# {LINE}", False),
    "file of another table": ("a.sources", STANZA, f"{STANZA}Enabled: true\n", False),
}


@pytest.mark.parametrize("case", CASES)
def test_only_a_change_of_layout_is_no_manual_edit(case: str, tmp_path: Path) -> None:
    name, written, present, is_ours = CASES[case]
    path = tmp_path / name
    write_files(tmp_path, {f"written{path}": written, "paths": f"packages - 0 {path}\n", name: present})
    commands = f"state_dir={tmp_path}; if is_ours {path}; then echo ours; fi"
    assert bool(run_runtime(commands, paths={"/etc/apt/sources.list.d": tmp_path})) == is_ours


@pytest.mark.parametrize("awk", AWKS)
def test_any_layout_of_the_same_stanzas_has_one_normal_form(awk: str) -> None:
    chance = random.Random(1)
    stanzas = [STANZA, STANZA.replace("trixie", "trixie-updates trixie-backports")]
    expected = run_library("normalize_apt_sources a.sources", "\n".join(stanzas), awk=awk)
    assert len(expected) == 10
    for _ in range(5):
        text = ""
        for stanza in stanzas:
            fields = [line.replace(" ", chance.choice([" ", "\t ", "\n "])) for line in stanza.splitlines()]
            fields += ["Enabled: true"] * chance.randrange(2)
            chance.shuffle(fields)
            text += "\n".join(fields) + "\n" * chance.randint(2, 4)
        assert run_library("normalize_apt_sources a.sources", text, awk=awk) == expected
