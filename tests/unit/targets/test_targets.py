"""Target facts: their sources, the output of `pvegen targets`, and custom targets."""

from __future__ import annotations

import json
import os
import re
import tomllib
from itertools import pairwise
from pathlib import Path

import pytest

from pvegen import targets
from pvegen.commands.targets import collect_capabilities, find_differing_os_properties, format_value_change
from pvegen.main import run
from pvegen.messages import errors
from pvegen.shell import layout
from pvegen.targets import Targets, validation
from pvegen.targets.facts import CONFIDENCES, Fact, format_os_property_value, parse_facts

NAMES = targets.list_builtin_target_names()
EXAMPLE = os.fspath(Path(__file__).parents[3] / "examples" / "depot.toml")


def run_pvegen(*arguments: str) -> int:
    return errors.run_with_error_handling(run, arguments)


def load_facts(name: str) -> list[Fact]:
    return parse_facts(targets.get_builtin_targets().read_text(name), targets.load_builtin_target(name).data)


def parse_fact_line(line: str) -> Fact:
    text = f"[a]\n{line}\n"
    return parse_facts(text, tomllib.loads(text))[0]


# ------------------------------------------------------------------ facts


@pytest.mark.parametrize("name", NAMES)
def test_every_fact_of_every_target_has_a_source(name: str) -> None:
    assert [f"{fact.line}: {fact.name}" for fact in load_facts(name) if not fact.marks] == []


@pytest.mark.parametrize("name", NAMES)
def test_every_built_in_target_passes_validation(name: str) -> None:
    text = targets.get_builtin_targets().read_text(name)
    assert list(validation.validate_os_properties(text, tomllib.loads(text))) == []


@pytest.mark.parametrize("name", NAMES)
def test_built_in_targets_have_no_misspelt_confidence_marks(name: str) -> None:
    for line in targets.get_builtin_targets().read_text(name).splitlines():
        comment = line.partition("   #")[2]
        for inner in re.findall(r"\[([^]]*)\]", comment):
            assert inner in validation.SHAPE or inner.split(":")[0] in CONFIDENCES, line
            assert all(
                part.split(":")[0].strip() in CONFIDENCES for part in inner.split(";") if inner not in validation.SHAPE
            ), line


@pytest.mark.parametrize(
    ("line", "confidence", "source", "remark"),
    [
        ('k = 3   # knet [read: ALT specs]', "read", "read: ALT specs", "knet"),
        ('k = 3   # [tried]', "tried", "tried", ""),
        ('k = 3   # a [read: x, y; doc: z: 1]', "doc", "read: x, y; doc: z: 1", "a"),
        ('k = 3   # a [tried]; b [inferred]', "inferred", "tried; inferred", "a; b"),
        ('k = 3   # [inferred: a guess]; c', "inferred", "inferred: a guess", "c"),
        ('k = 3   # [x] no mark at all', "", "", "[x] no mark at all"),
        ('k = 3   # [readable]', "", "", "[readable]"),
        ('k = 3', "", "", ""),
        ('k = "# [tried]"', "", "", ""),
        ("k = '# [tried]'   # [doc]", "doc", "doc", ""),
        ('k = "a\\" # [tried]"   # [doc]', "doc", "doc", ""),
        ('k = [   # one [read: a]\n  "]", # two [doc: b]\n]   # three', "doc", "read: a; doc: b", "one two three"),
        ('k = 1\n# [tried]', "", "", ""),
    ],
)  # fmt: skip
def test_confidence_source_and_remark_are_parsed_from_the_comment(
    line: str, confidence: str, source: str, remark: str
) -> None:
    fact = parse_fact_line(line)
    assert (fact.confidence, fact.source, fact.remark) == (confidence, source, remark)
    assert (fact.name, fact.line) == ("a.k", 2)


def test_lowest_confidence_mark_wins() -> None:
    for worse, better in pairwise(CONFIDENCES):
        assert parse_fact_line(f"k = 1 # [{better}: x] [{worse}]").confidence == worse
        assert parse_fact_line(f"k = 1 # [{worse}; {better}: x]").confidence == worse


