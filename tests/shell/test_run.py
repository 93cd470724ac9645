"""`pvegen run` with an ssh that only seems to be one: nodes are folders, and their scripts do what a test says."""

from __future__ import annotations

import hashlib
import os
import pty
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest
from helpers.run_support import NODES, Desk
from sandbox.patience import LONGEST

from pvegen.errors import UserError
from pvegen.remote import login, nodes, session
from pvegen.remote.shell import build_remote_command
from pvegen.remote.ssh import Ssh
from pvegen.shell import lint


@pytest.fixture
def desk(tmp_path: Path) -> Desk:
    return Desk(tmp_path)


def test_apply_goes_from_node_to_node_and_ends_with_the_table(desk: Desk) -> None:
    done = desk.run("apply")
    assert (done.returncode, done.stderr) == (0, ""), done
    assert desk.calls() == {name: ["apply --quiet"] for name in NODES}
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
    assert desk.run("verify", "--jobs", "3").stdout.splitlines()[-1].startswith("Cluster complete")
    assert sorted(path.name for path in (desk.folder / "receipts" / "mypve").iterdir()) == [
        f"{n}.receipt" for n in NODES
    ]


def test_a_joining_nodes_key_is_there_while_its_script_runs_and_no_longer(desk: Desk) -> None:
    member, joining = desk.box("pve1") / "root/.ssh/authorized_keys", desk.box("pve2")
    (joining / "behave").write_text(f'cp "{member}" "$box/seen"\n')
    assert desk.run("apply", "--node", "pve2").returncode == 0
    first, ours = (joining / "seen").read_text().splitlines()
    assert first == "ssh-rsa DESK me@desk"
    # PVE's ssh_merge_keys takes a line that ends in one word for the node's own, and leaves that out.
    assert re.fullmatch(r'expiry-time="\d{12}" ssh-rsa KEY2 pvegen [0-9a-f]{8} on \S+: pve2 joins', ours), ours
    assert not re.search(r"(^|\s)ssh-(rsa|dsa)\s+(\S+)\s+\S+$", ours)
    assert member.read_text() == "ssh-rsa DESK me@desk\n"
    assert (joining / "root/.ssh/known_hosts").read_text() == "10.0.0.1 ssh-rsa HOST1\n"
    assert list((desk.box("pve1") / "etc/pve/priv").iterdir()) == []


def test_a_new_member_keeps_its_key_where_pve_has_not_let_it_in_itself(desk: Desk) -> None:
    """Before PVE 5.2 that was the work of ssh-copy-id, which finds the key there."""
    path = desk.box("pve1") / "root/.ssh/authorized_keys"
    members = '{ "nodelist": { "pve1": { "id": 1, "online": 1}, "pve2": { "id": 2, "online": 1, "ip": "10.0.0.2"} } }'
    (desk.box("pve2") / "behave").write_text(f"echo '{members}' >\"{desk.box('pve1')}/etc/pve/.members\"\n")
    assert desk.run("apply", "--node", "pve2").returncode == 0
    assert path.read_text() == "ssh-rsa DESK me@desk\nssh-rsa KEY2 root@pve2\n"
    assert desk.run("apply", "--node", "pve2").returncode == 0
    assert path.read_text() == "ssh-rsa DESK me@desk\nssh-rsa KEY2 root@pve2\n"


@pytest.mark.ci
@pytest.mark.slow
def test_root_may_have_any_shell(desk: Desk, shell: tuple[str, ...]) -> None:
    desk.login(shlex.join(shell))
    (desk.box("pve1") / "cut").touch()
    (desk.box("pve1") / "behave").write_text("sleep 1\n")
    (desk.box("pve2") / "behave").write_text(f'grep -c joins "{desk.box("pve1")}/root/.ssh/authorized_keys"\n')
    done = desk.run("apply")
    assert (done.returncode, done.stderr) == (0, ""), done
    assert "\npve2  1\n" in done.stdout and "reconnecting" in done.stdout
    assert (desk.box("pve1") / "root/.ssh/authorized_keys").read_text() == "ssh-rsa DESK me@desk\n"


