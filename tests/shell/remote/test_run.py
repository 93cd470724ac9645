"""Tests `pvegen run` with a mock ssh. Nodes are directories, and each test defines what their scripts do."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from datetime import datetime
from pathlib import Path

import pytest
from helpers.messages import has_command_message
from helpers.run_support import NODES, MockSshWorkstation, run_on_terminal
from sandbox.patience import LONGEST

from pvegen.messages.errors import UserError
from pvegen.remote import login, nodes, session
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import Ssh
from pvegen.shell import lint

pytestmark = pytest.mark.not_quick


@pytest.fixture
def admin_host(tmp_path: Path) -> MockSshWorkstation:
    return MockSshWorkstation(tmp_path)


def test_apply_runs_on_one_node_after_another_and_prints_the_summary(admin_host: MockSshWorkstation) -> None:
    done = admin_host.run("apply")
    assert (done.returncode, done.stderr) == (0, ""), done
    assert admin_host.list_calls() == {name: ["apply --quiet"] for name in NODES}
    own = [line for line in done.stdout.splitlines() if re.match(r"pve\d  (TAP|ok|root's SSH key)", line)]
    assert own == [
        "pve1  TAP version 14",
        "pve1  ok 1 - all",
        "pve1  root's SSH key of pve2 is authorized for the duration of the join",
        "pve2  TAP version 14",
        "pve2  ok 1 - all",
        "pve1  root's SSH key of pve2 was removed again; members use the keys that Proxmox VE manages",
        "pve1  root's SSH key of pve3 is authorized for the duration of the join",
        "pve3  TAP version 14",
        "pve3  ok 1 - all",
        "pve1  root's SSH key of pve3 was removed again; members use the keys that Proxmox VE manages",
    ]
    assert "run           apply" in done.stdout and "Welcome" not in done.stdout
    assert admin_host.run("verify", "--jobs", "3").stdout.splitlines()[-1].startswith("Cluster complete")
    assert sorted(path.name for path in (admin_host.folder / "receipts" / "mypve").iterdir()) == [
        f"{n}.receipt" for n in NODES
    ]


def test_a_joining_nodes_key_is_authorized_only_while_its_script_runs(admin_host: MockSshWorkstation) -> None:
    member, joining = (
        admin_host.get_node_folder("pve1") / "root/.ssh/authorized_keys",
        admin_host.get_node_folder("pve2"),
    )
    (joining / "behave").write_text(f'cp "{member}" "$box/seen"\n')
    assert admin_host.run("apply", "--node", "pve2").returncode == 0
    first, ours = (joining / "seen").read_text().splitlines()
    assert first == "ssh-rsa DESK me@desk"
    # PVE's ssh_merge_keys treats a line with a one-word comment as the node's own key, and omits it.
    assert re.fullmatch(r'expiry-time="\d{12}" ssh-rsa KEY2 pvegen [0-9a-f]{8} on \S+: pve2 joins', ours), ours
    assert not re.search(r"(^|\s)ssh-(rsa|dsa)\s+(\S+)\s+\S+$", ours)
    assert member.read_text() == "ssh-rsa DESK me@desk\n"
    assert (joining / "root/.ssh/known_hosts").read_text() == "10.0.0.1 ssh-rsa HOST1\n"
    assert list((admin_host.get_node_folder("pve1") / "etc/pve/priv").iterdir()) == []


@pytest.mark.parametrize("present_time", ["SAME-1", "SUMMER-2", "WINTER0"])
def test_the_temporary_key_lasts_if_the_clocks_are_ahead_of_standard_time_or_behind_it(
    admin_host: MockSshWorkstation, monkeypatch: pytest.MonkeyPatch, present_time: str
) -> None:
    today = time.gmtime().tm_yday
    monkeypatch.setenv("TZ", f"STANDARD-1{present_time},{(today - 20) % 365},{(today + 20) % 365}")
    member, joining = admin_host.get_node_folder("pve1"), admin_host.get_node_folder("pve2")
    (joining / "behave").write_text(f'cp "{member}/root/.ssh/authorized_keys" "$box/seen"\n')
    started = time.time()
    assert admin_host.run("apply", "--node", "pve2").returncode == 0
    expiry = (joining / "seen").read_text().split('"')[1]
    read_by_sshd = datetime.strptime(f"{expiry}+0100", "%Y%m%d%H%M%z").timestamp()
    assert started + 600 < read_by_sshd < time.time() + 2 * 3600, "600 s is limits.join"


def test_a_new_members_key_stays_authorized_if_pve_has_not_added_it(admin_host: MockSshWorkstation) -> None:
    """Before Proxmox VE 5.2, ssh-copy-id added the key, and it skips a key that is already authorized."""
    path = admin_host.get_node_folder("pve1") / "root/.ssh/authorized_keys"
    members = '{ "nodelist": { "pve1": { "id": 1, "online": 1}, "pve2": { "id": 2, "online": 1, "ip": "10.0.0.2"} } }'
    (admin_host.get_node_folder("pve2") / "behave").write_text(
        f"echo '{members}' >\"{admin_host.get_node_folder('pve1')}/etc/pve/.members\"\n"
    )
    assert admin_host.run("apply", "--node", "pve2").returncode == 0
    assert path.read_text() == "ssh-rsa DESK me@desk\nssh-rsa KEY2 root@pve2\n"
    assert admin_host.run("apply", "--node", "pve2").returncode == 0
    assert path.read_text() == "ssh-rsa DESK me@desk\nssh-rsa KEY2 root@pve2\n"


@pytest.mark.core
@pytest.mark.slow
def test_apply_works_with_any_login_shell_of_root(admin_host: MockSshWorkstation, shell: tuple[str, ...]) -> None:
    admin_host.set_login_shell(shlex.join(shell))
    (admin_host.get_node_folder("pve1") / "cut").touch()
    (admin_host.get_node_folder("pve1") / "behave").write_text("sleep 1\n")
    (admin_host.get_node_folder("pve2") / "behave").write_text(
        f'grep -c joins "{admin_host.get_node_folder("pve1")}/root/.ssh/authorized_keys"\n'
    )
    done = admin_host.run("apply")
    assert (done.returncode, done.stderr) == (0, ""), done
    assert "\npve2  1\n" in done.stdout and "reconnecting" in done.stdout
    assert (admin_host.get_node_folder("pve1") / "root/.ssh/authorized_keys").read_text() == "ssh-rsa DESK me@desk\n"


def test_stale_files_of_an_aborted_run_are_removed_from_the_node(admin_host: MockSshWorkstation) -> None:
    place = admin_host.get_node_folder("pve1") / "run" / "desk"
    place.mkdir()
    for name, hours in (("0123abcd.lines", 30), ("4567abcd.lines", 2), ("89ababcd.lines", 2), ("89ababcd.status", 1)):
        (place / name).touch()
        os.utime(place / name, times=(time.time() - 3600 * hours,) * 2)
    assert admin_host.run("verify", "--node", "pve1").returncode == 0
    assert [path.name for path in place.iterdir()] == ["4567abcd.lines"]


def test_a_full_disk_leaves_no_partial_script_on_the_node(admin_host: MockSshWorkstation) -> None:
    admin_host.install_program("full", '#!/bin/sh\nulimit -f 0\nexec sh "$@"\n')
    admin_host.set_login_shell("full")
    done = admin_host.run("apply", "--node", "pve1")
    assert done.returncode == 1 and "pve1  cannot copy /root/pve1.sh to the node" in done.stdout, done
    assert list((admin_host.get_node_folder("pve1") / "root").iterdir()) == [
        admin_host.get_node_folder("pve1") / "root" / ".ssh"
    ]


@pytest.mark.not_quick
def test_a_failed_login_after_a_killed_run_mentions_the_script_that_may_still_run(
    admin_host: MockSshWorkstation,
) -> None:
    (admin_host.get_node_folder("pve2") / "behave").write_text(
        'echo begun\nuntil [ -e "$box/go" ]; do sleep 0.1; done\n'
    )
    process = admin_host.start_run("apply", "--node", "pve2")
    assert process.stdout is not None
    while "begun" not in process.stdout.readline():
        pass
    process.kill()
    process.communicate()
    (admin_host.get_node_folder("pve2") / "shut").touch()
    assert "may still be running there, and a node accepts no logins while it joins" in admin_host.run("apply").stderr
    (admin_host.get_node_folder("pve2") / "shut").unlink()
    (admin_host.get_node_folder("pve2") / "go").touch()
    assert admin_host.run("apply", "--node", "pve2").returncode == 0
    (admin_host.get_node_folder("pve2") / "shut").touch()
    assert "ssh-copy-id" in admin_host.run("apply").stderr


def test_no_key_is_authorized_for_an_existing_member(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve2") / "etc/pve/corosync.conf").touch()
    assert not has_command_message(admin_host.run("apply", "--node", "pve2").stdout, "run", "open")


def test_a_verbose_dry_run_prints_the_commands_that_a_real_run_executes(admin_host: MockSshWorkstation) -> None:
    dry_run = admin_host.run("apply", "--dry-run", "--verbose")
    assert dry_run.returncode == 0 and not (admin_host.folder / "log").exists()
    words = shlex.split(dry_run.stdout, comments=True)
    texts = [word for word in words if "\n" in word]
    admin_host.run("apply", "--verbose")

    def strip_id(text: str) -> str:
        # Without logins, a dry run cannot rule out that a node is a member.
        return re.sub(r"^(id|no_members|now)=.*", r"\1=", text, flags=re.MULTILINE)

    ran = strip_id((admin_host.folder / "log").read_text())
    assert len(texts) > 15 and [text for text in texts if strip_id(text) not in ran] == []
    assert len(texts) == words.count("ssh") and "StrictHostKeyChecking" not in dry_run.stdout


@pytest.mark.not_quick
def test_only_on_a_terminal_scripts_get_the_text_option(admin_host: MockSshWorkstation) -> None:
    admin_host.run("check", "--node", "pve1")
    command = [sys.executable, "-m", "pvegen", "run", "check", "--node", "pve1"]
    run_on_terminal(command, admin_host.folder, admin_host.env, "")
    assert admin_host.list_calls()["pve1"] == ["check --quiet", "check --text --quiet"]


def test_a_manifest_may_have_a_bom_and_crlf_but_no_invalid_value(admin_host: MockSshWorkstation) -> None:
    manifest = admin_host.folder / "dist" / "mypve" / "manifest.toml"
    text = manifest.read_text("utf-8")
    manifest.write_bytes(text.replace("\n", "\r\n").encode("utf-8-sig"))
    assert admin_host.run("check", "--dry-run").returncode == 0
    manifest.write_text(text.replace("join = 600", 'join = "long"'), "utf-8")
    done = admin_host.run("check", "--dry-run")
    assert done.returncode == 1 and "has no valid manifest.toml" in done.stderr


def test_apply_skips_the_remaining_nodes_after_a_failure(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve2") / "behave").write_text("echo 'not ok 1 - disk'\nstatus=1\n")
    done = admin_host.run("apply")
    assert done.returncode == 1 and admin_host.list_calls()["pve3"] == []
    assert "pve2  not ok 1 - disk\n" in done.stdout
    assert "pve2: apply failed with exit status 1; skipped: pve3." in done.stdout


@pytest.mark.core
@pytest.mark.slow
def test_check_and_verify_continue_after_a_failed_node(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve1") / "behave").write_text("status=1\n")
    assert admin_host.run("verify").returncode == 1
    (admin_host.get_node_folder("pve1") / "behave").write_text("status=2\n")
    done = admin_host.run("check")
    assert done.returncode == 4 and "Changes are pending on: pve1." in done.stdout
    assert all(len(calls) == 2 for calls in admin_host.list_calls().values())


@pytest.mark.core
@pytest.mark.slow
def test_a_lost_connection_loses_no_output_line(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve1") / "cut").touch()
    (admin_host.get_node_folder("pve1") / "behave").write_text("seq 1000\nsleep 1\nseq 1001 2000\n")
    done = admin_host.run("verify", "--node", "pve1")
    lines = [line.removeprefix("pve1  ") for line in done.stdout.splitlines()]
    assert done.returncode == 0 and "(connection lost; the script keeps running on the node; reconnecting)" in lines
    assert [line for line in lines if line.isdecimal()] == [str(number) for number in range(1, 2001)]


def test_apply_starts_on_no_node_if_one_is_unreachable(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve2") / "shut").touch()
    admin_host.get_node_folder("pve3").rename(admin_host.folder / "mgmt3")
    done = admin_host.run("apply")
    assert done.returncode == 1 and done.stdout == ""
    assert done.stderr.splitlines()[:2] == [
        "pvegen: pve2: ssh root@10.0.0.2 cannot log in: root@10.0.0.2: Permission denied (publickey,password).",
        "pve3: ssh root@10.0.0.3 cannot log in: ssh: connect to host 10.0.0.3 port 22: Connection refused",
    ]
    assert (
        "\nIf ssh reaches a node under another name" in done.stderr and "\n  ssh-copy-id root@10.0.0.2\n" in done.stderr
    )
    assert admin_host.list_calls()["pve1"] == []
    (admin_host.get_node_folder("pve2") / "shut").unlink()
    assert admin_host.run("check", "--host", "pve3=mgmt3").returncode == 0


def test_a_failed_login_advises_ssh_keygen_if_the_user_has_no_key(
    admin_host: MockSshWorkstation, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HOME", str(admin_host.folder))
    monkeypatch.delenv("SSH_AUTH_SOCK", raising=False)
    (admin_host.get_node_folder("pve2") / "shut").touch()
    assert "\n  ssh-keygen -t ed25519\n  ssh-copy-id root@10.0.0.2\n" in admin_host.run("apply").stderr
    (admin_host.folder / ".ssh").mkdir()
    (admin_host.folder / ".ssh" / "id_rsa.pub").touch()
    assert "ssh-keygen" not in admin_host.run("apply").stderr


def test_a_login_banner_without_a_final_line_break_is_ignored(admin_host: MockSshWorkstation) -> None:
    for node in NODES:
        (admin_host.get_node_folder(node) / "greets").touch()
    done = admin_host.run("apply")
    assert (done.returncode, done.stderr) == (0, ""), done
    assert "Welcome" not in done.stdout + (admin_host.get_node_folder("pve2") / "root/.ssh/known_hosts").read_text()


def test_a_lost_connection_to_the_member_is_reestablished_during_a_join(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve1") / "breaks").touch()
    keys = admin_host.get_node_folder("pve1") / "root/.ssh/authorized_keys"
    # The node joins after the connection was lost and its key was authorized again.
    wait = (
        f'while [ -e "{admin_host.get_node_folder("pve1")}/breaks" ] || ! grep -q joins "{keys}"; do sleep 0.1; done\n'
    )
    (admin_host.get_node_folder("pve2") / "behave").write_text(wait)
    done = admin_host.run("apply", "--node", "pve2")
    assert done.returncode == 0 and "reconnecting so that pve2 can finish joining" in done.stdout, done
    assert "root's SSH key of pve2 was removed again" in done.stdout and "joins" not in keys.read_text()


def test_a_changed_host_key_is_reported_with_the_commands_to_verify_it(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve2") / "changed").touch()
    done = admin_host.run("apply")
    assert done.returncode == 1 and "pve2: the SSH host key has changed." in done.stderr
    assert "\n  SHA256:abc+/d\n" in done.stderr and "ssh-keygen -l -f /etc/*ssh/ssh_host_rsa_key.pub\n" in done.stderr
    assert "ssh-keygen -R 10.0.0.2" in done.stderr and "ssh-copy-id" not in done.stderr and "--host" not in done.stderr


def test_an_unknown_host_key_gets_no_advice_on_the_users_key(admin_host: MockSshWorkstation) -> None:
    admin_host.install_program("ssh", "#!/bin/sh\nprintf 'Host key verification failed.\\r\\n' >&2\nexit 255\n")
    assert admin_host.run("check", "--node", "pve2").stderr.splitlines() == [
        "pvegen: pve2: the SSH host key is not known yet. Log in once to confirm it: ssh root@10.0.0.2",
        "Nothing was changed.",
    ]


def test_a_login_timeout_names_the_node(
    admin_host: MockSshWorkstation, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(login, "LOGIN_TIMEOUT", 0.5)
    monkeypatch.setattr(login, "LOGIN_NOTICE_DELAY", 0.1)
    monkeypatch.setenv("PATH", f"{admin_host.folder}/bin:{os.environ['PATH']}")
    (admin_host.get_node_folder("pve2") / "hangs").touch()
    cluster = nodes.load_cluster(admin_host.folder / "dist" / "mypve", [], Ssh)
    with pytest.raises(
        UserError, match=r"pve2: ssh root@10\.0\.0\.2 logs in, but the shell did not respond .* \.bashrc"
    ):
        session.Session(cluster, cluster.nodes, "apply", [], lambda: "").run(1)
    assert "pve2  no answer yet from ssh root@10.0.0.2" in capsys.readouterr().out


@pytest.mark.not_quick
def test_ctrl_c_aborts_a_hanging_login(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve2") / "hangs").touch()
    process = admin_host.start_run("check")
    end = time.monotonic() + 60 * LONGEST
    while not (admin_host.folder / "log").exists() or "10.0.0.2" not in (admin_host.folder / "log").read_text():
        assert time.monotonic() < end
        time.sleep(0.05)
    process.send_signal(signal.SIGINT)
    process.communicate(timeout=60 * LONGEST)
    assert process.returncode == 130 and admin_host.list_calls() == {name: [] for name in NODES}


def test_a_login_that_starts_after_disconnect_is_aborted(
    admin_host: MockSshWorkstation, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", f"{admin_host.folder}/bin:{os.environ['PATH']}")
    (admin_host.get_node_folder("pve2") / "hangs").touch()
    connection = Ssh("root@10.0.0.2")
    connection.disconnect()
    assert connection.run("true", timeout=60 * LONGEST).status < 0


@pytest.mark.core
@pytest.mark.slow
def test_verify_runs_on_the_reachable_nodes_and_ignores_old_receipts(admin_host: MockSshWorkstation) -> None:
    assert "Cluster complete" in (admin_host.run("apply"), admin_host.run("verify"))[1].stdout
    (admin_host.get_node_folder("pve2") / "shut").touch()
    done = admin_host.run("verify")
    assert done.returncode == 1 and [len(calls) for calls in admin_host.list_calls().values()] == [3, 2, 3]
    assert "pve2  ssh root@10.0.0.2 cannot log in" in done.stdout
    # The receipt from the previous run of pve2 does not count for this run.
    assert "is not complete" in done.stdout and "pve2: no receipt" in done.stdout


@pytest.mark.parametrize(
    ("arguments", "status", "message"),
    [
        (["apply", "--node", "pve9"], 1, "the build has no node pve9. Its nodes are: pve1, pve2, pve3"),
        (["check", "--host", "pve9=a"], 1, "no node pve9"),
        (["check", "--host", "pve1"], 1, "the ssh destination is missing or invalid"),
        (["check", "--host", "pve1=-oProxyCommand=touch x"], 1, "the ssh destination is missing or invalid"),
        (["apply", "--jobs", "2"], 2, "one node after another"),
        (["check", "--", "--receipt", "x"], 2, "--receipt cannot be used with `pvegen run`"),
        (["apply", "pve1"], 2, "pve1 is not a script option. Select a node with --node"),
        (["rollback"], 2, "rollback"),
        (["check", "--built", "nowhere"], 1, "nowhere"),
    ],
)
def test_invalid_arguments_are_rejected_before_any_connection(
    admin_host: MockSshWorkstation, arguments: list[str], status: int, message: str
) -> None:
    done = admin_host.run(*arguments)
    assert (done.returncode, message in done.stderr) == (status, True), done
    assert not (admin_host.folder / "log").exists()


def test_script_arguments_are_passed_without_shell_expansion(admin_host: MockSshWorkstation) -> None:
    odd = """a b;$(touch x)'"`touch y`"""
    assert admin_host.run("check", "--verbose", "--node", "pve1", "--", "--only", odd).returncode == 0
    assert admin_host.list_calls()["pve1"] == [f"check --only {odd}"]


