"""The command line: exit statuses, output streams, and which modules each command imports."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest
from helpers.messages import has_command_message
from scripts.support import ONE

from pvegen.describe.model.lookup import list_tables
from pvegen.main import run
from pvegen.messages import errors

ROOT = Path(__file__).parents[3]
EXAMPLE = os.fspath(ROOT / "examples" / "mypve.toml")
CLEAN = os.fspath(ROOT / "tests" / "errors" / "no_errors.toml")
WRONG = os.fspath(ROOT / "tests" / "errors" / "five_errors.toml")


def run_pvegen(*arguments: str) -> int:
    return errors.run_with_error_handling(run, arguments)


def run_subprocess(*arguments: str, stdout: int | None = subprocess.PIPE) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-m", "pvegen", *arguments],
        cwd=ROOT,
        stdout=stdout,
        stderr=subprocess.PIPE,
        text=True,
        check=False,
    )


@pytest.mark.parametrize(
    ("arguments", "status"),
    [
        (["check", EXAMPLE], 0),
        (["check", "--strict", EXAMPLE], 1),
        (["check", WRONG], 1),
        (["check", EXAMPLE, WRONG], 1),
        (["check", EXAMPLE, EXAMPLE], 1),
        (["check", "--nonsense"], 2),
        (["check", "--format", "xml", EXAMPLE], 2),
        (["nonsense"], 2),
        (["show", EXAMPLE], 0),
        (["show", WRONG], 1),
        (["build", WRONG], 1),
        (["explain"], 0),
        (["explain", "PVE104"], 0),
        (["explain", "pve104"], 0),
        (["explain", "104"], 0),
        (["explain", "PVE999"], 2),
        (["explain", "node.vlan"], 0),
        (["explain", "node.vlna"], 2),
        (["targets"], 0),
        (["targets", "alt-p8"], 0),
        (["targets", "alt-8"], 2),
        (["schema"], 0),
        (["--help"], 0),
        (["--version"], 0),
    ],
    ids=lambda value: " ".join(os.path.basename(word) for word in value) if isinstance(value, list) else str(value),
)
def test_commands_exit_with_the_expected_status(arguments: list[str], status: int) -> None:
    assert run_pvegen(*arguments) == status


def test_build_of_an_invalid_description_writes_nothing(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("build", WRONG, "-o", os.fspath(tmp_path / "dist")) == 1
    assert list(tmp_path.iterdir()) == []
    captured = capsys.readouterr()
    assert captured.out == ""
    assert "5 errors in " in captured.err


@pytest.mark.not_quick
@pytest.mark.parametrize("form", ["json", "sarif"])
@pytest.mark.parametrize("path", [EXAMPLE, CLEAN, WRONG], ids=os.path.basename)
@pytest.mark.parametrize("more", [[], ["--check"]], ids=["build", "check"])
def test_machine_readable_report_has_standard_output_to_itself(
    form: str,
    path: str,
    more: list[str],
    tmp_path: Path,
    capsys: pytest.CaptureFixture[str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    run_pvegen("build", path, "-o", os.fspath(tmp_path / "dist"), "--no-lint", "--format", form, *more)
    captured = capsys.readouterr()
    assert json.loads(captured.out)
    assert bool(captured.err) == (path != WRONG)


def test_show_prints_a_valid_description(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("show", EXAMPLE) == 0
    copy = tmp_path / "copy.toml"
    copy.write_text(capsys.readouterr().out, "utf-8")
    assert run_pvegen("check", os.fspath(copy)) == 0


@pytest.mark.not_quick
def test_redirected_output_is_utf8_with_unix_line_endings(tmp_path: Path) -> None:
    """The workstation's encoding must not matter: TOML, JSON and shell files are always UTF-8."""
    text = Path(CLEAN).read_text("utf-8").replace("format = 3", "# узел\nформат = 1\nformat = 3", 1)
    (tmp_path / "cluster.toml").write_text(text.replace("формат", '"формат"'), "utf-8")
    words = [sys.executable, "-m", "pvegen", "check", os.fspath(tmp_path / "cluster.toml")]
    env = {**os.environ, "PYTHONIOENCODING": "cp1251"}
    done = subprocess.run(words, cwd=ROOT, capture_output=True, check=False, env=env)
    assert b"\r" not in done.stdout and '| "формат" = 1\n' in done.stdout.decode()