def test_what_a_desk_that_died_has_left_goes(desk: Desk) -> None:
    place = desk.box("pve1") / "run" / "desk"
    place.mkdir()
    for name, hours in (("0123abcd.lines", 30), ("4567abcd.lines", 2), ("89ababcd.lines", 2), ("89ababcd.status", 1)):
        (place / name).touch()
        os.utime(place / name, times=(time.time() - 3600 * hours,) * 2)
    assert desk.run("verify", "--node", "pve1").returncode == 0
    assert [path.name for path in place.iterdir()] == ["4567abcd.lines"]


def test_a_script_for_which_there_is_no_room_leaves_no_part_of_itself(desk: Desk) -> None:
    desk.program("full", '#!/bin/sh\nulimit -f 0\nexec sh "$@"\n')
    desk.login("full")
    done = desk.run("check", "--node", "pve1")
    assert done.returncode == 1 and "pve1  cannot copy /root/pve1.sh to the node" in done.stdout, done
    assert list((desk.box("pve1") / "root").iterdir()) == [desk.box("pve1") / "root" / ".ssh"]


def test_what_a_killed_desk_began_is_named_while_no_key_gets_in(desk: Desk) -> None:
    (desk.box("pve2") / "behave").write_text('echo begun\nuntil [ -e "$box/go" ]; do sleep 0.1; done\n')
    process = desk.begin("apply", "--node", "pve2")
    assert process.stdout is not None
    while "begun" not in process.stdout.readline():
        pass
    process.kill()
    process.communicate()
    (desk.box("pve2") / "shut").touch()
    assert "may still be running there, and a node accepts no logins while it joins" in desk.run("apply").stderr
    (desk.box("pve2") / "shut").unlink()
    (desk.box("pve2") / "go").touch()
    assert desk.run("apply", "--node", "pve2").returncode == 0
    (desk.box("pve2") / "shut").touch()
    assert "ssh-copy-id" in desk.run("apply").stderr


def test_a_member_needs_no_way_in(desk: Desk) -> None:
    (desk.box("pve2") / "etc/pve/corosync.conf").touch()
    assert "is authorized" not in desk.run("apply", "--node", "pve2").stdout


def test_what_a_verbose_dry_run_prints_is_what_runs(desk: Desk) -> None:
    told = desk.run("apply", "--dry-run", "--verbose")
    assert told.returncode == 0 and not (desk.folder / "log").exists()
    words = shlex.split(told.stdout, comments=True)
    texts = [word for word in words if "\n" in word]
    desk.run("apply", "--verbose")

    def neutral(text: str) -> str:
        return re.sub(r"^id=\w+$", "id=", text, flags=re.MULTILINE)

    ran = neutral((desk.folder / "log").read_text())
    assert len(texts) > 15 and [text for text in texts if neutral(text) not in ran] == []
    assert len(texts) == words.count("ssh") and "StrictHostKeyChecking" not in told.stdout


def test_on_a_terminal_scripts_speak_as_at_a_console(desk: Desk) -> None:
    """Those that know only TAP, as pvegen 0.1.0 built them, go on saying that."""
    ours, theirs = pty.openpty()
    words = [sys.executable, "-m", "pvegen", "run", "check", "--node", "pve1"]
    built = desk.folder / "dist" / "mypve"
    for knows in (False, True):
        if knows:
            for name in NODES:
                script = built / f"{name}.sh"
                before = hashlib.sha256(script.read_bytes()).hexdigest()
                script.write_text(script.read_text() + "# --text\n")
                after = hashlib.sha256(script.read_bytes()).hexdigest()
                manifest = built / "manifest.toml"
                manifest.write_text(manifest.read_text().replace(before, after))
        subprocess.run(words, cwd=desk.folder, env=desk.env, stdin=theirs, stdout=theirs, stderr=theirs, check=False)
        os.read(ours, 1 << 16)
    os.close(ours)
    os.close(theirs)
    assert desk.calls()["pve1"] == ["check --quiet", "check --text --quiet"]


def test_a_manifest_that_somebody_has_saved_anew(desk: Desk) -> None:
    manifest = desk.folder / "dist" / "mypve" / "manifest.toml"
    text = manifest.read_text("utf-8")
    manifest.write_bytes(text.replace("\n", "\r\n").encode("utf-8-sig"))
    assert desk.run("check", "--dry-run").returncode == 0
    manifest.write_text(text.replace("join = 600", 'join = "long"'), "utf-8")
    done = desk.run("check", "--dry-run")
    assert done.returncode == 1 and "has no valid manifest.toml" in done.stderr


