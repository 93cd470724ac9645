"""A script asks each question once, and asks again whenever the answer may have changed."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.runtime_support import mock_output, run_runtime

# Each query prints its arguments to the test's output. A unit's state is $state.
MOCKS = """
line_break='
'
exec 3>&1
installed() { echo "query $*" >&3; printf 'installed %s 1.2\\n' "$@"; }
query_units() { echo "query $*" >&3; for name in "$@"; do printf '%s ' "$name" "$name.service" loaded "$state" - enabled; done; }
need() { :; }
sleep() { state=active; }
unit_names='a b' state=inactive call=verify phase=want
"""


def list_queries(commands: str) -> list[str]:
    return run_runtime(MOCKS + commands).splitlines()


@pytest.mark.parametrize(
    ("records", "version"),
    [
        ("installed pve-manager 9.2.11", "9.2.11"),
        ("installed pve-manager 7.4-17", "7.4-17"),
        ("installed pve-manager 7.4.17", "7.4-17"),
        ("installed pve-manager 1:8.4.1", "8.4.1"),
        ("half-configured pve-manager 9.0.3", "9.0.3"),
        ("config-files pve-manager 8.4.1", ""),
        ("package pve-manager is not installed", ""),
        ("installed pve-manager-extra 8.4.1", ""),
    ],
)
def test_the_package_database_gives_the_version_that_pveversion_shows(records: str, version: str) -> None:
    commands = mock_output("installed", records) + 'read_pve_version; echo "$pve_version"'
    assert run_runtime(commands) == f"{version}\n"


def test_a_half_configured_package_is_not_installed() -> None:
    commands = mock_output("installed", "half-configured a 1\ninstalled b 1\n")
    assert run_runtime(commands + "read_package a || echo no; read_package b && echo yes") == "no\nyes\n"


@pytest.mark.parametrize(
    ("version", "is_older"), [("10.0", False), ("8.0.6", False), ("8.0-5", True), ("9:7.4", True), ("git", False)]
)
def test_package_versions_are_compared_by_number_without_the_epoch(version: str, is_older: bool) -> None:
    commands = mock_output("installed", f"installed a {version}") + "package_older a 8.0.6 && echo older"
    assert bool(run_runtime(commands)) == is_older


def test_each_package_is_queried_once() -> None:
    commands = "need_packages a pve-manager; read_pve_version; package_older a 2; need_packages a b; read_package b"
    assert list_queries(commands) == ["query a pve-manager", "query b"]


def test_packages_are_queried_each_time_while_apply_makes_changes() -> None:
    assert list_queries("call=apply; package_older a 2; package_older a 2") == ["query a"] * 2


def test_verify_queries_each_unit_once() -> None:
    commands = 'for name in a c b c b.service; do look_at_unit "$name"; done; echo "$unit_id"'
    assert list_queries(commands) == ["query a a b", "query c", "b.service"]


def test_apply_queries_each_unit_once_for_its_requirements() -> None:
    assert list_queries("call=apply phase=need; look_at_unit a; look_at_unit b") == ["query a a b"]


def test_apply_queries_unchanged_units_together_and_uses_each_answer_once() -> None:
    commands = "call=apply state=active; same() { :; }; want_units required run a b c; look_at_unit c"
    assert list_queries(commands) == ["query a b c", "query c"]


@pytest.mark.parametrize("event", ["forget_answers", "look_at_unit a"])
def test_a_change_or_another_query_discards_the_prefetched_units(event: str) -> None:
    commands = (
        f'call=apply; prefetch_units a b; look_at_unit a; state=active; {event}; look_at_unit b; echo "$unit_active"'
    )
    assert list_queries(commands)[-2:] == ["query b", "active"]


@pytest.mark.parametrize(
    ("event", "cluster"),
    [(":", "old"), ("forget_answers", "new"), ("call=apply", "new"), ("call=apply; tr() { false; }", "new")],
    ids=["verify", "after a wait", "apply", "failing program"],
)
def test_only_a_read_only_run_reuses_corosync_conf(tmp_path: Path, event: str, cluster: str) -> None:
    commands = f"""
        echo 'cluster_name: old' >{tmp_path}/corosync.conf
        look_member
        echo 'cluster_name: new' >{tmp_path}/corosync.conf
        {event}
        is_member && echo "$member_cluster"
    """
    assert run_runtime(MOCKS + commands, paths={"/etc/pve": tmp_path, "/etc/corosync": tmp_path}) == f"{cluster}\n"


def test_a_wait_asks_again_with_each_try() -> None:
    commands = 'is_active() { look_at_unit a; [ "$unit_active" = active ]; }; is_active; within 5 is_active; echo "$?"'
    assert list_queries(commands) == ["query a a b", "query a a b", "0"]


@pytest.mark.parametrize("event", ["run it true", "differs it change '' true", "step next title"])
def test_apply_forgets_its_answers_after_a_change_and_before_a_step(event: str) -> None:
    silenced = ["log_command", "require_planned", "changed", "detail", "subtest", "need_pve_answers", "comes_to"]
    commands = "".join(f"{name}() {{ :; }}\n" for name in silenced) + "mktemp() { false; }\n"
    commands += f"call=apply; remember_answer it; has_answer it && echo before; {event}; has_answer it && echo after"
    assert list_queries(commands) == ["before"]