def test_show_prints_the_same_data_as_json_and_toml(capsys: pytest.CaptureFixture[str]) -> None:
    run_pvegen("show", EXAMPLE)
    toml = tomllib.loads(capsys.readouterr().out)
    run_pvegen("show", "--format", "json", EXAMPLE)
    assert json.loads(capsys.readouterr().out) == toml


@pytest.mark.not_quick
def test_commands_load_only_what_they_need() -> None:
    program = (
        "import sys\nfrom pvegen.messages.errors import run_with_error_handling\nfrom pvegen.main import run\n"
        "run_with_error_handling(run, sys.argv[1:])\n"
        "known = {'pvegen.commands', 'dataclasses', 'difflib', 'jinja2', 'tomli_w', 'tomllib', 'tree_sitter', 'unicodedata'}\n"
        "print(*sorted(known & set(sys.modules)), 'END')\n"
    )

    def list_imports(*arguments: str) -> str:
        done = subprocess.run(
            [sys.executable, "-c", program, *arguments], cwd=ROOT, capture_output=True, text=True, check=True
        )
        return done.stdout.splitlines()[-1]

    assert list_imports("--help") == "END"
    assert "jinja2" not in list_imports("check", EXAMPLE)
    assert not {"jinja2", "tomli_w", "tree_sitter"} & set(list_imports("check", CLEAN).split())


@pytest.mark.not_quick
def test_a_build_loads_no_module_that_only_errors_or_other_commands_need(tmp_path: Path) -> None:
    description = tmp_path / "cluster.toml"
    description.write_text(ONE.format(target="pve-9"))
    program = "import sys; from pvegen.main import run; run(sys.argv[1:]); print(*sys.modules)"
    words = [sys.executable, "-c", program, "build", "--no-lint", str(description), "-o", str(tmp_path / "dist")]
    loaded = set(subprocess.run(words, cwd=ROOT, capture_output=True, text=True, check=True).stdout.split())
    assert "pvegen.build" in loaded
    assert not loaded & {"subprocess", "pvegen.describe.diagnostics.unknown_keys", "pvegen.comparison.baseline"}
    # Nothing is checked or planned for a table that the description does not use.
    # Every description uses the tables that undo deletions, and the checks of jobs import those of storages.
    checked = {name.split(".")[2] for name in loaded if name.startswith("pvegen.tables.") and name.endswith(".checks")}
    assert checked <= {"exclusive", "jobs", "storage"}
    assert not loaded & {f"pvegen.tables.{table}.probe" for table in ("ceph", "firewall", "files")}
    assert not loaded & {f"pvegen.tables.{table}.plan" for table in ("ceph", "storage", "access", "files")}


def test_every_command_has_help_and_a_line_on_its_page() -> None:
    from pvegen.main import COMMANDS, load_command

    page = (ROOT / "docs" / "reference" / "commands.md").read_text("utf-8")
    for name, (_, summary) in COMMANDS.items():
        command = load_command(name)
        assert command.name == name and command.help and command.help.splitlines()[0] == summary
        assert f"`pvegen {name}`" in page.partition("\n## ")[0], name
        for parameter in command.params:
            if parameter.param_type_name == "option" and parameter.name != "help":
                assert getattr(parameter, "help", None), (name, parameter.name)


def read_help_section(text: str, heading: str) -> list[list[str]]:
    lines = text.partition(f"{heading}:\n")[2].partition("\n\n")[0].splitlines()
    return [line.split(maxsplit=1) for line in lines]


def read_help_commands(text: str) -> list[list[str]]:
    from pvegen.main import COMMANDS_BY_TASK

    return [row for task in COMMANDS_BY_TASK for row in read_help_section(text, task)]


def test_help_groups_the_commands_by_task_and_says_how_to_see_the_rest(capsys: pytest.CaptureFixture[str]) -> None:
    run(["--help"])
    text = capsys.readouterr().out
    assert [name for name, _ in read_help_section(text, "Set up air-gapped nodes")] == ["bundle", "medium", "receipts"]
    assert " ".join(name for name, _ in read_help_commands(text)) == (
        "init import check explain build diff runtime plan apply verify secret bundle medium receipts "
        "status pull log answer update stop start"
    )
    assert "--help-all" in text