def test_what_fails_on_one_node_is_begun_on_no_other(desk: Desk) -> None:
    (desk.box("pve2") / "behave").write_text("echo 'not ok 1 - disk'\nstatus=1\n")
    done = desk.run("apply")
    assert done.returncode == 1 and desk.calls()["pve3"] == []
    assert "pve2  not ok 1 - disk\n" in done.stdout
    assert "pve2: apply failed with exit status 1; skipped: pve3." in done.stdout


@pytest.mark.ci
@pytest.mark.slow
def test_looks_go_on_after_a_node_that_is_not_well(desk: Desk) -> None:
    (desk.box("pve1") / "behave").write_text("status=1\n")
    assert desk.run("verify").returncode == 1
    (desk.box("pve1") / "behave").write_text("status=2\n")
    done = desk.run("check")
    assert done.returncode == 4 and "Changes are pending on: pve1." in done.stdout
    assert all(len(calls) == 2 for calls in desk.calls().values())


@pytest.mark.ci
@pytest.mark.slow
def test_a_connection_that_breaks_costs_no_line(desk: Desk) -> None:
    (desk.box("pve1") / "cut").touch()
    (desk.box("pve1") / "behave").write_text("seq 1000\nsleep 1\nseq 1001 2000\n")
    done = desk.run("verify", "--node", "pve1")
    lines = [line.removeprefix("pve1  ") for line in done.stdout.splitlines()]
    assert done.returncode == 0 and "(connection lost; the script keeps running on the node; reconnecting)" in lines
    assert [line for line in lines if line.isdecimal()] == [str(number) for number in range(1, 2001)]


def test_nothing_is_begun_where_one_node_cannot_be_reached(desk: Desk) -> None:
    (desk.box("pve2") / "shut").touch()
    desk.box("pve3").rename(desk.folder / "mgmt3")
    done = desk.run("apply")
    assert done.returncode == 1 and done.stdout == ""
    assert done.stderr.splitlines()[:2] == [
        "pvegen: pve2: ssh root@10.0.0.2 cannot log in: root@10.0.0.2: Permission denied (publickey,password).",
        "pve3: ssh root@10.0.0.3 cannot log in: ssh: connect to host 10.0.0.3 port 22: Connection refused",
    ]
    assert (
        "\nIf ssh reaches a node under another name" in done.stderr and "\n  ssh-copy-id root@10.0.0.2\n" in done.stderr
    )
    assert desk.calls()["pve1"] == []
    (desk.box("pve2") / "shut").unlink()
    assert desk.run("check", "--host", "pve3=mgmt3").returncode == 0


def test_who_has_no_key_yet_is_told_to_make_one_first(desk: Desk, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(desk.folder))
    monkeypatch.delenv("SSH_AUTH_SOCK", raising=False)
    (desk.box("pve2") / "shut").touch()
    assert "\n  ssh-keygen -t ed25519\n  ssh-copy-id root@10.0.0.2\n" in desk.run("apply").stderr
    (desk.folder / ".ssh").mkdir()
    (desk.folder / ".ssh" / "id_rsa.pub").touch()
    assert "ssh-keygen" not in desk.run("apply").stderr


def test_a_greeting_may_lack_the_end_of_its_line(desk: Desk) -> None:
    for node in NODES:
        (desk.box(node) / "greets").touch()
    done = desk.run("apply")
    assert (done.returncode, done.stderr) == (0, ""), done
    assert "Welcome" not in done.stdout + (desk.box("pve2") / "root/.ssh/known_hosts").read_text()


def test_a_way_to_the_member_that_breaks_while_a_node_joins_is_made_anew(desk: Desk) -> None:
    (desk.box("pve1") / "breaks").touch()
    keys = desk.box("pve1") / "root/.ssh/authorized_keys"
    # It joins once the connection has broken and its key is let in again.
    wait = f'while [ -e "{desk.box("pve1")}/breaks" ] || ! grep -q joins "{keys}"; do sleep 0.1; done\n'
    (desk.box("pve2") / "behave").write_text(wait)
    done = desk.run("apply", "--node", "pve2")
    assert done.returncode == 0 and "reconnecting so that pve2 can finish joining" in done.stdout, done
    assert "root's SSH key of pve2 was removed again" in done.stdout and "joins" not in keys.read_text()


