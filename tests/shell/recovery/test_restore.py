"""Tests the commands of dead_cluster.sh that use copies: they refuse whatever would do harm, and keep root's login."""

from __future__ import annotations

import fcntl
import io
import json
import os
import pty
import sqlite3
import subprocess
import tarfile
import termios
from collections.abc import Sequence
from contextlib import closing
from pathlib import Path

import pytest
from helpers.account_support import make_key
from helpers.copies_support import SECRET, encrypt
from helpers.dead_cluster_support import MEMBERS, SCHEDULED_COPIES, MockNode, format_corosync_conf, render_script

from pvegen.shell import lint

pytestmark = pytest.mark.not_quick

DATE = "2026-12-21T074000Z"
LOCAL_COPY = f"var/lib/pvegen/small/copies/{DATE}"
DATABASE = "var/lib/pve-cluster/config.db"
ROOT_KEYS = "root/.ssh/authorized_keys"
PRESENT_KEY, FORMER_KEY = make_key("present"), make_key("former")
COPIED_FILES = {
    "nodes/": b"",
    "nodes/pve1/": b"",
    "nodes/pve1/100.conf": b"name: web\n",
    "priv/": b"",
    "priv/authorized_keys": f"{PRESENT_KEY}\n{FORMER_KEY}\n".encode(),
    "pve-root-ca.pem": b"the old CA\n",
}


@pytest.fixture
def member(tmp_path: Path) -> MockNode:
    return MockNode(tmp_path)


@pytest.fixture
def single(tmp_path: Path) -> MockNode:
    node = MockNode(tmp_path, nodes=["pve1"], tables=SCHEDULED_COPIES)
    node.write("etc/pve/priv/authorized_keys", f"{PRESENT_KEY}\n")
    (node.root / ROOT_KEYS).symlink_to(node.root / "etc/pve/priv/authorized_keys")
    return node


def add_local_copy(node: MockNode, corosync_conf: str = "", more: dict[str, bytes] | None = None) -> Path:
    """Creates a copy like those that `apply` keeps, with one guest in it, and returns its folder."""
    node.create_database(f"{LOCAL_COPY}/config.db", COPIED_FILES | (more or {}))
    if corosync_conf:
        node.write(f"{LOCAL_COPY}/corosync.conf", corosync_conf)
        node.write(f"{LOCAL_COPY}/authkey", "key")
    return node.root / LOCAL_COPY


def add_scheduled_copy(node: MockNode, origin: str = "small pve1", corosync_conf: str = "", osd_keys: str = "") -> Path:
    """Creates an encrypted copy with the same contents, and returns its file."""
    folder = add_local_copy(node, corosync_conf)
    (folder / "origin").write_text(f"{origin} {DATE}\n")
    if osd_keys:
        (folder / "ceph-osd-keys").write_text(osd_keys)
    archive = io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w:gz") as tar:
        for file in sorted(folder.iterdir()):
            tar.add(file, file.name)
            file.unlink()
    copy = node.root / "root/last.copy"
    copy.write_bytes(encrypt(node.script.parent, archive.getvalue()))
    return copy


def list_names(database: Path) -> set[str]:
    with closing(sqlite3.connect(f"file:{database}?mode=ro", uri=True)) as connection:
        return {name for (name,) in connection.execute("SELECT name FROM tree")}


def read_disk(node: MockNode) -> dict[Path, bytes]:
    """Returns the contents of all files of the node that are not empty."""
    return {path: path.read_bytes() for path in node.root.rglob("*") if path.is_file() and path.stat().st_size}


def refuse_restore(node: MockNode, copy: Path | str = DATE, secret: str = SECRET) -> str:
    """Asserts that the restore is refused and leaves no trace, and returns the output."""
    before = read_disk(node)
    status, output = node.run("restore", str(copy), stdin=f"{secret}\n")
    assert (status, node.read_calls("systemctl")) == (78, ""), output
    assert read_disk(node) == before
    return output


@pytest.mark.parametrize("nodes", [["pve1"], MEMBERS], ids=["single", "cluster"])
def test_the_script_with_scheduled_copies_passes_shellcheck(tmp_path: Path, nodes: Sequence[str]) -> None:
    script = render_script(tmp_path, nodes, SCHEDULED_COPIES)
    done = subprocess.run(lint.build_shellcheck_command(), input=script, capture_output=True, text=True, check=False)
    assert json.loads(done.stdout)["comments"] == []