def test_help_all_lists_every_command_once_on_one_line(capsys: pytest.CaptureFixture[str]) -> None:
    from pvegen.main import COMMANDS

    assert run(["--help-all"]) == 0
    text = capsys.readouterr().out
    listed = read_help_commands(text) + read_help_section(text, "Other commands")
    assert sorted(listed) == sorted([name, summary] for name, (_, summary) in COMMANDS.items())


@pytest.mark.parametrize("option", ["--snippets DIR", "--targets DIR", "--no-lint"])
def test_developer_options_are_listed_only_by_help_all(option: str, capsys: pytest.CaptureFixture[str]) -> None:
    from pvegen.main import EVERYDAY_COMMANDS

    for name in EVERYDAY_COMMANDS:
        run([name, "--help"])
    everyday = capsys.readouterr().out
    assert option not in everyday and not re.search(r"pvegen run\b", everyday)
    run(["--help-all"])
    assert option in capsys.readouterr().out


@pytest.mark.parametrize(
    "page", ["../README", "tutorial", "workflow", "air-gapped", "pull-requests", "update", "host", "users"]
)
def test_the_main_guides_need_only_everyday_commands(page: str) -> None:
    from pvegen.main import COMMANDS, EVERYDAY_COMMANDS

    named = set(re.findall(r"\bpvegen ([a-z-]+)", (ROOT / "docs" / f"{page}.md").read_text("utf-8"))) & COMMANDS.keys()
    assert named and named <= set(EVERYDAY_COMMANDS)


@pytest.mark.not_quick
def test_broken_pipe_exits_silently_with_141() -> None:
    reader, writer = os.pipe()
    os.close(reader)
    done = run_subprocess("schema", stdout=writer)
    os.close(writer)
    assert (done.returncode, done.stderr) == (141, "")


@pytest.mark.not_quick
def test_full_disk_is_reported() -> None:
    with open("/dev/full", "w") as full:
        done = run_subprocess("schema", stdout=full.fileno())
    assert done.returncode == 1
    assert done.stderr == "pvegen: No space left on device\n"


def test_interrupt_exits_with_130(capsys: pytest.CaptureFixture[str]) -> None:
    def interrupt(_: object) -> int:
        raise KeyboardInterrupt

    assert errors.run_with_error_handling(interrupt, []) == 130
    assert capsys.readouterr().err == "pvegen: interrupted\n"