def test_a_join_through_the_api_gets_the_password_and_the_fingerprint(admin_host: MockSshWorkstation) -> None:
    manifest = admin_host.folder / "dist" / "mypve" / "manifest.toml"
    manifest.write_text(manifest.read_text().replace('join = "ssh"', 'join = "api"'))
    known = ":".join(["AB"] * 32)
    (admin_host.get_node_folder("pve1") / "behave").write_text(
        f"""[ "$call" != fingerprint ] || {{ echo 'fingerprint = "{known}"'; exit; }}\n"""
    )
    (admin_host.get_node_folder("pve2") / "behave").write_text('cat >"$box/given"\n')
    secret = "it's $HOME \\ hunter2"
    done = admin_host.run("apply", "--node", "pve2", given=f"{secret}\n")
    assert done.returncode == 0, done
    assert (admin_host.get_node_folder("pve2") / "given").read_text() == f"{secret}\n"
    assert admin_host.list_calls()["pve2"] == [f"apply --quiet --fingerprint {known} --password-fd 0"]
    assert "hunter2" not in (admin_host.folder / "log").read_text() + done.stdout
    assert "needs the root password" in admin_host.run("apply", "--node", "pve2").stderr


@pytest.mark.not_quick
def test_ctrl_c_lets_the_script_clean_up_and_removes_the_temporary_key(admin_host: MockSshWorkstation) -> None:
    (admin_host.get_node_folder("pve2") / "behave").write_text(
        "trap 'echo put back; exit 143' TERM\necho waits\nsleep 60 & wait\n"
    )
    process = admin_host.start_run("apply")
    assert process.stdout is not None
    while "waits" not in process.stdout.readline():
        pass
    process.send_signal(signal.SIGINT)
    out, err = process.communicate(timeout=60 * LONGEST)
    assert "pve2  put back\n" in out and process.returncode == 130, (out, err)
    assert admin_host.list_calls()["pve3"] == []
    assert (admin_host.get_node_folder("pve1") / "root/.ssh/authorized_keys").read_text() == "ssh-rsa DESK me@desk\n"