def test_a_description_without_copies_gets_no_code_for_them(member: MockNode) -> None:
    assert "decrypt" not in member.script.read_text()
    assert "from a description with [copies]" in refuse_restore(member, member.script)


# Members


def test_a_local_copy_is_unpacked_and_is_restored_only_without_quorum(member: MockNode) -> None:
    assert f"there is no copy {DATE}" in refuse_restore(member)
    copied_conf = f"{format_corosync_conf()}# then\n"
    add_local_copy(member, copied_conf)
    assert member.run("restore") == (0, f"{DATE}\n")
    status, output = member.run("unpack", DATE, str(member.root / "out"))
    assert status == 0 and (member.root / "out/nodes/pve1/100.conf").read_text("utf-8") == "name: web\n", output
    member.set_quorate(1)
    assert "this node has quorum" in refuse_restore(member)
    member.set_quorate(0)
    member.mock_other_nodes(off=["pve3"])
    member.mock("ssh", "exit 255")
    assert "the cluster may be working on pve2" in refuse_restore(member)
    member.mock("ssh", ":")  # the login works, but that node has no /etc/pve either
    status, output = member.run("restore", DATE)
    assert status == 0 and f"/etc/pve since {DATE}" in output, output
    assert (member.root / "etc/corosync/corosync.conf").read_text("utf-8") == copied_conf
    assert "100.conf" in list_names(member.root / DATABASE)
    [before] = (member.root / "root").glob("dead_cluster.*")
    assert sorted(path.name for path in before.iterdir()) == ["config.db", "corosync.conf"]
    assert list_names(before / "config.db") == {"__version__"}
    assert member.read_calls("systemctl").splitlines() == [
        "stop pve-cluster corosync",
        "start pve-cluster",
        "reload-or-restart pvedaemon pveproxy",
        "start corosync",
    ]
    assert member.read_calls("pvecm") == "" and "pvecm updatecerts" in output, "it would wait for quorum"


def test_restore_is_refused_while_other_nodes_have_quorum(member: MockNode) -> None:
    add_local_copy(member, format_corosync_conf())
    member.mock_other_nodes(off=[], quorate=True)
    assert "the cluster is working on pve2 pve3" in refuse_restore(member)


def test_restore_refuses_a_damaged_copy_that_can_still_be_read(member: MockNode) -> None:
    with (add_local_copy(member) / "config.db").open("r+b") as database:
        # In SQLite's file header, this is the number of free pages. The database has none.
        database.seek(36)
        database.write((1).to_bytes(4, "big"))
    assert f"the copy {DATE} is damaged" in refuse_restore(member)


def test_restore_refuses_a_host_whose_name_is_not_in_the_copy(member: MockNode) -> None:
    add_local_copy(member)
    (member.root / "etc/corosync/corosync.conf").unlink()
    member.mock("uname", "echo pve")
    assert "has no node pve." in refuse_restore(member)


def test_a_member_of_another_cluster_is_refused_but_a_damaged_corosync_conf_is_replaced(member: MockNode) -> None:
    add_local_copy(member, format_corosync_conf())
    member.write("etc/corosync/corosync.conf", format_corosync_conf("other"))
    assert "this machine is in the cluster other" in refuse_restore(member)
    member.write("etc/corosync/corosync.conf", "")
    assert member.run("restore", DATE)[0] == 0


@pytest.mark.parametrize(("cluster", "nodes"), [("other", MEMBERS), ("small", ["pve2", "pve3"])])
def test_a_copy_of_a_cluster_without_this_member_is_refused(member: MockNode, cluster: str, nodes: list[str]) -> None:
    add_local_copy(member, format_corosync_conf(cluster, nodes))
    assert f"is from the cluster {cluster}, whose nodes were {' '.join(nodes)}." in refuse_restore(member)


def test_a_local_copy_from_before_the_join_restores_with_a_warning(member: MockNode) -> None:
    add_local_copy(member)
    status, output = member.run("restore", DATE)
    assert status == 0 and "pve1 becomes a single node again" in output
    assert not (member.root / "etc/corosync/corosync.conf").exists()