def test_interrupt_during_imports_exits_with_130() -> None:
    program = (
        "import sys\n"
        "class Hand:\n"
        "    def find_spec(self, name, *_):\n"
        "        if name == 'click':\n"
        "            raise KeyboardInterrupt\n"
        "sys.meta_path.insert(0, Hand())\n"
        "from pvegen.__main__ import main\n"
        "main()\n"
    )
    done = subprocess.run([sys.executable, "-c", program], cwd=ROOT, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (130, "pvegen: interrupted\n")


def test_unexpected_exception_prints_a_bug_report(capsys: pytest.CaptureFixture[str]) -> None:
    def crash(_: object) -> int:
        raise ZeroDivisionError("unexpected")

    assert errors.run_with_error_handling(crash, []) == 3
    stderr = capsys.readouterr().err
    assert "a bug in pvegen" in stderr
    assert "ZeroDivisionError: unexpected" in stderr
    assert "Python 3." in stderr
    assert "written" not in stderr


def test_running_out_of_memory_is_no_bug(capsys: pytest.CaptureFixture[str]) -> None:
    def exhaust(_: object) -> int:
        raise MemoryError

    assert errors.run_with_error_handling(exhaust, []) == 1
    assert capsys.readouterr().err == f"pvegen: {errors.OUT_OF_MEMORY}\n"


def test_user_error_prints_a_single_message(capsys: pytest.CaptureFixture[str]) -> None:
    def refuse(_: object) -> int:
        raise errors.UserError("dist/x stands in the way")

    assert errors.run_with_error_handling(refuse, []) == 1
    assert capsys.readouterr().err == "pvegen: dist/x stands in the way\n"


@pytest.mark.parametrize(("code", "hint"), [("PVE", ""), ("PVE1004", " Did you mean PVE104?")])
def test_explain_suggests_only_a_similar_code(code: str, hint: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("explain", code) == 2
    assert f"there is no code {code}.{hint} `pvegen explain` lists" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("name", "table"),
    [
        ("node.vlan.id", "node.vlan"), ("node[pve2].vlan[0].id", "node.vlan"), ("[[node.vlan]] id", "node.vlan"),
        # The first one of several tables of that name.
        ("vlan.id", "network.vlan"),
    ],
)  # fmt: skip
def test_explain_accepts_key_names_as_written_in_messages_and_files(
    name: str, table: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run_pvegen("explain", name.replace(" ", ".")) == 0
    assert capsys.readouterr().out.splitlines()[:2] == [f"id, in [[{table}]]", "  The VLAN ID."]


@pytest.mark.not_quick
def test_explain_covers_every_table_and_key(capsys: pytest.CaptureFixture[str]) -> None:
    """The text comes from the model: a key's type, default and example, or a table with all its keys."""
    for header, kind, _ in list_tables():
        table = header.strip("[]")
        if table:
            assert run_pvegen("explain", header) == 0
            assert capsys.readouterr().out.startswith(f"{header}\n")
        for name, key in kind.KEYS.items():
            if not isinstance(key.kind, type):
                assert run_pvegen("explain", f"{table}.{name}" if table else name) == 0
                assert f"\n  Example: {name.replace('-', '_')} = {key.example}\n" in capsys.readouterr().out


def test_explain_knows_every_term_of_the_manual(capsys: pytest.CaptureFixture[str]) -> None:
    table = (ROOT / "docs" / "how-it-works.md").read_text("utf-8").partition("| Term | Meaning |")[2]
    rows = re.findall(r"(?m)^\| (.+?) \| (.+) \|$", table.partition("\n\n")[0])
    assert {"receipt", "runbook", "first node"} <= {term for term, _ in rows}
    for term, meaning in rows:
        assert run_pvegen("explain", term) == 0
        assert "".join(capsys.readouterr().out.split()).startswith(
            "".join(f"{term} {meaning}".replace("`", "").split())
        )


@pytest.mark.parametrize(
    ("name", "headings"),
    [
        ("Receipts", ["receipt"]),
        ("first-node", ["first node"]),
        ("bundle", ["bundle", "[bundle]"]),
        ("target", ["target", "target, in [cluster]"]),
        ("[bundle]", ["[bundle]"]),
    ],
)
def test_explain_shows_a_term_before_a_key_of_the_same_name(
    name: str, headings: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    assert run_pvegen("explain", name) == 0
    assert re.findall(r"(?m)^\S.*", capsys.readouterr().out)[: len(headings)] == headings


def test_explain_suggests_a_similar_key_for_an_unknown_one(capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("explain", "node.adress") == 2
    assert "Did you mean node.address?" in capsys.readouterr().err


@pytest.mark.not_quick
def test_characters_that_a_terminal_would_obey_are_escaped_in_folder_names(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    folder = os.fspath(tmp_path / "o\x1b[31m")
    assert run_pvegen("build", "--no-lint", CLEAN, "-o", folder) == 0
    assert run_pvegen("build", "--no-lint", CLEAN, "-o", folder, "--check") == 0
    assert run_pvegen("build", "--no-lint", WRONG, "-o", folder, "--snippets", folder + "x") == 1
    (tmp_path / "o\x1b[31m" / "stray\x1b[32m").touch()
    assert run_pvegen("build", "--no-lint", CLEAN, "-o", folder) == 1
    captured = capsys.readouterr()
    assert "\x1b" not in captured.out + captured.err
    assert "o\\x1b[31m/stray\\x1b[32m" in captured.err


@pytest.mark.not_quick
def test_explain_lists_the_keys_and_codes_that_mention_a_word(capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("explain", "corosync") == 2
    captured = capsys.readouterr()
    topics = [line.split()[0] for line in captured.out.splitlines() if line.startswith("  ")]
    assert {"link", "cluster.token_coefficient"} <= set(topics) and any(topic.startswith("PVE") for topic in topics)
    assert not has_command_message(captured.err, "call", "hint") and "time.servers" not in topics
    assert [run_pvegen("explain", topic) for topic in topics] == [0] * len(topics)


@pytest.mark.parametrize("word", ["(*", "xyzzy", "[]", " ", "\x1b[31m"])
def test_explain_lists_nothing_for_a_word_that_nothing_mentions(word: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_pvegen("explain", word) == 2
    captured = capsys.readouterr()
    assert captured.out == "" and "lists all codes" in captured.err and "\x1b" not in captured.err