@pytest.mark.core
@pytest.mark.slow
def test_after_pvegen_is_killed_the_temporary_key_stays_only_until_the_join_ends(
    admin_host: MockSshWorkstation,
) -> None:
    member, lock = (
        admin_host.get_node_folder("pve1") / "root/.ssh/authorized_keys",
        admin_host.get_node_folder("pve1") / "etc/pve/priv/pvegen-join",
    )
    slept = admin_host.folder / "slept"
    slept.touch()
    admin_host.install_program("sleep", f'#!/bin/sh\necho "$1" >>"{slept}"\nexec {shutil.which("sleep")} "$1"\n')
    (admin_host.get_node_folder("pve2") / "behave").write_text(
        f'mkdir "{lock}"\necho joining\nuntil [ -e "$box/go" ]; do sleep 0.1; done\n'
    )
    process = admin_host.start_run("apply", "--node", "pve2")
    assert process.stdout is not None
    while "joining" not in process.stdout.readline():
        pass
    process.kill()
    process.wait()
    process.stdout.close()
    # The node needs the key as long as its lock exists. The member polls the lock.
    while slept.read_text().split().count("1") < 2:
        assert "pve2 joins" in member.read_text()
    lock.rmdir()
    end = time.monotonic() + 60 * LONGEST
    while "joins" in member.read_text():
        assert time.monotonic() < end
        time.sleep(0.1)
    (admin_host.get_node_folder("pve2") / "go").touch()