def test_source_is_found_for_dotted_and_quoted_keys() -> None:
    text = 'a.k = 1 # [tried]\n[b]\n"k" = 1 # [tried]\nc.d = 1 # [tried]\n'
    assert [(fact.line, str(fact.marks[0])) for fact in parse_facts(text, tomllib.loads(text))] == [
        (1, "tried"),
        (3, "tried"),
        (4, "tried"),
    ]


@pytest.mark.parametrize("name", NAMES)
def test_values_are_shown_as_toml(name: str) -> None:
    for fact in load_facts(name):
        assert tomllib.loads(f"k = {format_os_property_value(fact.value)}") == {"k": fact.value}


def test_allowed_time_services_match_the_snippets() -> None:
    assert {
        layout.get_stem(name) for name in layout.map_overridable_names() if name.startswith("files/")
    } == validation.TIME_SERVICES


# --------------------------------------------------------------- the command


def test_targets_table_lists_the_capabilities_of_each_target(capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("targets") == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line.split()[0] for line in lines[1:]] == NAMES
    assert run_pvegen("targets", "--format", "json") == 0
    rows = {row.pop("name"): row for row in json.loads(capsys.readouterr().out)}
    assert rows == collect_capabilities(targets.get_builtin_targets())
    assert rows["alt-p8"] == {
        "pve": ["4"], "corosync": 2, "network": "etcnet", "links": [1], "bonds": True, "vlan_aware": False,
        "vlan_aware_needs": "",
        "joins": ["ssh"], "tested": "", "support_ends": "", "system": "ALT p8",
    }  # fmt: skip
    old, new = (next(line for line in lines if line.startswith(name + " ")) for name in ("alt-p8", "alt-p11"))
    assert next(line for line in lines if line.startswith("pve-6 ")).split()[6:9] == ["8", "yes", "with"]
    assert " ".join(old.split()[1:]) == "4 2 etcnet 1 yes no ssh mocks only - ALT p8"
    assert " ".join(new.split()[1:]) == "8, 9 3 ifupdown2 8 yes yes ssh, API mocks only - ALT p11"
    assert next(line for line in lines if line.startswith("pve-8 ")).split()[9:11] == ["8.4", "2026-08"]


