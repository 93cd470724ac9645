"""Which logins between nodes are tried and count as lost, and the requests to the workstation, with a mock ssh."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.run_support import MockSshWorkstation, set_result
from helpers.runtime_support import mock_output, run_runtime

from pvegen.remote import login_trial
from pvegen.remote.ssh import CommandResult, Ssh

pytestmark = pytest.mark.not_quick

DENIED = "root@node: Permission denied (publickey)."
RESET = "kex_exchange_identification: read: Connection reset by peer"
NO_ROUTE = "ssh: connect to host 10.0.0.2 port 22: No route to host"
CHANGE = "point ok - changed: zone"
WITH_PVE2 = "pve2,to,main pve2,from,main"


def try_logins(folder: Path, commands: str, errors: dict[str, str], online: str, offline: str = "") -> tuple[str, str]:
    """Runs commands on pve1, whose logins fail with these errors. Returns the output, and the logins that were tried."""
    cases = "".join(f"{pattern}) echo '{error}' ;; " for pattern, error in errors.items())
    mocks = f"""node=pve1 other_nodes='pve2=10.0.0.2 pve3=10.0.0.3 pve4=10.0.0.4' changes=0
        list_member_nodes() {{ if [ "$1" = online ]; then printf '%s\\n' pve1 {online}; else echo {offline}; fi; }}
        run_node_login() {{ echo "$1" >>{folder}/tried; case $1 in {cases}*) echo pvegen-login ;; esac; }}
        find_sshd_unit() {{ echo ssh; }}
        sleep() {{ :; }}; note() {{ :; }}; announce_progress() {{ :; }}
    """
    (folder / "tried").touch()
    return run_runtime(mocks + commands).strip(), " ".join((folder / "tried").read_text().split())


@pytest.mark.parametrize(
    ("errors", "online", "working", "tried"),
    [
        ({}, "pve2 pve3", WITH_PVE2, WITH_PVE2 + " " + WITH_PVE2),
        ({"pve2,from,*": DENIED}, "pve2", "pve2,to,main", WITH_PVE2 + " pve2,to,main"),
        ({"pve[23],*": DENIED}, "pve2 pve3 pve4", "pve1,to,main", "pve2,to,main pve3,to,main" + " pve1,to,main" * 2),
        ({"pve1,*": DENIED}, "", "", "pve1,to,main"),
    ],
    ids=["one-peer", "one-direction", "own-address", "none"],
)
def test_a_login_that_failed_before_a_step_is_not_tried_again(
    tmp_path: Path, errors: dict[str, str], online: str, working: str, tried: str
) -> None:
    commands = "find_working_logins; changes=1; find_working_logins; echo $working_logins"
    assert try_logins(tmp_path, commands, errors, online) == (working, tried)


def test_the_logins_after_one_step_also_count_before_the_next(tmp_path: Path) -> None:
    commands = f"find_lost_node_login '{WITH_PVE2}'; find_working_logins; echo $working_logins"
    assert try_logins(tmp_path, commands, {}, "pve2") == (WITH_PVE2, WITH_PVE2)


@pytest.mark.parametrize(
    ("errors", "online", "offline", "lost", "tried"),
    [
        ({"pve2,*": DENIED}, "pve2 pve3", "", "", "pve2,to,main pve3,to,main pve3,from,main"),
        ({"*,from,*": DENIED}, "pve2 pve3", "", f"pve2 to pve1: {DENIED}", f"{WITH_PVE2} pve3,from,main"),
        ({"pve2,*": DENIED}, "pve2", "", f"pve1 to pve2: {DENIED}", "pve2,to,main"),
        ({"pve2,*": NO_ROUTE}, "", "pve2", "", "pve2,to,main " * 4 + "pve1,to,main pve1,to,main"),
        ({"pve2,from,*": RESET}, "pve2", "", f"pve2 to pve1: {RESET}", "pve2,to,main" + " pve2,from,main" * 4),
        ({"pve[23],*": NO_ROUTE}, "", "pve3", f"pve1 to pve2: {NO_ROUTE}", "pve2,to,main " * 4 + "pve3,to,main " * 4),
    ],
    ids=["fault-of-the-peer", "both-peers", "only-peer-rejects", "only-peer-is-down", "own-sshd-resets", "cut-off"],
)
def test_a_login_is_lost_only_if_no_other_node_shows_that_it_works(
    tmp_path: Path, errors: dict[str, str], online: str, offline: str, lost: str, tried: str
) -> None:
    commands = f"find_lost_node_login '{WITH_PVE2}'; echo \"$lost_login\""
    expected = lost and f"logins|the SSH login from {lost}"
    assert try_logins(tmp_path, commands, errors, online, offline) == (expected, tried.strip())


@pytest.mark.parametrize(
    ("answers", "output"),
    [
        (None, "status 1, status 1"),
        ("1 ok\n2 failed no route\n", "pvegen-login-trial 1, status 0, pvegen-login-trial 2, status 0 no route"),
        ("", "pvegen-login-trial 1, waited, status 1, status 1"),
        ("11 ok\n1 fail", "pvegen-login-trial 1, waited, status 1, status 1"),
    ],
    ids=["older-workstation", "answering", "dead", "other-lines"],
)
def test_a_script_waits_only_for_a_workstation_that_answers(tmp_path: Path, answers: str | None, output: str) -> None:
    if answers is not None:
        (tmp_path / "7.answers").write_text(answers)
    commands = f"""first_output={tmp_path}/7.lines
        wait_for() {{ shift 2; "$@" || {{ echo waited; false; }}; }}; note() {{ :; }}
        for _ in 1 2; do try_workstation_login; echo status $? $workstation_error; done"""
    assert ", ".join(run_runtime(commands).splitlines()) == output


def test_access_files_are_not_put_back_for_a_failed_login(tmp_path: Path) -> None:
    (tmp_path / "sshd_config").write_text("AuthorizedKeysFile keys /etc/keys/%u\nRevokedKeys /etc/ssh/revoked\n")
    kept = ["/etc/group", "/etc/sudoers.d/bob", "/root/.ssh/authorized_keys2", "/home/a b/keys", "/etc/keys/bob"]
    kept += ["/etc/ssh/revoked"]
    changed = [*kept, "/etc/pam.d/sshd", "/root/.ssh/config", "/etc/ssh/sshd_config"]
    mocks = mock_output("list_changed_journal_files", "".join(f"{path}\n" for path in changed))
    assert run_runtime(f"{mocks}sshd_config={tmp_path}/sshd_config; list_changed_access_files").splitlines() == kept


@pytest.mark.parametrize(
    ("uid", "blocking", "removed"),
    [("1000", "b", "b"), ("1000", "a b", "a b"), ("1000", "", ""), ("1000", "b old", ""), ("", "b", "")],
    ids=["one", "both", "sudo-works", "edited-file", "root"],
)
def test_a_new_sudo_file_is_removed_only_if_that_helps(tmp_path: Path, uid: str, blocking: str, removed: str) -> None:
    saved = tmp_path / "journal/saved/etc/sudoers.d"
    saved.mkdir(parents=True)
    (saved / "old").touch()
    output = run_runtime(f"""state_dir={tmp_path} hidden=''
        list_login_traces() {{ echo SUDO_UID={uid}; }}
        with_preview() {{ (hidden=$1 && "$2"); }}
        can_run_sudo() {{ for name in {blocking}; do case $hidden in *"/$name|-"*) ;; *) return 1 ;; esac; done; }}
        list_files_blocking_sudo "$(printf '/etc/%s\\n' group sudoers.d/a sudoers.d/b sudoers.d/old)" || true""")
    assert output.split() == [f"/etc/sudoers.d/{name}" for name in removed.split()]


class ScriptedSsh(Ssh):
    """Fails with these errors, and then logs in."""

    def __init__(self, *errors: str) -> None:
        super().__init__("node")
        self.errors = list(errors)

    def run_in_new_login(self, program: str, timeout: float | None = None) -> CommandResult:
        return CommandResult(255, "", self.errors.pop(0)) if self.errors else CommandResult(0, "pvegen-login\n", "")


@pytest.mark.parametrize(
    ("errors", "result"),
    [
        ([NO_ROUTE, RESET], ""),
        ([RESET] * 4, RESET),
        ([DENIED], DENIED),
        (
            ["one\r\ntwo\x1b\r\nConnection closed by 10.0.0.2 port 22\r\n"],
            "two\\x1b; Connection closed by 10.0.0.2 port 22",
        ),
    ],
    ids=["restarting", "refusing", "rejected", "banner"],
)
def test_the_workstation_repeats_a_failed_connection_but_no_rejected_login(
    monkeypatch: pytest.MonkeyPatch, errors: list[str], result: str
) -> None:
    monkeypatch.setattr("time.sleep", lambda _: None)
    assert login_trial.prove_login(ScriptedSsh(*errors)) == result


def test_the_answer_arrives_without_a_login_and_a_failed_one_starts_no_other_node(tmp_path: Path) -> None:
    """The mock script goes on in spite of the answer, as a real one does if the answer is late."""
    workstation = MockSshWorkstation(tmp_path)
    node = workstation.get_node_folder("pve1")
    (node / "behave").write_text("""
        cat >"$box/input"
        touch "$box/shut"
        echo pvegen-login-trial 1
        until grep . "$box"/run/desk/*.answers >"$box/answer"; do sleep 0.1; done
    """)
    done = workstation.run("apply")
    assert (node / "input").read_text() == ""
    assert (node / "answer").read_text().startswith("1 failed ") and "Permission denied" in (
        node / "answer"
    ).read_text()
    assert done.returncode == 1 and "nothing was put back" in done.stdout and "pvegen-login-trial" not in done.stdout
    assert [name for name, calls in workstation.list_calls().items() if calls] == ["pve1"]


@pytest.mark.parametrize(
    ("lines", "is_tried"),
    [
        (f"guard login\n{CHANGE}", True),
        ("cut", True),
        (f"{CHANGE}\nguard login", False),
        ("point ok - zone", False),
    ],
    ids=["after-the-trial", "unknown", "before-the-trial", "no-change"],
)
def test_the_next_node_waits_for_a_new_login_after_any_change(tmp_path: Path, lines: str, is_tried: bool) -> None:
    workstation = MockSshWorkstation(tmp_path)
    set_result(workstation, "pve1", "apply", 0, lines)
    workstation.reject_login_trials()
    done = workstation.run("apply")
    assert (done.returncode, "A new login to pve1 failed" in done.stdout) == (int(is_tried), is_tried), done
    assert bool(workstation.list_calls()["pve2"]) != is_tried
