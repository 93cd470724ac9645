"""After a dead node is removed, change.sh has its guests started, and its host keys forgotten."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.change_steps_support import MockCluster, create_mock_cluster
from helpers.change_support import describe_cluster
from helpers.library_support import write_files

pytestmark = pytest.mark.not_quick

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIE5BGy/RghwvSxkc6pE1tSXGfQnfAm1ETDH0MZDoizQj"
CLEAN = "5"


def remove_dead_node(folder: Path, *offline: str) -> MockCluster:
    five = describe_cluster(1, 2, 3, 4, 5)
    pve = create_mock_cluster(folder, five, five, "pve2")
    pve.set_offline("pve2")
    assert pve.call("pve1", "4")[0] == 0
    for name in offline:
        pve.set_offline(name)
    return pve


def test_the_recovered_guests_with_onboot_are_started_together_after_all_moves(tmp_path: Path) -> None:
    pve = remove_dead_node(tmp_path)
    guests = {"lxc/100.conf": "onboot: 1\n", "qemu-server/101.conf": "", "qemu-server/102.conf": "template: 1\n"}
    write_files(pve.pve / "nodes/pve2", guests | {"qemu-server/103.conf": "onboot: 1\nstartup: order=1\n"})
    lines = [line.strip() for line in pve.call("pve1", CLEAN)[1].splitlines()[2:]]
    assert ["mv" if line.startswith("mv -n ") else line for line in lines] == [
        "mv",
        "mv",
        "# If guest 101 should run: qm start 101",
        "mv",
        "mv",
        "pvesh create /nodes/pve1/startall --vms 100,103",
    ]


@pytest.mark.needs("ssh-keygen")
def test_only_the_undescribed_host_keys_of_the_node_are_removed(tmp_path: Path) -> None:
    pve = remove_dead_node(tmp_path, "pve5")
    write_files(tmp_path, {"hashed": f"10.0.0.2 {KEY}\n", "pve/priv/known_hosts": f"pve2 {KEY}\npve3 {KEY}\n"})
    subprocess.run(["ssh-keygen", "-H", "-f", tmp_path / "hashed"], capture_output=True, check=True)
    kept = f"10.0.0.22 {KEY}\n\npve* {KEY}\n@revoked pve2 {KEY}\n"
    kept += f"# BEGIN pvegen mypve: keys\npve2,10.0.0.2 {KEY}\n# END pvegen mypve: keys\n"
    old = f"{(tmp_path / 'hashed').read_text()}pve2.example.org {KEY} a comment\n"
    own_file, system_file = tmp_path / "root/.ssh/known_hosts", tmp_path / "ssh/ssh_known_hosts"
    write_files(tmp_path, {"root/.ssh/known_hosts": kept + old})
    own_file.chmod(0o600)
    system_file.parent.mkdir()
    system_file.symlink_to(pve.pve / "priv/known_hosts")
    status, output = pve.call("pve1", CLEAN)
    assert status == 0, output
    assert own_file.read_text() == kept and own_file.stat().st_mode & 0o777 == 0o600
    assert system_file.is_symlink() and system_file.read_text() == f"pve3 {KEY}\n"
    [warning] = [line for line in output.splitlines() if line.startswith("Warning: pve")]
    assert "pve5" in warning and "10.0.0.2; do ssh-keygen -R" in warning


def read_keys(pve: MockCluster) -> str:
    return (pve.pve / "priv/authorized_keys").read_text()


def test_the_key_of_a_renamed_member_stays_and_the_step_finishes(tmp_path: Path) -> None:
    pve = remove_dead_node(tmp_path)
    kept = "ssh-rsa AAAAmember root@pve2\nssh-rsa AAAA20 root@pve2.example.com\n"
    revoked = 'ssh-rsa AAAA2 root@pve2\nfrom="10.*" ssh-rsa AAAA2 a copy\nssh-rsa AAAAalt root@pve2.example.org\n'
    write_files(tmp_path, {"pve/priv/authorized_keys": revoked + kept, "without_private_key.pub": revoked})
    status, output = pve.call("pve1", CLEAN)
    assert (status, read_keys(pve)) == (0, kept)
    assert "(root@pve2) stays, because it is in use on: pve1 pve3" in output


def test_the_key_stays_until_all_members_can_be_asked(tmp_path: Path) -> None:
    pve = remove_dead_node(tmp_path, "pve5")
    working_ssh = (tmp_path / "bin/ssh").read_text()
    (tmp_path / "bin/ssh").write_text(working_ssh.replace("\n", "\ncase $* in *@10.0.0.4*) exit 255 ;; esac\n", 1))
    status, output = pve.call("pve1", CLEAN)
    assert status == 0 and "cannot be asked: pve4 pve5." in output
    assert "root@pve2" in read_keys(pve)

    (tmp_path / "bin/ssh").write_text(working_ssh)
    pve.edit_members('"online": 0', '"online": 1')
    assert pve.call("pve1", CLEAN)[0] == 0
    assert "root@pve2" not in read_keys(pve)


def test_a_dead_member_that_also_leaves_is_not_asked(tmp_path: Path) -> None:
    pve = create_mock_cluster(tmp_path, describe_cluster(1, 2, 3, 4, 5), describe_cluster(1, 3, 4))
    pve.set_offline("pve2")
    pve.set_offline("pve5")
    assert pve.call("pve1", "4", "anyway")[0] == 0
    status, output = pve.call("pve1", CLEAN)
    assert status == 0 and "Warning" not in output, output
    assert "root@pve2" not in read_keys(pve)


def test_the_step_says_so_if_no_key_has_the_name_of_the_node(tmp_path: Path) -> None:
    pve = remove_dead_node(tmp_path)
    write_files(pve.pve, {"priv/authorized_keys": "ssh-rsa AAAA2 root@attic\n"})
    status, output = pve.call("pve1", CLEAN)
    assert (status, read_keys(pve)) == (0, "ssh-rsa AAAA2 root@attic\n")
    assert "If pve2 once had another name" in output
