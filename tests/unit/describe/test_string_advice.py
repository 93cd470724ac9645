"""A line that a syntax error offers keeps the user's characters. Errors in inline tables keep their positions."""

import re
import tomllib
from random import Random

import pytest

from pvegen import error_report
from pvegen.describe.load import load_description_text
from pvegen.document.toml import is_toml_statement, parse_toml

HEAD = """format = 3
[cluster]
name = "office"
target = "pve-9"
domain = "example.org"
[network]
gateway = "10.0.0.1"
nic = "eth0"
"""
FILE = HEAD + '[[node]]\nname = "pve1"\naddress = "10.0.0.251/24"\n[[file]]\npath = "/opt/a"\n'
WORDS = ["a", "é", " b ", "it's", "'c'", "#d", "%", "it’s", "{e}", "long" * 40]
INVALID = [r"\.", r"\%", r"\d", r"\users", r"\x2d", r"\xyz", r"\export", r"\ud800", r"\(", r"\1"]
VALID = {r"\n": "\n", r"\t": "\t", r"\\": "\\", r"\"": '"', r"\u00e9": "é", r"\e[": "\x1b["}
CHARACTERS = {r"\x2d": "-", r"\export": "\x1bxport"}


def render_report(text: str) -> str:
    loaded = load_description_text("", text)
    return error_report.render_report([(loaded.source, loaded.diagnostics)], "text")


def list_offered_texts(line: str) -> list[str]:
    offers = re.findall(r"(?m)[Ww]rite.*?: (content = .*)$", render_report(f"{FILE}{line}\n"))
    return [parse_toml(offer)["content"] for offer in offers]


def list_errors(text: str) -> list[tuple[str, int]]:
    return [(code, int(line)) for line, code in re.findall(r":(\d+):\d+: error (PVE\d+)", render_report(text))]


@pytest.mark.parametrize("seed", range(60))
def test_each_line_offered_for_an_escape_keeps_the_characters(seed: int) -> None:
    random = Random(seed)
    parts = [random.choice(INVALID), *random.sample([*WORDS, *INVALID, *VALID], 3)]
    random.shuffle(parts)
    expected = ["".join(parts)]
    if VALID.keys() & parts:
        expected.insert(0, "".join(VALID.get(part, part) for part in parts))
    if CHARACTERS.keys() & parts:
        expected.append("".join((VALID | CHARACTERS).get(part, part) for part in parts))
    assert list_offered_texts(f'content = "{"".join(parts)}" # a\\b') == expected


@pytest.mark.parametrize("form", ["content = {}", "content: {}", "content = '{}", "content = “{}”"])
@pytest.mark.parametrize("seed", range(15))
def test_each_line_offered_for_missing_quotes_keeps_the_characters(form: str, seed: int) -> None:
    words = [word for word in WORDS if "“" in form or not re.search("['#]", word)]
    text = "x" + "".join(Random(seed).sample([*words, *INVALID, r"\n", r"\\"], 4)) + "x"
    assert list_offered_texts(form.format(text)) == [text]


@pytest.mark.parametrize(
    ("line", "text"),
    [
        (r'content = "C:\new\data"', r"C:\new\data"),
        (r'content = "10.0.0.251\24"', "10.0.0.251/24"),
        (r'content = "sed s/a/1\2"', r"sed s/a/1\2"),
        ("content = \"echo 'a'", "echo 'a'"),
        ("content = \"a'", "a"),
    ],
)
def test_one_line_is_offered_if_the_meaning_is_clear(line: str, text: str) -> None:
    assert list_offered_texts(line) == [text]


def test_a_script_gets_one_error_that_advises_a_literal_string() -> None:
    text = FILE + 'content = """\nfind -regex \'.*\\.tmp\'\nx="\\d"\n"""\nmode = 9\n'
    assert [line for _, line in list_errors(text)] == [15, 18]
    assert "'''" in render_report(text)
    assert not any(is_toml_statement(offer) for offer in re.findall("rite: (.*)", render_report(text).split(":18:")[0]))


def test_no_line_with_a_credential_is_offered() -> None:
    report = render_report(FILE + 'password = "hunter2\\n\\d"\n')
    assert "PVE025" in report
    assert "hunter2" not in report


@pytest.mark.parametrize(
    ("old", "new", "errors"),
    [
        ("", "", []),
        ('"pve2"', "pve2", [("PVE032", 6)]),
        ('"pve2",', '"pve2"', [("PVE027", 5)]),
        ('name = "pve2"', 'name: "pve2"', [("PVE026", 6)]),
        ("252/24", "252\\24", [("PVE025", 7)]),
        ('"pve2",', '"pve2",\n  name = "pve3",', [("PVE021", 7)]),
        ("}]", "", [("PVE027", 5)]),
        ('"pve2",', '"pve2",\n  mtuu = 9000,', [("PVE101", 7)]),
    ],
)
def test_an_error_in_an_inline_table_is_reported_once(old: str, new: str, errors: list[tuple[str, int]]) -> None:
    nodes = """format = 3
node = [{  # é
  name = "pve1", address = "10.0.0.251/24",
},
{
  name = "pve2",
  address = "10.0.0.252/24",
}]"""
    assert tomllib.loads(nodes)
    assert list_errors(nodes.replace(old, new) + HEAD.removeprefix("format = 3")) == errors