@pytest.mark.parametrize("name", NAMES)
def test_single_target_is_shown_with_all_facts_and_sources(name: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("targets", name) == 0
    out = capsys.readouterr().out
    assert out.startswith(f"{name}: {targets.load_builtin_target(name).title}\n\n[pve]\n")
    guesses = [fact.name for fact in load_facts(name) if fact.confidence == "inferred"]
    marked = [line.split()[1] for line in out.splitlines() if line.startswith("! ")]
    assert marked == [guess.split(".")[1] for guess in guesses]
    assert out.count("INFERRED") == len(guesses) and ", ".join(guesses) in out
    for fact in load_facts(name):
        assert f" {fact.key} = {format_os_property_value(fact.value)}\n" in out and fact.remark in out
        assert all(mark.source in out for mark in fact.marks)


def test_single_target_is_shown_as_json(capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("targets", "alt-p11", "--format", "json") == 0
    data = json.loads(capsys.readouterr().out)
    assert (data["name"], data["title"]) == ("alt-p11", targets.load_builtin_target("alt-p11").title)
    assert {"section": "corosync", "key": "stub", "value": False, "confidence": "read", "remark": "no file since 2020",
            "sources": [{"confidence": "read", "source": "corosync.spec"}]} in data["facts"]  # fmt: skip
    assert len(data["facts"]) == sum(map(len, validation.SHAPE.values()))


def test_diff_lists_the_facts_that_differ(capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("targets", "diff", "alt-p8", "alt-p11") == 0
    out = capsys.readouterr().out
    first, second, count, blank, *rest = out.splitlines()
    assert (
        first == f"alt-p8   {targets.load_builtin_target('alt-p8').title}"
        and second == f"alt-p11  {targets.load_builtin_target('alt-p11').title}"
    )
    heads = [line.split(":")[0] for line in rest if line and not line.startswith(" ")]
    assert count.startswith(f"{len(heads)} of {len(load_facts('alt-p8'))} facts differ") and blank == ""
    assert heads == [x.name for x, y in find_differing_os_properties(load_facts("alt-p8"), load_facts("alt-p11"))]
    assert (
        'network.manager: "etcnet" → "ifupdown2"\n      alt-p8   PVE up to 8.2.3 on ALT [read: changelog of pve-common]\n'
        in out
    )
    assert "ssh.config" not in heads and "pve.corosync" in heads
    assert run_pvegen("targets", "diff", "alt-p8", "alt-p11", "--format", "json") == 0
    assert [pair["name"] for pair in json.loads(capsys.readouterr().out)] == heads


def test_diff_of_identical_targets_reports_no_difference(capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("targets", "diff", "alt-p8", "alt-p8") == 0
    assert capsys.readouterr().out == "alt-p8 and alt-p8 have the same facts.\n"
    assert run_pvegen("targets", "diff", "alt-p8", "alt-p8", "--format", "json") == 0
    assert json.loads(capsys.readouterr().out) == []


@pytest.mark.parametrize(
    ("old", "new", "text"),
    [
        (1, 8, "1 → 8"),
        (["a", "b"], ["b", "c"], '-"a" +"c"'),
        (["a"], ["c"], '["a"] → ["c"]'),
        ([], ["c"], '[] → ["c"]'),
        (["a", "b"], ["b", "a"], '["a", "b"] → ["b", "a"]'),
        (["a", "b"], ["b", "a", "c"], '["a", "b"] → ["b", "a", "c"]'),
        ({"a": "b"}, {}, '{ a = "b" } → {}'),
        ({"a": "x", "b": "x"}, {"c": "x", "a": "x"}, '-b = "x" +c = "x"'),
        ({"a": "x"}, {"a": "y"}, '{ a = "x" } → { a = "y" }'),
        ({"a": "x", "b": "x"}, {"b": "y", "a": "x"}, '-b = "x" +b = "y"'),
    ],
)
def test_value_change_is_formatted_compactly(old: object, new: object, text: str) -> None:
    assert format_value_change(old, new) == text


@pytest.mark.parametrize("words", [["diff"], ["diff", "alt-p8"], ["alt-p8", "alt-p9"], ["diff", "a", "b", "c"]])
def test_wrong_number_of_arguments_is_a_usage_error(words: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("targets", *words) == 2
    captured = capsys.readouterr()
    assert captured.out == "" and captured.err


@pytest.mark.parametrize("words", [["alt-p12"], ["diff", "alt-p12", "alt-p11"], ["diff", "alt-p11", "alt-p12"]])
def test_unknown_target_is_reported_with_a_suggestion(words: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("targets", *words) == 2
    captured = capsys.readouterr()
    assert captured.out == "" and "there is no target alt-p12. Did you mean alt-p1" in captured.err


# ------------------------------------------------------------ custom targets


def write_custom_target(
    folder: Path, name: str = "alt-p12", of: str = "alt-p11", changes: dict[str, str] | None = None
) -> str:
    """Writes a copy of a built-in target with the given lines replaced, and returns its folder."""
    folder.mkdir(exist_ok=True)
    lines = targets.get_builtin_targets().read_text(of).splitlines()
    for start, line in (changes or {}).items():
        lines[_find_line_number(lines, start) - 1] = line
    (folder / f"{name}.toml").write_text("\n".join(lines) + "\n", "utf-8")
    return os.fspath(folder)


def _find_line_number(lines: list[str], start: str) -> int:
    """Returns the 1-based line number of a key or a header."""
    return next(i for i, found in enumerate(lines, 1) if found.startswith(start if start[0] == "[" else f"{start} ="))


def list_target_errors(folder: str, capsys: pytest.CaptureFixture[str]) -> list[str]:
    """Returns the errors reported for an unusable targets folder, without the first and last lines."""
    assert run_pvegen("check", EXAMPLE, "--targets", folder) == 1
    captured = capsys.readouterr()
    assert captured.out == ""
    head, *faults, foot = captured.err.splitlines()
    assert head == f"pvegen: the custom targets in {folder} cannot be used:" and "docs/reference/targets.md" in foot
    return [fault.strip() for fault in faults]


@pytest.mark.not_quick
def test_custom_target_is_added_to_the_built_in_ones(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    own = write_custom_target(tmp_path / "own")
    (tmp_path / "own" / "README.md").write_text("notes")
    assert run_pvegen("targets", "--targets", own) == 0
    listed = [line.split()[0] for line in capsys.readouterr().out.splitlines()[1:]]
    assert listed == [more for name in NAMES for more in ([name, "alt-p12"] if name == "alt-p11" else [name])]
    assert run_pvegen("schema", "--targets", own) == 0
    assert '"alt-p12"' in capsys.readouterr().out
    assert run_pvegen("targets", "alt-p12", "--targets", own) == 0
    assert run_pvegen("targets", "diff", "alt-p11", "alt-p12", "--targets", own) == 0
    assert "alt-p11 and alt-p12 have the same facts." in capsys.readouterr().out


def test_custom_target_overrides_a_built_in_one(tmp_path: Path) -> None:
    own = write_custom_target(tmp_path, "alt-p11", changes={"title": 'title = "mine"'})
    assert Targets(own).load("alt-p11").title == "mine"
    assert Targets(own).list_names() == NAMES


def test_custom_target_is_read_in_utf16(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """PowerShell's > writes UTF-16 with CR LF."""
    own = write_custom_target(tmp_path)
    path = Path(own, "alt-p12.toml")
    assert run_pvegen("targets", "alt-p12", "--targets", own) == 0
    expected = capsys.readouterr().out
    path.write_bytes(path.read_text("utf-8").replace("\n", "\r\n").encode("utf-16"))
    assert run_pvegen("targets", "alt-p12", "--targets", own) == 0
    assert capsys.readouterr().out == expected


def test_edited_custom_target_is_reloaded(tmp_path: Path) -> None:
    own = write_custom_target(tmp_path)
    assert Targets(own).load("alt-p12").corosync["links"] == 8
    write_custom_target(tmp_path, changes={"links": "links = 4   # [tried]"})
    assert Targets(own).load("alt-p12").corosync["links"] == 4


@pytest.mark.parametrize(
    ("changes", "fault"),
    [
        ({"links": ""}, ": [corosync] links is missing"),
        ({"[corosync]": ""}, ": [corosync] is missing"),
        ({"links": "links = 8   # link0 to link7"}, ":{links}: [corosync] links has no source: end its line with"),
        ({"links": 'links = "8"   # [tried]'}, ':{links}: [corosync] links = "8": must be an integer'),
        ({"links": "links = true   # [tried]"}, ":{links}: [corosync] links = true: must be an integer"),
        ({"links": "links = 8   # [tried]\nlinsk = 1"}, ":{linsk}: [corosync] linsk is not a known fact. Did you mean links?"),
        ({"manager": 'manager = "netplan"   # [tried]'}, ':{manager}: [network] manager = "netplan": must be one of "etcnet", "ifupdown2"'),
        ({"manager": 'manager = "etcnet"   # [tried]'}, ":{vlan_aware}: [network] vlan_aware = true: etcnet cannot configure the VLANs"),
        ({"bond": "bond = 1   # [tried]"}, ":{bond}: [network] bond = 1: must be true or false"),
        ({"released": 'released = "2025"   # [tried]'}, ':{released}: [pve] released = "2025": must be a date'),
        ({"series": "series = [8, 9]   # [tried]"}, ":{series}: [pve] series = [8, 9]: must be a list of words"),
        ({"series": 'series = ["8 9"]   # [tried]'}, ':{series}: [pve] series = ["8 9"]: must be a list of words'),
        ({"config": 'config = "/etc/chrony.conf"   # [tried]'}, ':{config}: [time] config = "/etc/chrony.conf": must be a table of one or more time services'),
        ({"config": 'config = { ntp = "/etc/ntp.conf", sntp = "/etc/sntp.conf" }   # [tried]'}, ":{config}: [time] config = { ntp = "),
        ({"config": "config = {}   # [tried]"}, ":{config}: [time] config = {}: must be a table of one or more time services"),
        ({"config": 'config = { openntpd = "/etc/ntpd.conf" }   # [tried]'}, ":{config}: [time] config has a file for openntpd, which is not in"),
        ({"unit": 'unit = "a\\u0007"   # [tried]'}, ':{unit}: [ssh] unit = "a\\u0007": must be one line of text'),
        ({"link": 'link = "--link"   # [tried]'}, ':{link}: [pvecm] link = "--link": must be an option with {} for the link number'),
        ({"title": ""}, ": title is missing"),
        ({"title": 'title = "x"\nversion = 2'}, ": version is not a known fact."),
        ({"[pve]": "[pev]\na = 1\n[pve]"}, ": [pev] is not a known fact. Did you mean pve?"),
        ({"links": "links ="}, ": is not TOML: Invalid value (at line {links}"),
    ],
    ids=lambda value: next(iter(value)) if isinstance(value, dict) else "",
)  # fmt: skip
def test_invalid_target_is_reported_with_file_line_and_key(
    changes: dict[str, str], fault: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    own = write_custom_target(tmp_path, changes=changes)
    lines = (tmp_path / "alt-p12.toml").read_text("utf-8").splitlines()
    for key in re.findall(r"\{(\w+)\}", fault):
        fault = fault.replace(f"{{{key}}}", str(_find_line_number(lines, key)))
    reported = list_target_errors(own, capsys)
    assert any(line.startswith(f"alt-p12.toml{fault}") for line in reported), reported
    assert len(reported) <= 2 or "[corosync]" in changes


@pytest.mark.parametrize("section", validation.SHAPE)
def test_a_section_that_is_no_table_is_reported_as_missing(section: str) -> None:
    text = Targets().read_text("pve-9")
    data = tomllib.loads(text) | {section: 1}
    assert list(validation.validate_os_properties(text, data)) == [f": [{section}] is missing"]


def test_all_target_errors_are_reported_together(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    write_custom_target(tmp_path, "Alt P12")
    write_custom_target(tmp_path, "pve-10", changes={"links": "", "bond": "bond = 1   # [tried]"})
    (tmp_path / "pve-11.toml").write_bytes(b"title = '\xff'")
    (tmp_path / "pve-12.toml").mkdir()
    assert list_target_errors(os.fspath(tmp_path), capsys) == [
        "Alt P12.toml: is not a valid target name: use at most 40 lower-case letters, digits and hyphens",
        "pve-10.toml: [corosync] links is missing",
        f"pve-10.toml:{next(f.line for f in load_facts('alt-p11') if f.key == 'bond')}: [network] bond = 1: must be true or false",
        "pve-11.toml: cannot be read: 'utf-8' codec can't decode byte 0xff in position 9: invalid start byte",
        "pve-12.toml: cannot be read: Is a directory",
    ]


@pytest.mark.parametrize(
    "command", [["check", EXAMPLE], ["build", EXAMPLE], ["show", EXAMPLE], ["schema"], ["targets"]]
)
def test_every_command_refuses_an_unusable_targets_folder(
    command: list[str], tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    assert run_pvegen(*command, "--targets", "none\x1b") == 1
    assert capsys.readouterr().err == "pvegen: cannot read the targets folder none\\x1b: No such file or directory\n"
    (tmp_path / "empty").mkdir()
    assert run_pvegen(*command, "--targets", "empty") == 1
    assert "empty has no targets: " in capsys.readouterr().err
    write_custom_target(tmp_path / "own", changes={"links": ""})
    assert run_pvegen(*command, "--targets", "own") == 1
    assert "links is missing" in capsys.readouterr().err
    assert not (tmp_path / "dist").exists()