def test_a_member_restores_the_scheduled_copy_of_another_member_but_not_of_a_single_node(tmp_path: Path) -> None:
    member = MockNode(tmp_path, tables=SCHEDULED_COPIES)
    assert "would take pve1 out of the cluster" in refuse_restore(member, add_scheduled_copy(member))
    copy = add_scheduled_copy(member, "small pve2", format_corosync_conf())
    status, output = member.run("restore", str(copy), stdin=SECRET)
    assert status == 0 and (member.root / "etc/corosync/authkey").read_text() == "key", output


# Single nodes


def test_the_advice_for_a_single_node_needs_no_corosync(single: MockNode) -> None:
    healthy = single.run()
    (single.root / "etc/pve/.members").unlink()
    stopped = single.run()
    single.write(DATABASE, "damaged")
    damaged = single.run()
    usage = single.run("quorum", "pve2")
    assert healthy[0] == 0 and "/etc/pve is working" in healthy[1]
    assert stopped[0] == 1 and "systemctl start pve-cluster" in stopped[1]
    assert damaged[0] == 1 and "sh dead_cluster.sh restore" in damaged[1]
    assert usage[0] == 64 and "restore COPY" in usage[1]
    for _, output in (healthy, stopped, damaged, usage):
        assert "corosync" not in output and "quorum" not in output
    assert "pvegen-copies/small/" in single.run("restore")[1]


def test_a_scheduled_copy_restores_a_single_node_and_leaves_no_plain_text(single: MockNode) -> None:
    copy = add_scheduled_copy(single)
    # Every program that gets the secret or the copy passes its arguments and environment to this log.
    log = single.script.parent / "arguments"
    for program in ("perl", "openssl", "head", "tar"):
        single.mock(program, f'{{ echo "$@"; env; }} >>{log}; exec /usr/bin/{program} "$@"')
    status, output = single.run("restore", str(copy), stdin=f"{SECRET}\n")
    assert status == 0 and f"since {DATE}" in output, output
    assert [path for path, data in read_disk(single).items() if b"name: web" in data] == [single.root / DATABASE]
    assert os.listdir(single.root / "run/pvegen") == ["lock"]
    assert "aes-256-cbc" in log.read_text() and SECRET not in log.read_text() + output
    assert single.read_calls("systemctl").splitlines()[1:] == [
        "start pve-cluster",
        "reload-or-restart pvedaemon pveproxy",
    ]
    assert single.read_calls("pvecm") == "updatecerts\n"


def test_the_present_keys_are_kept_and_returning_access_is_reported(single: MockNode) -> None:
    add_local_copy(single, more={"firewall/": b"", "firewall/cluster.fw": b"[OPTIONS]\nenable: 1\n"})
    # Without pmxcfs, /etc/pve is empty.
    single.mock("systemctl", f"rm -f {single.root}/etc/pve/priv/authorized_keys")
    status, output = single.run("restore", DATE)
    assert (status, (single.root / ROOT_KEYS).read_text()) == (0, f"{PRESENT_KEY}\n")
    [returned] = [line for line in output.splitlines() if "can log in as root again" in line]
    assert returned.endswith(FORMER_KEY.split()[-1]) and "pve-firewall stop" in output


def test_a_wrong_secret_and_a_changed_or_truncated_copy_are_refused_before_unpacking(single: MockNode) -> None:
    copy = add_scheduled_copy(single)
    intact = copy.read_bytes()
    single.mock("tar", f"echo called >>{single.script.parent}/tar")
    assert "the secret is wrong" in refuse_restore(single, copy, f"{SECRET}!")
    assert "could not be decrypted" in refuse_restore(single, copy, "")
    changed = bytearray(intact)
    changed[200] ^= 1
    for data, reason in (
        (changed, "changed or truncated"),
        (intact[:-16], "changed or truncated"),
        (b"", "not a copy"),
    ):
        copy.write_bytes(data)
        assert reason in refuse_restore(single, copy)
    assert single.read_calls("tar") == ""


