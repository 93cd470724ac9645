"""The record of what a run will provide: steps add to it, and later steps are judged by it."""

from __future__ import annotations

import pytest
from helpers.runtime_support import mock_output, read_chapters, run_runtime

SETUP = """
line_break='
'
call=check phase=need step=any absent_steps='' state_dir=/nonexistent
answer() { if "$@"; then echo yes; else echo no; fi; }
"""


def run(commands: str, *chapters: str) -> list[str]:
    return run_runtime(read_chapters(*chapters) + SETUP + commands).split()


def test_only_the_same_kind_and_the_complete_name_match() -> None:
    questions = ["package vim", "package", "package vi", "package ''", "package '*'", "removal vim", "removal"]
    commands = "provide package vim\n" + "".join(f"answer will_provide {question}\n" for question in questions)
    assert run(commands) == ["yes"] * 2 + ["no"] * 5


@pytest.mark.parametrize(
    ("state", "answer"),
    [
        ("call=check phase=need", "yes"),
        ("call=check phase=want", "yes"),
        ("call=apply phase=need", "yes"),
        ("call=apply phase=want", "no"),
        ("call=verify phase=need", "no"),
    ],
)
def test_the_record_stays_empty_where_the_node_has_the_answer(state: str, answer: str) -> None:
    assert run(f"{state}; provide account anna; answer will_provide account anna") == [answer]


def test_each_pass_sees_only_its_own_earlier_steps() -> None:
    commands = """
        each_step() { answer will_provide package; provide package vim; answer will_provide package; }
        run_steps; phase=want; run_steps"""
    assert run(commands) == ["no", "yes", "no", "yes"]


def test_the_last_content_counts_and_a_unit_file_provides_its_unit() -> None:
    commands = """
        provide_content /etc/systemd/system/a.service old; provide_content /etc/systemd/system/a.service new
        provide_content /etc/b.service other
        for unit in a a.service b; do answer will_provide unit "$unit"; done
        read_planned_file /etc/systemd/system/a.service"""
    assert run(commands) == ["yes", "yes", "no", "new"]


def test_the_simulated_package_changes_are_provided() -> None:
    commands = """
        missing_packages=' a' package_changes='install b - 1\nremove c 1 -\nupgrade d 1 2'
        provide_package_changes
        for name in a b c d; do answer will_provide package "$name"; done; answer will_provide removal c"""
    assert run(commands, "install") == ["yes", "yes", "no", "no", "yes"]


def test_only_a_new_account_may_own_a_file_before_it_exists() -> None:
    commands = mock_output("list_regular_accounts", "olga 1000 /home/olga /bin/sh\n") + (
        "read_account_defaults() { default_home=/home; }; need_account() { :; }; getent() { false; }\n"
        "want_account anna '' '' ''; want_account olga '' '' ''\n"
        'for name in anna olga bob; do answer is_known_owner group "$name"; done'
    )
    assert run(commands, "accounts", "host-files") == ["yes", "no", "no"]


def test_a_unit_is_expected_from_its_described_file_or_from_any_package() -> None:
    questions = "answer is_unit_expected /etc/systemd/system/a.service; answer is_unit_expected ''\n"
    described = "has_checksum() { :; }; has_attributes() { :; }; want_host_file /etc/systemd/system/a.service true\n"
    commands = questions + described + questions + "provide package vim\n" + questions
    assert run(commands, "units", "host-files") == ["no", "no", "yes", "no", "yes", "yes"]


@pytest.mark.parametrize(
    ("earlier", "faults"),
    [("", ["files.no_key"]), ("want_account_key anna SHA256:a line", []), ("want_cluster_key SHA256:a line", [])],
)
def test_password_logins_may_end_if_an_earlier_step_adds_a_key(earlier: str, faults: list[str]) -> None:
    commands = f"""
        has_administrator_key() {{ false; }}
        list_new_blockers() {{ [ "$1" = pubkey ] || echo passwordauthentication no; }}
        need_failed() {{ echo "${{2%%|*}}"; }}
        {earlier}
        need_root_logins_kept"""
    assert run(commands, "accounts", "root-keys", "sshd-files") == faults