def test_a_host_key_that_has_changed_is_told_with_what_it_may_mean(desk: Desk) -> None:
    (desk.box("pve2") / "changed").touch()
    done = desk.run("apply")
    assert done.returncode == 1 and "pve2: the SSH host key has changed." in done.stderr
    assert "\n  SHA256:abc+/d\n" in done.stderr and "ssh-keygen -l -f /etc/*ssh/ssh_host_rsa_key.pub\n" in done.stderr
    assert "ssh-keygen -R 10.0.0.2" in done.stderr and "ssh-copy-id" not in done.stderr and "--host" not in done.stderr


def test_a_login_that_hangs_names_its_node(
    desk: Desk, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(login, "LOGIN_TIMEOUT", 0.5)
    monkeypatch.setattr(login, "LOGIN_NOTICE_DELAY", 0.1)
    monkeypatch.setenv("PATH", f"{desk.folder}/bin:{os.environ['PATH']}")
    (desk.box("pve2") / "hangs").touch()
    cluster = nodes.load_cluster(desk.folder / "dist" / "mypve", [], Ssh)
    with pytest.raises(
        UserError, match=r"pve2: ssh root@10\.0\.0\.2 logs in, but the shell did not respond .* \.bashrc"
    ):
        session.Session(cluster, cluster.nodes, "apply", [], lambda: "").run(1)
    assert "pve2  no answer yet from ssh root@10.0.0.2" in capsys.readouterr().out


def test_a_login_that_hangs_is_left_at_once(desk: Desk) -> None:
    (desk.box("pve2") / "hangs").touch()
    process = desk.begin("check")
    end = time.monotonic() + 60 * LONGEST
    while not (desk.folder / "log").exists() or "10.0.0.2" not in (desk.folder / "log").read_text():
        assert time.monotonic() < end
        time.sleep(0.05)
    process.send_signal(signal.SIGINT)
    process.communicate(timeout=60 * LONGEST)
    assert process.returncode == 130 and desk.calls() == {name: [] for name in NODES}


def test_a_login_that_begins_while_all_are_left_is_left_too(desk: Desk, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", f"{desk.folder}/bin:{os.environ['PATH']}")
    (desk.box("pve2") / "hangs").touch()
    way = Ssh("root@10.0.0.2")
    way.disconnect()
    assert way.run("true", timeout=60 * LONGEST).status < 0


@pytest.mark.ci
@pytest.mark.slow
def test_looks_are_taken_at_the_nodes_that_are_there(desk: Desk) -> None:
    assert "Cluster complete" in (desk.run("apply"), desk.run("verify"))[1].stdout
    (desk.box("pve2") / "shut").touch()
    done = desk.run("verify")
    assert done.returncode == 1 and [len(calls) for calls in desk.calls().values()] == [3, 2, 3]
    assert "pve2  ssh root@10.0.0.2 cannot log in" in done.stdout
    # What pve2 left the last time says nothing of today.
    assert "is not complete" in done.stdout and "pve2: no receipt" in done.stdout


@pytest.mark.parametrize(
    ("arguments", "status", "said"),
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
def test_wrong_calls(desk: Desk, arguments: list[str], status: int, said: str) -> None:
    done = desk.run(*arguments)
    assert (done.returncode, said in done.stderr) == (status, True), done
    assert not (desk.folder / "log").exists()


def test_words_for_the_scripts_stay_words(desk: Desk) -> None:
    odd = """a b;$(touch x)'"`touch y`"""
    assert desk.run("check", "--verbose", "--node", "pve1", "--", "--only", odd).returncode == 0
    assert desk.calls()["pve1"] == [f"check --only {odd}"]


def test_a_join_through_the_api_gets_the_password_and_the_fingerprint(desk: Desk) -> None:
    manifest = desk.folder / "dist" / "mypve" / "manifest.toml"
    manifest.write_text(manifest.read_text().replace('join = "ssh"', 'join = "api"'))
    known = ":".join(["AB"] * 32)
    (desk.box("pve1") / "behave").write_text(
        f"""[ "$call" != fingerprint ] || {{ echo 'fingerprint = "{known}"'; exit; }}\n"""
    )
    (desk.box("pve2") / "behave").write_text('cat >"$box/given"\n')
    secret = "it's $HOME \\ secret"
    done = desk.run("apply", "--node", "pve2", given=f"{secret}\n")
    assert done.returncode == 0, done
    assert (desk.box("pve2") / "given").read_text() == f"{secret}\n"
    assert desk.calls()["pve2"] == [f"apply --quiet --fingerprint {known} --password-fd 0"]
    assert "secret" not in (desk.folder / "log").read_text() + done.stdout
    assert "needs the root password" in desk.run("apply", "--node", "pve2").stderr


def test_interrupted_scripts_end_in_order(desk: Desk) -> None:
    (desk.box("pve2") / "behave").write_text("trap 'echo put back; exit 143' TERM\necho waits\nsleep 60 & wait\n")
    process = desk.begin("apply")
    assert process.stdout is not None
    while "waits" not in process.stdout.readline():
        pass
    process.send_signal(signal.SIGINT)
    out, err = process.communicate(timeout=60 * LONGEST)
    assert "pve2  put back\n" in out and process.returncode == 130, (out, err)
    assert desk.calls()["pve3"] == []
    assert (desk.box("pve1") / "root/.ssh/authorized_keys").read_text() == "ssh-rsa DESK me@desk\n"


@pytest.mark.ci
@pytest.mark.slow
def test_a_desk_that_is_killed_leaves_no_way_in_and_no_join_half_done(desk: Desk) -> None:
    member, lock = desk.box("pve1") / "root/.ssh/authorized_keys", desk.box("pve1") / "etc/pve/priv/pvegen-join"
    slept = desk.folder / "slept"
    slept.touch()
    desk.program("sleep", f'#!/bin/sh\necho "$1" >>"{slept}"\nexec {shutil.which("sleep")} "$1"\n')
    (desk.box("pve2") / "behave").write_text(
        f'mkdir "{lock}"\necho joining\nuntil [ -e "$box/go" ]; do sleep 0.1; done\n'
    )
    process = desk.begin("apply", "--node", "pve2")
    assert process.stdout is not None
    while "joining" not in process.stdout.readline():
        pass
    process.kill()
    process.wait()
    process.stdout.close()
    # As long as the node's lock is there, it needs the key: looked at again and again.
    while slept.read_text().split().count("1") < 2:
        assert "pve2 joins" in member.read_text()
    lock.rmdir()
    end = time.monotonic() + 60 * LONGEST
    while "joins" in member.read_text():
        assert time.monotonic() < end
        time.sleep(0.1)
    (desk.box("pve2") / "go").touch()


def test_what_a_member_that_lost_power_still_lets_in_goes_with_the_next_run(desk: Desk) -> None:
    path = desk.box("pve1") / "root/.ssh/authorized_keys"
    path.write_text(f"ssh-rsa OLD pvegen 0123abcd on {os.uname().nodename}: pve2 joins\nssh-rsa DESK me@desk\n")
    assert desk.run("apply", "--node", "pve1").returncode == 0
    assert path.read_text() == "ssh-rsa DESK me@desk\n"


@pytest.mark.parametrize(
    ("names", "variables"),
    [
        (("greet",), ()),
        (("put",), ("file", "sum")),
        (("start", "follow"), ("id", "receipt", "offset")),
        (("follow",), ("id", "offset")),
        (("stop",), ("id",)),
        (("receipt",), ("id", "file")),
        (("own_key",), ("file",)),
        (("fingerprint",), ("file",)),
        (("host_keys",), ()),
        (("know",), ()),
        (("update",), ("id",)),
        (("boot",), ()),
        (("keys", "close"), ("join_minutes",)),
        (("keys", "admit"), ("id", "node", "join_minutes", "minutes")),
    ],
)
def test_shellcheck_finds_nothing_in_what_nodes_are_told(names: tuple[str, ...], variables: tuple[str, ...]) -> None:
    text = build_remote_command(*names, arguments=["a"] if "start" in names else [], **dict.fromkeys(variables, "7"))
    done = subprocess.run(
        [lint.build_shellcheck_command()[0], "-s", "sh", "-"], input=text, capture_output=True, text=True, check=False
    )
    assert done.stdout == ""
