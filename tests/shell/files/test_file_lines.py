"""The edit behind `lines` of [[file]], on text."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.line_editor import LineEditor, Refused

pytestmark = pytest.mark.parametrize("awk", AWKS)

# The file, a key, its line, and the new file.
EDITS = {
    "no spaces in the file": ("a=1\nb=1\n", "a =", "a = 2", "a = 2\nb=1\n"),
    "no spaces in the key": ("a\t: 1\n", "a:", "a:2", "a:2\n"),
    "key ends with a space": ("ab=1\na=1\n", "a ", "a = 2", "ab=1\na = 2\n"),
    "tab for a space": ("UMASK\t022\n", "UMASK ", "UMASK 027", "UMASK 027\n"),
    "alias of an interface": ("eth0:1 x\n", "eth0 ", "eth0 y", "eth0:1 x\neth0 y\n"),
    "longer name": ("bind6 = 1\n", "bind", "bind = 2", "bind6 = 1\nbind = 2\n"),
    "longer name beside the name": ("bind6 = 1\nbind = 1\n", "bind", "bind = 2", "bind6 = 1\nbind = 2\n"),
    "longer name of the new line": ("tls_a = 1\ntls_b = 1\n", "tls", "tls_b = 2", "tls_a = 1\ntls_b = 2\n"),
    "longer APT name": ("A::B-Time 1\n", "A::B", "A::B 2", "A::B-Time 1\nA::B 2\n"),
    "nested APT name": ("A::B::host 1\nA::B 1\n", "A::B", "A::B 2", "A::B::host 1\nA::B 2\n"),
    "APT name of the new line": ("A::B 1\nA::C 1\n", "A::", "A::C 2", "A::B 1\nA::C 2\n"),
    "longer name with a colon": ("a:dirs = 1\na:dir = 1\n", "a:dir", "a:dir = 2", "a:dirs = 1\na:dir = 2\n"),
    "fields": ("root:1:9\nroot:10:9\n", "root:1", "root:1:8", "root:1:8\nroot:10:9\n"),
    "empty field": ("adm:*::a\n", "adm:*:", "adm:*::b", "adm:*::b\n"),
    "commented key, comment": ("# Port to use\n#Port 22\nx\n", "#Port", "Port 2", "# Port to use\nPort 2\nx\n"),
    "commented key, active line": ("Port 22\nx\n", "#Port", "Port 2", "Port 2\nx\n"),
    "commented key, no line": ("x\n", "#Port", "Port 2", "x\nPort 2\n"),
    "semicolon": ("a=1\n", "; a =", "a = 2", "a = 2\n"),
    "slashes": ('//Mail "";\n', "//Mail", 'Mail "root";', 'Mail "root";\n'),
    "active key, comment": ("#a = 1\n", "a =", "a = 2", "#a = 1\na = 2\n"),
    "disabled by a comment": ("pool a\npools\n", "pool", "#pool a", "#pool a\npools\n"),
    "indented key": ("a 1\n  a 1\n", "  a", "  a 2", "a 1\n  a 2\n"),
    "indented line beside a match": ("a 1\n  a 1\n", "a", "a 2", "a 2\n  a 1\n"),
    "indented line as described": ("  a 2\n", "a", "  a 2", "  a 2\n"),
    "as described beside the comment": ("#a 1\na 2\n", "#a", "a 2", "#a 1\na 2\n"),
    "as described twice": ("a 2\na 2\n", "a", "a 2", "a 2\na 2\n"),
    "as described and continued": ("a = 2\n  more\n", "a =", "a = 2", "a = 2\n  more\n"),
    "both continued": ("a 1 \\\nmore\n", "a", "a 2 \\", "a 2 \\\nmore\n"),
    "head of a block": ("Host a\n  User b\n", "Host", "Host c", "Host c\n  User b\n"),
    "indented comment follows": ("a = 1\n  # why\nb = 1\n", "a", "a = 2", "a = 2\n  # why\nb = 1\n"),
    "comment before an indented line": (";  a = 1\n   b = 1\n", ";  a", "   a = 2", "   a = 2\n   b = 1\n"),
}
# The file, a key, its line, the refusal, and the new file with --overwrite, unless that is refused too.
REFUSALS = {
    "several": ("a 1\nb\na 2\n", "a", "a 3", 'several 1,3 "a"', None),
    "two spellings": ("a =\na=1\n", "a =", "a = 2", 'several 1,2 "a ="', "a = 2\na=1\n"),
    "comment and active line": ("#a: X\na: 1\n", "#a:", "a: 2", 'several 1,2 "#a:"', "a: 2\na: 1\n"),
    "several comments": ("#a 1\n#a 2\n", "#a", "a 3", 'several 1,2 "#a"', None),
    "indented": ('[s]\n\ta "1"\n', 'a "', 'a "2"', 'indented 2 "\\ta \\""', '[s]\n\ta "1"\na "2"\n'),
    "not indented": ("a 1\n", "  a", "  a 2", 'indented 1 "a"', "a 1\n  a 2\n"),
    "indented comment": ("  #a 1\n", "#a", "a 2", 'indented 1 "  #a"', "  #a 1\na 2\n"),
    "backslash": ("a 1 \\\nmore\n", "a", "a 2", 'continued 1 "a"', "a 2\nmore\n"),
    "backslash and CRLF": ("a 1 \\\r\nmore\r\n", "a", "a 2", 'continued 1 "a"', "a 2\nmore\r\n"),
    "continued": ("a =\n# old\n\n  more\n", "a =", "a = 2", 'continued 1 "a ="', "a = 2\n# old\n\n  more\n"),
}
# The file with our line, a key, that line, and the numbers that verify names.
OVERRIDES = {
    "later line": ("a = 2\n# x\na=1\n", "a =", "a = 2", "1,3"),
    "commented key": ("a: 2\na: 1\n", "#a:", "a: 2", "1,2"),
    "earlier line": ("a=1\na = 2\n", "a =", "a = 2", ""),
    "earlier line that ours disables": ("a 1\n#a 1\n", "a", "#a 1", "1,2"),
    "same value": ("a = 2\na=2\n", "a =", "a = 2", ""),
    "comment": ("a 2\n#a 1\n", "#a", "a 2", ""),
    "longer name": ("a 2\na6 1\n", "a", "a 2", ""),
    "longer APT name": ("A::B 2\nA::B-Time 1\n", "A::B", "A::B 2", ""),
    "other indentation": ("a 2\n  a 1\n", "a", "a 2", ""),
    "other section": ("a = 2\n[other] # x\na = 1\n", "a", "a = 2", ""),
    "other block": ("x:\n  a: 2\ny:\n  a: 1\n", "  a:", "  a: 2", ""),
    "Match block": ("a 2\nMatch User b\na 1\n", "a", "a 2", ""),
}
ALLOW, DENY = {"sshd: 10.": "sshd: 10."}, {"ALL: ALL": "ALL: ALL : deny"}


@pytest.mark.not_quick
@pytest.mark.parametrize("name", EDITS)
def test_a_key_selects_its_line(tmp_path: Path, awk: str, name: str) -> None:
    text, key, line, expected = EDITS[name]
    editor = LineEditor(tmp_path, awk, text)
    assert editor.apply({key: line}) == expected
    assert editor.ask("findings", {key: line}) == editor.ask("findings", {}) == ""
    assert editor.ask("content", {}) == text


@pytest.mark.parametrize("name", REFUSALS)
def test_an_unclear_match_is_refused_unless_it_is_overwritten(tmp_path: Path, awk: str, name: str) -> None:
    text, key, line, refusal, overwritten = REFUSALS[name]
    editor = LineEditor(tmp_path, awk, text)
    with pytest.raises(Refused) as refused:
        editor.apply({key: line}, *([] if overwritten else ["Overwrite"]))
    assert refused.value.args == (refusal,)
    if overwritten:
        assert editor.apply({key: line}, "Overwrite") == overwritten
        # A line that is set can be changed without that option.
        assert editor.ask("content", {key: f"{line}0"}) == overwritten.replace(line, f"{line}0")


@pytest.mark.parametrize("name", OVERRIDES)
def test_another_line_with_the_key_is_reported_if_it_can_override_ours(tmp_path: Path, awk: str, name: str) -> None:
    text, key, line, numbers = OVERRIDES[name]
    expected = f'overridden {numbers} "{key}"\n' if numbers else ""
    assert LineEditor(tmp_path, awk, text).ask("findings", {key: line}) == expected


def test_lines_are_replaced_or_appended_and_restored_one_by_one(tmp_path: Path, awk: str) -> None:
    editor = LineEditor(tmp_path, awk, "a.b = 1\naxb = 2\n# de\n\n1.0\n")
    assert editor.apply({"a.b": "a.b = \\n &\t", "# de": "de", "new": "new 1", "1.0": "1.00"}) == (
        "a.b = \\n &\t\naxb = 2\nde\n\n1.00\nnew 1\n"
    )
    assert editor.apply({"a.b =": "a.b = 3", "# de": "fr"}) == "a.b = 3\naxb = 2\nfr\n\n1.0\n"
    assert editor.ask("diff", {"a.b =": "a.b = 3", "# de": "fr"}) == ""
    assert editor.apply({}) == "a.b = 1\naxb = 2\n# de\n\n1.0\n"


def test_two_keys_never_share_a_line(tmp_path: Path, awk: str) -> None:
    editor, lines = LineEditor(tmp_path, awk, "#server x\n"), {"#server": "server a", "server b": "server b"}
    assert editor.apply(lines) == "server a\nserver b\n"
    assert editor.ask("diff", lines) == editor.ask("findings", lines) == ""


def test_lines_are_appended_in_the_order_of_the_description(tmp_path: Path, awk: str) -> None:
    editor = LineEditor(tmp_path, awk, "# hosts.allow\n")
    assert editor.apply(ALLOW | DENY) == "# hosts.allow\nsshd: 10.\nALL: ALL : deny\n"
    editor.write("# hosts.allow\nsshd: 10.\nALL: ALL : deny\n# end\n")
    lines = ALLOW | {"z": "z: 1", "y": "y: 1"} | DENY | {"b": "b: 1"}
    assert editor.ask("findings", lines) == ""
    assert editor.apply(lines) == "# hosts.allow\nsshd: 10.\nz: 1\ny: 1\nALL: ALL : deny\n# end\nb: 1\n"


def test_an_appended_line_keeps_its_place_under_a_new_key(tmp_path: Path, awk: str) -> None:
    editor = LineEditor(tmp_path, awk, "ALL: ALL : deny\n# end\n", "start ALL\nwritten ALL: ALL : deny\n")
    assert editor.apply(ALLOW | DENY) == "sshd: 10.\nALL: ALL : deny\n# end\n"


def test_lines_in_another_order_are_reported_and_do_not_move(tmp_path: Path, awk: str) -> None:
    editor = LineEditor(tmp_path, awk, "")
    editor.apply(DENY | ALLOW)
    assert (editor.ask("diff", ALLOW | DENY), editor.ask("findings", ALLOW | DENY)) == ("", 'order 1,2 "sshd: 10."\n')


def test_the_place_of_a_replaced_line_is_reported_only_while_another_is_appended(tmp_path: Path, awk: str) -> None:
    editor = LineEditor(tmp_path, awk, "ALL: ALL\n")
    assert editor.ask("findings", ALLOW | DENY) == 'order 1,2 "sshd: 10."\n'
    editor.apply(ALLOW | DENY)
    assert editor.ask("findings", ALLOW | DENY) == ""


def test_the_undo_keeps_what_others_have_changed(tmp_path: Path, awk: str) -> None:
    editor = LineEditor(tmp_path, awk, "a 1\nb 1\n")
    editor.apply({"a": "a 2", "b": "b 2"})
    editor.write("new\nb 2\na 3\n")
    assert editor.apply({}) == "new\nb 1\na 3\n"


def test_identical_lines_are_neither_undone_nor_changed(tmp_path: Path, awk: str) -> None:
    editor = LineEditor(tmp_path, awk, "[one]\n")
    editor.write(editor.apply({"b": "b 1", "a": "a 1"}) + "[two]\na 1\n")
    with pytest.raises(Refused, match="several 3,5"):
        editor.apply({"a": "a 2"})
    assert editor.ask("findings", {}) == 'twins 3,5 "a"\n'
    assert editor.ask("findings", {}, "IsChanging") == 'twins 2,4 "a"\n'
    assert editor.apply({}) == "[one]\na 1\n[two]\na 1\n"


@pytest.mark.parametrize(("flags", "restored"), [([], "a 1\n"), (["IsPackaged"], "a 3\nb 3\n")])
def test_only_a_package_brings_a_new_original(tmp_path: Path, awk: str, flags: list[str], restored: str) -> None:
    editor = LineEditor(tmp_path, awk, "a 1\n")
    editor.apply({"a": "a 2", "b": "b 2"})
    editor.write("a 3\nb 3\n")
    assert editor.apply({"a": "a 2", "b": "b 2"}, *flags) == "a 2\nb 2\n"
    assert editor.apply({}) == restored


@pytest.mark.parametrize("is_written", [False, True])
def test_an_interrupted_edit_can_be_undone(tmp_path: Path, awk: str, is_written: bool) -> None:
    editor = LineEditor(tmp_path, awk, "a 1\nb 1\n")
    editor.apply({"a": "x", "b": "b 2"})
    content = editor.ask("content", {"a": "y", "c": "c 2"})
    editor.save_record("both", {"a": "y", "c": "c 2"})
    if is_written:
        editor.write(content)
    assert editor.apply({}) == "a 1\nb 1\n"