def test_a_leftover_temporary_key_is_removed_by_the_next_run(admin_host: MockSshWorkstation) -> None:
    path = admin_host.get_node_folder("pve1") / "root/.ssh/authorized_keys"
    path.write_text(f"ssh-rsa OLD pvegen 0123abcd on {os.uname().nodename}: pve2 joins\nssh-rsa DESK me@desk\n")
    assert admin_host.run("apply", "--node", "pve1").returncode == 0
    assert path.read_text() == "ssh-rsa DESK me@desk\n"


@pytest.mark.parametrize(
    ("names", "variables"),
    [
        (("greet",), ()),
        (("runs", "put"), ("file", "sum")),
        (
            ("runs", "uploads", "start", "follow"),
            (
                "id",
                "receipt",
                "checksums",
                "offset",
                "input_lines",
                "answers",
                "no_members",
                "asked",
                "now",
                "returns",
                "apply_follows",
            ),
        ),
        (("follow",), ("id", "offset")),
        (("stop",), ("id",)),
        (("receipt",), ("id", "file")),
        (("uploads", "own_key"), ("file", "checksums")),
        (("fingerprint",), ("file",)),
        (("uploads", "check"), ("file", "checksums")),
        (("uploads", "secret"), ("checksums",)),
        (("host_keys",), ()),
        (("identity",), ()),
        (("know",), ()),
        (("uploads", "update"), ("id", "checksums")),
        (("boot",), ()),
        (("keys", "close"), ("join_minutes",)),
        (("keys", "admit"), ("id", "node", "join_minutes", "minutes")),
    ],
)
def test_remote_commands_pass_shellcheck(names: tuple[str, ...], variables: tuple[str, ...]) -> None:
    text = build_remote_command(*names, arguments=["a"] if "start" in names else [], **dict.fromkeys(variables, "7"))
    done = subprocess.run(
        [lint.build_shellcheck_command()[0], "-s", "sh", "-"], input=text, capture_output=True, text=True, check=False
    )
    assert done.stdout == ""
