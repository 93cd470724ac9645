"""all_nodes.sh applies another node detached, and gets its result after a lost login."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.all_nodes_console import Console
from helpers.shell_runner import ShellResult

pytestmark = pytest.mark.not_quick

DEAD = "ssh: connect to host 192.0.2.1 port 22: No route to host"
REJECTED = "root@192.0.2.1: Permission denied (publickey,password)."
OTHER_KEY = "Host key verification failed."
REVERTED = "echo '    # ... the new network is tested'; echo 'Bail out! no carrier'; status=1"
# Each login takes the next line of /srv/logins: "ok", "lost" once its command has run, or the error of ssh.
NODES = """
parse_arguments apply
here=pve1 results=/run/pvegen run_folder=/run/pvegen/run own_login='' signed_time='' selected_nodes=pve2
reached_nodes=pve2 medium_folder=''
mkdir "$run_folder" && cp "$folder/pve2.sh" "$run_folder"
finish() { echo "$@" "reached:$reached_nodes"; exit; }
log_in() {
    login=$(head -n 1 /srv/logins)
    sed -i '$!{1d;}' /srv/logins
    echo "login $login" >>/srv/events
    shift
    case $login in
        ok) NODE=pve2 "$@" ;;
        lost) NODE=pve2 "$@" | head -n 1; return 255 ;;
        reboot) rm -r "$run_folder" ;;
        *) echo "$login" >&2; return 255 ;;
    esac
}
run_outside_ssh() { log_in "$1" sh -c "$2"; }
reopen_shared_login() { echo prompt >>/srv/events; log_in "$1" true; }
"""
FOLLOW = 'follow_apply pve2; echo "status $(cat "$results/pve2.status")"; cat "$results/pve2.output"'
OUTSIDE = "outside_nodes=pve2"


@pytest.fixture
def console(tmp_path: Path) -> Console:
    console = Console(tmp_path)
    console.write("/srv/pve2.apply", REVERTED)
    return console


def follow(console: Console, *logins: str, setup: str = "", commands: str = FOLLOW) -> ShellResult:
    """The last login repeats."""
    console.write("/srv/logins", "".join(f"{login}\n" for login in logins))
    return console.run_functions(f"{NODES}{setup}\n{commands}")


@pytest.mark.parametrize(
    "logins",
    [
        ["ok"],
        ["lost", DEAD, DEAD, "ok"],
        ["lost", OTHER_KEY, "ok"],
        ["lost", "ok", DEAD, "ok", "lost", "ok"],
        [DEAD, "ok"],
    ],
)
def test_the_script_runs_once_and_its_whole_result_arrives(console: Console, logins: list[str]) -> None:
    progress, _, result = follow(console, *logins).stdout.partition("status ")
    assert result == "1\n    # ... the new network is tested\nBail out! no carrier\n"
    assert progress.count("the new network is tested") == 1
    assert console.list_events("apply") == ["pve2 apply"] and console.list_events("prompt") == []


def test_a_further_apply_does_not_get_the_result_of_the_first(console: Console) -> None:
    assert "status 0" in follow(console, "ok", commands=f"follow_apply pve2; rm /srv/pve2.apply; {FOLLOW}").stdout
    assert len(console.list_events("apply")) == 2


@pytest.mark.parametrize("here", ["pve1", "pve2"])
def test_only_the_own_node_keeps_its_terminal(console: Console, here: str) -> None:
    assert "status 1" in follow(console, "ok", setup=f"export NODE=pve2; here={here}").stdout
    assert bool(console.list_calls("setsid")) == (here != "pve2")


@pytest.mark.parametrize("prompts", [["ok"], ["Connection closed by 192.0.2.1 port 22", "ok"]])
def test_a_new_node_asks_for_the_password_once_it_answers(console: Console, prompts: list[str]) -> None:
    assert "status 1" in follow(console, "lost", DEAD, REJECTED, *prompts, setup=OUTSIDE).stdout
    assert len(console.list_events("prompt")) == len(prompts)


@pytest.mark.parametrize(
    ("error", "setup", "attempts"),
    [
        (DEAD, "", 8),  # each sleep of the mock takes 100 seconds
        (OTHER_KEY, OUTSIDE, 8),
        (REJECTED, "", 1),
        (REJECTED, f"{OUTSIDE}; has_terminal() {{ false; }}", 1),
    ],
)
def test_a_node_that_stays_away_keeps_its_files(console: Console, error: str, setup: str, attempts: int) -> None:
    output = follow(console, "lost", error, setup=setup).stdout
    assert "1 Stopped at pve2" in output and error in output and output.endswith("reached:\n")
    assert len(console.list_events(error)) == attempts and console.list_events("prompt") == []


def test_a_restarted_node_is_not_applied_again(console: Console) -> None:
    assert "status 137" in follow(console, "lost", "reboot", "ok").stdout
    assert console.list_events("apply") == ["pve2 apply"]


def test_a_shared_login_is_restored_before_the_node_is_changed(console: Console) -> None:
    setup = f"{OUTSIDE}; install_script() {{ echo install >>/srv/events; exit; }}"
    follow(console, REJECTED, "ok", setup=setup, commands="apply_node pve2")
    assert console.list_events() == [f"login {REJECTED}", "prompt", "login ok", "install"]
