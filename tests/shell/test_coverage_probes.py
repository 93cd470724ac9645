"""The probes of `make coverage` show what has run, change no behaviour, and stay in their copy."""

from __future__ import annotations

import random
import subprocess
from pathlib import Path

import pytest
from code_coverage import checkout
from code_coverage.probes import find_commands, insert_probes
from helpers import workstation
from helpers.shell_runner import ShellRunner

# Lines of a function, each with the start of its commands that do not run.
LINES = {
    "true || return 1": ["return 1"],
    "true || { echo no; exit 2; }": ["echo no", "exit 2"],
    "if false; then refuse it; else echo yes; fi": ["refuse it"],
    'false; echo "$?"': [],
    "value=$(false) && stop now": ["stop now"],
    'echo \'a; b || c\' "d; e $(echo "f; g")" # h; it\'s i': [],
    "echo a \\\n        b c": [],
    "cat <<END\n    it's; no command\nEND": [],
    "case b in\n        a | c) fail here ;;\n        x=y) wrong=1 ;;\n        b) echo b ;;\n    esac": [
        "fail",
        "wrong",
    ],
    "for word in a b; do echo $((1 && 2)); done": [],
}


@pytest.mark.parametrize("seed", range(10))
def test_probes_keep_the_behaviour_and_show_the_missed_commands(tmp_path: Path, seed: int) -> None:
    lines = random.Random(seed).choices(list(LINES), k=12)
    source = "example() {\n" + "".join(f"    {line}\n" for line in lines) + "}\nexample\n"
    hit_files = {command: tmp_path / str(command.offset) for command in find_commands("example.sh", source)}
    shell = ShellRunner(tmp_path, "")

    assert shell.run(insert_probes(source, hit_files)) == shell.run(source)

    missed = [command.text for command, file in hit_files.items() if not file.exists()]
    expected = [start for line in lines for start in LINES[line]]
    for text, start in zip(missed, expected, strict=True):
        assert text.startswith(start)


@pytest.mark.parametrize(
    ("function", "line", "kind"),
    [
        ("any", 'stop {{ m("a; b") }}', "refusal"),
        ("any", "stop_guests now", "other"),
        ("any", "wrong=''", "other"),
        ("any", "return 1", "failing exit"),
        ("any", "return 0", "other"),
        ("list_blockers_out", "echo why", "refusal"),
    ],
)
def test_commands_are_classified(function: str, line: str, kind: str) -> None:
    [command] = find_commands("example.sh", f"{function}() {{\n    {line}\n}}\n")
    assert (command.function, command.line, command.kind) == (function, 2, kind)


@pytest.mark.not_quick
def test_marked_runtime_is_valid_shell_code() -> None:
    runtime = workstation.get_renderer().get_runtime("ifupdown2")
    for part in [*runtime.pieces, *runtime.chapters]:
        marked = insert_probes(part.text, dict.fromkeys(find_commands(part.name, part.text), Path("hit")))
        done = subprocess.run(["sh", "-n"], input=marked, capture_output=True, text=True, check=False)
        assert done.stderr == "", part.name


def test_only_the_copy_is_marked_and_the_next_run_resets_it(tmp_path: Path) -> None:
    project, copy = tmp_path / "project", tmp_path / "copy"
    subprocess.run(["git", "init", "--quiet", project], check=True)
    (project / "a.sh").write_text("exit 1\n")

    checkout.update_copy(project, copy)
    checkout.mark_commands(copy, find_commands("a.sh", "exit 1\n"), Path("hits"))
    assert (copy / "a.sh").read_text() == "4>>hits/0 4>&- exit 1\n"
    assert (project / "a.sh").read_text() == "exit 1\n"

    assert checkout.update_copy(project, copy) == ["a.sh"]
    assert (copy / "a.sh").read_text() == "exit 1\n"