def test_only_unpack_writes_the_keys_of_encrypted_osds(single: MockNode) -> None:
    key = "b3NkIGtleQ=="
    copy = add_scheduled_copy(single, osd_keys=f"uuid {key}\n")
    status, output = single.run("restore", str(copy), stdin=f"{SECRET}\n")
    assert status == 0 and "keys of encrypted OSDs" in output and key not in output, output
    assert [path for path, data in read_disk(single).items() if key.encode() in data] == []

    status, output = single.run("unpack", str(copy), str(single.root / "out"), stdin=f"{SECRET}\n")
    keys = single.root / "out/ceph-osd-keys"
    assert status == 0 and str(keys) in output and key not in output, output
    assert (keys.read_text(), keys.stat().st_mode & 0o077) == (f"uuid {key}\n", 0)


def test_the_secret_is_asked_for_without_echo(single: MockNode) -> None:
    command = ["sh", str(single.script), "unpack", str(add_scheduled_copy(single)), str(single.root / "out")]
    keyboard, terminal = pty.openpty()
    with subprocess.Popen(command, stdin=terminal, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
        assert process.stderr is not None
        prompt = process.stderr.read(len("Secret"))
        echo_at_prompt = termios.tcgetattr(terminal)[3] & termios.ECHO
        os.write(keyboard, f"{SECRET}\n".encode())
        process.communicate(timeout=60)
    echo_afterwards = termios.tcgetattr(terminal)[3] & termios.ECHO
    os.close(keyboard)
    os.close(terminal)
    assert (prompt, echo_at_prompt, echo_afterwards, process.returncode) == (b"Secret", 0, termios.ECHO, 0)
    assert (single.root / "out/nodes/pve1/100.conf").exists() and os.listdir(single.root / "run/pvegen") == ["lock"]


@pytest.mark.parametrize(
    ("origin", "corosync_conf", "reason"),
    [
        ("other pve1", "", "is a copy of pve1 in other, but this script is for small"),
        ("small pve7", "", "is from pve7, not from pve1"),
        ("small pve1", format_corosync_conf(), "whose nodes were pve1 pve2 pve3"),
    ],
    ids=["cluster", "node", "member"],
)
def test_a_single_node_refuses_a_copy_of_another_origin(
    single: MockNode, origin: str, corosync_conf: str, reason: str
) -> None:
    assert reason in refuse_restore(single, add_scheduled_copy(single, origin, corosync_conf))


def test_the_script_of_a_single_node_refuses_another_host_and_a_member(single: MockNode) -> None:
    add_local_copy(single)
    single.write("etc/corosync/corosync.conf", format_corosync_conf())
    assert "this machine is in the cluster small" in refuse_restore(single)
    single.mock("uname", "echo pve2.example.org")
    assert "this machine is pve2, but the script is for pve1" in refuse_restore(single)


def test_the_last_node_of_a_former_cluster_restores_although_it_has_quorum(single: MockNode) -> None:
    add_local_copy(single, format_corosync_conf(nodes=["pve1"]))
    single.write("etc/corosync/corosync.conf", format_corosync_conf(nodes=["pve1"]))
    single.set_quorate(1)
    assert single.run("restore", DATE)[0] == 0 and "start corosync" in single.read_calls("systemctl")


def test_a_single_node_refuses_while_guests_run(single: MockNode) -> None:
    add_local_copy(single)
    single.write("run/qemu-server/100.pid", "7\n")
    single.write("proc/7/cmdline", f"/usr/bin/kvm\0-pidfile\0/var{single.root}/run/qemu-server/100.pid\0")
    # The process ID of this stopped VM has been used again.
    single.write("run/qemu-server/101.pid", "8\n")
    single.write("proc/8/cmdline", "sleep\0")
    single.write("proc/net/unix", "0: 2 0 10000 0001 01 3 @/var/lib/lxc/102/command\n" * 2)
    assert "these guests are running: 100 102." in refuse_restore(single)


def test_guests_are_replaced_only_on_the_installation_that_wrote_the_copy(single: MockNode) -> None:
    add_local_copy(single)
    single.write("etc/pve/nodes/pve1/qemu-server/200.conf", "name: mail\n")
    single.write("etc/pve/pve-root-ca.pem", "another CA\n")
    assert "qemu-server/200.conf" in refuse_restore(single)
    single.write("etc/pve/pve-root-ca.pem", "the old CA\n")
    assert single.run("restore", DATE)[0] == 0


def create_ca_certificate(key: Path, days: int) -> str:
    """Returns a self-signed certificate. It creates the key if that is missing."""
    if not key.exists():
        subprocess.run(["openssl", "ecparam", "-name", "prime256v1", "-genkey", "-out", key], check=True)
    command = ["openssl", "req", "-x509", "-key", str(key), "-subj", "/CN=Proxmox", "-days", str(days)]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def test_a_renewed_ca_certificate_with_the_same_key_is_the_same_installation(single: MockNode, tmp_path: Path) -> None:
    add_local_copy(single, more={"pve-root-ca.pem": create_ca_certificate(tmp_path / "own.key", 10).encode()})
    single.write("etc/pve/nodes/pve1/qemu-server/200.conf", "name: mail\n")
    single.write("etc/pve/pve-root-ca.pem", create_ca_certificate(tmp_path / "other.key", 10))
    assert "qemu-server/200.conf" in refuse_restore(single)
    single.write("etc/pve/pve-root-ca.pem", create_ca_certificate(tmp_path / "own.key", 20))
    assert single.run("restore", DATE)[0] == 0


def test_a_copy_from_before_a_ca_rotation_is_restored_with_a_warning(single: MockNode) -> None:
    add_local_copy(single, more={"cluster-id": b"abcdefghijklmnopqrst\n"})
    single.write("etc/pve/nodes/pve1/qemu-server/200.conf", "name: mail\n")
    single.write("etc/pve/pve-root-ca.pem", "the rotated CA\n")
    assert "pvecm ca rotate" in refuse_restore(single)
    single.write("etc/pve/cluster-id", "zyxwvutsrqponmlkjihg\n")
    assert "qemu-server/200.conf" in refuse_restore(single)
    single.write("etc/pve/cluster-id", "abcdefghijklmnopqrst\n")
    status, output = single.run("restore", DATE)
    assert status == 0 and "pvecm ca rotate" in output, output


def test_a_firewall_trial_is_left_out_and_other_records_return(single: MockNode) -> None:
    records = {"pvegen-firewall/": b"", "pvegen-firewall/pending": b"", "pvegen-described": b"user/anna@pve\n"}
    copy = add_local_copy(single, more=records)
    assert single.run("restore", DATE)[0] == 0
    assert list_names(copy / "config.db") - list_names(single.root / DATABASE) == {"pvegen-firewall", "pending"}


def test_restore_does_not_run_beside_a_node_script_or_pmxcfs(single: MockNode) -> None:
    add_local_copy(single)
    single.write("run/pvegen/lock", "")
    with (single.root / "run/pvegen/lock").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert "another script of pvegen is running" in refuse_restore(single)
    with (single.root / "var/lib/pve-cluster/.pmxcfs.lockfile").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        status, output = single.run("restore", DATE)
    assert status == 1 and "pmxcfs is still running" in output
    assert list_names(single.root / DATABASE) == {"__version__"}


def test_a_restore_that_is_killed_at_any_step_keeps_the_login_and_can_be_repeated(single: MockNode) -> None:
    add_local_copy(single)
    steps = single.script.parent / "steps"
    single.mock("date", "echo $PPID")
    # Each run is killed one step later than the previous one.
    kill = f'echo >>{steps}; [ "$(wc -l <{steps})" != "$(cat {steps}.last)" ] || {{ kill -9 $PPID; exit 1; }}'
    single.mock("mv", f'{kill}; exec /bin/mv "$@"')
    single.mock("sync", kill)
    single.mock("systemctl", f"rm -f {single.root}/etc/pve/priv/authorized_keys; {kill}")
    for last in range(1, 20):
        steps.write_text("")
        steps.with_suffix(".last").write_text(str(last))
        status, output = single.run("restore", DATE)
        assert (single.root / ROOT_KEYS).read_text() == f"{PRESENT_KEY}\n"
        assert "__version__" in list_names(single.root / DATABASE)
        if status != -9:
            break
    assert status == 0 and last > 5, output
    assert "100.conf" in list_names(single.root / DATABASE)
    assert {"__version__"} in map(list_names, single.root.glob("root/dead_cluster.*/config.db"))


def test_the_next_run_removes_the_plain_text_of_a_killed_one(single: MockNode) -> None:
    single.write("run/pvegen/opened-copy/corosync.conf", format_corosync_conf("other"))
    assert single.run("restore", str(add_scheduled_copy(single)), stdin=SECRET)[0] == 0
    assert os.listdir(single.root / "run/pvegen") == ["lock"]
