"""The shortcuts for many entries give the same results as the programs and the single questions that they replace."""

from __future__ import annotations

import random
import shlex
from pathlib import Path

import pytest
from helpers.runtime_support import mock_output, read_chapters, run_runtime

SETUP = "line_break='\n' call=check phase=want step=files change_marks='' planned_changes='' is_planning=yes\n"
ASK = 'ask() { echo "asked $1"; [ "$1" != no ]; }\n'
PIECES = ["\n", "\n", "\n", "\t", " ", "a", "port", "=", ": ", "\\", "$x", "*", "'", "-u", "b:c", "Key", "://", "@", "\r", "\0", "é"]  # fmt: skip


def run(commands: str) -> str:
    return run_runtime(SETUP + commands)


@pytest.mark.parametrize(
    ("state", "count"),
    [
        ("call=check phase=want", 1),
        ("call=verify phase=want", 1),
        ("call=apply phase=need", 1),
        ("call=apply phase=want", 2),
        ("call=rollback phase=want", 2),
        ("call=network-try phase=''", 2),
    ],
)
def test_a_question_is_asked_once_unless_changes_are_being_made(state: str, count: int) -> None:
    assert run(f"{ASK}{state}; ask_once ask a; ask_once ask a") == "asked a\n" * count


def test_a_failure_another_argument_and_a_forgotten_answer_are_asked_again() -> None:
    commands = "ask_once ask no || ask_once ask no || ask_once ask ab; ask_once ask a; forget_answers; ask_once ask a"
    assert run(ASK + commands).split()[1::2] == ["no", "no", "ab", "a", "a"]


def test_apply_sees_an_account_that_was_missing_when_the_requirements_were_tested() -> None:
    commands = (
        'list_regular_accounts() { echo "$name 1000 /home /bin/sh"; }\n'
        "call=apply phase=need name=olga; is_regular_account anna || echo missing\n"
        "phase=want name=anna; is_regular_account anna && echo found; is_regular_account ann || echo other"
    )
    assert run(commands).split() == ["missing", "found", "other"]


def test_only_a_complete_name_in_the_member_list_is_a_member() -> None:
    commands = 'for name in ann anna bob olga ga ops x 50; do is_in_group "$name" ops && echo "$name"; done'
    assert run(mock_output("getent", "ops:x:50:anna,bob,olga\n") + commands).split() == ["anna", "bob", "olga"]


def test_a_safe_directory_does_not_vouch_for_a_file_in_it(tmp_path: Path) -> None:
    for name in ("plain", "immutable"):
        (tmp_path / name).touch()
    (tmp_path / "link").symlink_to("plain")
    commands = f"""
        cd {tmp_path}; phase=need overwrite=''
        others_write() {{ :; }}
        lsattr() {{ case $2 in */immutable) echo "--i-- $2" ;; esac; }}
        read_mount_table() {{ mount_table="tmpfs $PWD/mounted tmpfs"; }}
        need_failed() {{ echo "${{2%%|*}}"; }}
        for name in plain new immutable link mounted; do need_safe "$PWD/$name"; done"""
    assert run(commands).split() == ["file.protected", "file.not_plain", "file.mounted"]


@pytest.mark.not_quick
def test_a_batch_of_changes_equals_the_single_changes() -> None:
    changes = [
        "a how '' run a tool --password one",
        "b how '+line' run b tool",
        "c how '-token=two\n+token=three\nchange x y z\npending' run c tool --password one",
    ]
    batch = run("".join(f"record_change {change}\n" for change in changes) + 'filter_recorded_changes; printf %s "$planned_changes"')  # fmt: skip
    assert batch == run("".join(f"echo; (format_change {change})\n" for change in changes))
    assert [change.count("before value ") for change in batch.split("\n\n")] == [1, 0, 3]
    assert not {"one", "token=two"} & set(batch.replace("-", " ").split())


@pytest.mark.parametrize("record", ["record_change", "conditionally record_change"])
def test_no_plan_is_saved_if_the_filter_fails(record: str, tmp_path: Path) -> None:
    commands = f"""
        plan_to={tmp_path}/plan
        refuse() {{ echo refused; exit; }}
        clean_plan_text() {{ cat >/dev/null; false; }}
        {record} a how '' run a tool
        save_plan"""
    assert run(commands) == "refused\n" and not list(tmp_path.iterdir())


@pytest.mark.not_quick
def test_short_texts_give_the_same_output_as_the_programs(tmp_path: Path) -> None:
    chance = random.Random(1)
    texts = ["", "\n", "a", "a\n", "a\n\n", "pin: 1\n", "-u\ta:b\n", "x" * 1000 + "\n", "\n" * 500]
    texts += ["".join(chance.choices(PIECES, k=chance.randint(1, 5))) + "\n" for _ in range(10)]
    commands = read_chapters("host-files") + f"state_dir={tmp_path}\n"
    for number, text in enumerate(texts):
        (tmp_path / str(number)).write_text(text)
        commands += f"""
            content() {{ cat {tmp_path}/{number}; }}
            read_short_content content
            print_creation_diff >/dev/null && echo >>{tmp_path}/shortcuts
            print_content_diff {tmp_path}/new content 0
            print_content_diff {tmp_path}/new content 0 plan
            out "$(margin '> ' {shlex.quote(text.replace(chr(0), ""))})" lines\n"""
    setup = "tap='' log='' text='' quiet=''\n"
    assert run(setup + commands) == run(setup + "is_short_plain_text() { false; }\n" + commands)
    assert 5 < len((tmp_path / "shortcuts").read_text()) < len(texts)
