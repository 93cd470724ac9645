"""The lab's command line, on booted nodes."""

import shutil
from pathlib import Path
from threading import Thread

import pytest
from sandbox import workdir
from sandbox.waiting import wait_until

from .command_support import looks_for_leftovers, run_lab_command
from .descriptions import description


@looks_for_leftovers
@pytest.mark.lab
@pytest.mark.target("alt-p11")
def test_lab_commands_start_control_and_stop_nodes(lab_folder: Path) -> None:
    """The manual commands work: up, put and get, enter, cables, power, list and down."""
    description = shutil.copy(workdir.PROJECT / "examples" / "depot.toml", lab_folder / "cluster.toml")
    up = run_lab_command("up", description, lab=lab_folder)
    assert up.returncode == 0, up.stderr
    assert " lab-enter NODE=pve1" in up.stdout
    assert (
        run_lab_command("enter", "pve1", "sh", "-c", "hostname; ls /root", lab=lab_folder).stdout == "pve1\npve1.sh\n"
    )
    left = run_lab_command("enter", "pve1", lab=lab_folder, stdin="pwd\nfalse\n")
    assert (left.returncode, left.stdout) == (0, "/root\n"), "leaving a shell is no error of make"
    (lab_folder / "a file").write_bytes(b"\0any bytes\n")
    assert run_lab_command("put", str(lab_folder / "a file"), lab=lab_folder).returncode == 0
    assert run_lab_command("enter", "pve2", "mv", "/root/a file", "/root/back", lab=lab_folder).returncode == 0
    assert run_lab_command("get", "pve2", "/root/back", lab=lab_folder).returncode == 0
    assert (lab_folder / "back").read_bytes() == b"\0any bytes\n"
    assert (
        "No such file" in run_lab_command("get", "pve2", "/root/none", lab=lab_folder).stderr
        and not (lab_folder / "none").exists()
    )
    ping = ("enter", "pve1", "ping", "-c", "1", "10.0.0.12", "-w")
    assert run_lab_command(*ping, "15", lab=lab_folder).returncode == 0
    assert run_lab_command("unplug", "pve2", lab=lab_folder).returncode == 0
    assert run_lab_command(*ping, "1", lab=lab_folder).returncode == 1
    assert run_lab_command("plug", "pve2", lab=lab_folder).returncode == 0
    assert run_lab_command(*ping, "15", lab=lab_folder).returncode == 0
    assert run_lab_command("cut", "pve3", lab=lab_folder).returncode == 0
    assert "pve3         off" in run_lab_command("list", lab=lab_folder).stdout
    assert run_lab_command("enter", "pve3", "true", lab=lab_folder).stderr == "Error: pve3 is off: start it first\n"
    assert run_lab_command("start", "pve3", lab=lab_folder).returncode == 0
    read_boot_id = ("enter", "pve3", "cat", "/proc/sys/kernel/random/boot_id")
    before = run_lab_command(*read_boot_id, lab=lab_folder).stdout
    assert run_lab_command("reboot", "pve3", lab=lab_folder).returncode == 0
    assert "pve3         on" in run_lab_command("list", lab=lab_folder).stdout
    after = run_lab_command(*read_boot_id, lab=lab_folder).stdout
    assert before and after and before != after
    run_lab_command("enter", "pve3", "systemctl", "poweroff", "--force", lab=lab_folder)
    wait_until(
        lambda: "pve3         off" in run_lab_command("list", lab=lab_folder).stdout, "pve3 has turned itself off"
    )
    (lab_folder / "cluster.toml").write_text(
        (lab_folder / "cluster.toml").read_text().replace("10.0.0.13/", "10.0.0.14/")
    )
    assert run_lab_command("install", "pve3", lab=lab_folder).returncode == 0
    assert "10.0.0.14/" in run_lab_command("enter", "pve3", "ip", "-br", "address", lab=lab_folder).stdout
    assert run_lab_command("install", "pve9", lab=lab_folder).stderr == "Error: the description has no node pve9\n"
    assert run_lab_command("up", lab=lab_folder).stderr == "Error: a lab is up already; `down` ends it\n"
    assert run_lab_command("down", lab=lab_folder).returncode == 0
    assert run_lab_command("list", lab=lab_folder).stdout == "no lab is up\n"
    wait_until(lambda: list((lab_folder / "nodes").iterdir()) == [], "the nodes' disks are gone")


@looks_for_leftovers
@pytest.mark.lab
@pytest.mark.target("pve-9")
def test_a_node_powers_off_while_it_is_entered(lab_folder: Path) -> None:
    """A command of `enter` ends with its node, and does not keep the node on."""
    file = lab_folder / "cluster.toml"
    file.write_text(description("pve-9", 1))
    assert run_lab_command("up", str(file), lab=lab_folder).returncode == 0
    # Like an interactive shell, the command ignores SIGTERM.
    command = ("enter", "pve1", "sh", "-c", "trap '' TERM; systemctl poweroff; sleep infinity")
    entered = Thread(target=run_lab_command, args=command, kwargs={"lab": lab_folder}, daemon=True)
    entered.start()
    wait_until(lambda: not entered.is_alive(), "the command has ended")
    wait_until(lambda: "pve1         off" in run_lab_command("list", lab=lab_folder).stdout, "pve1 is off")


@looks_for_leftovers
@pytest.mark.lab
@pytest.mark.target("pve-9")
def test_an_update_with_a_reboot_can_be_rehearsed(lab_folder: Path) -> None:
    def run(*words: str) -> str:
        done = run_lab_command(*words, lab=lab_folder, stdin="yes\n")
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def has_rebooted() -> bool:
        command = "test ! -e /run/reboot-required && systemctl is-active pve-guests"
        return run_lab_command("enter", "pve1", "sh", "-c", command, lab=lab_folder).returncode == 0

    file = lab_folder / "cluster.toml"
    file.write_text(description("pve-9", 1))
    run("up", "--formed", str(file))
    run("rehearse")
    assert run_lab_command("rehearse", lab=lab_folder).returncode == 1
    for action in ("guests", "packages", "reboot"):
        run("enter", "pve1", "sh", "/root/update.sh", action)
    wait_until(has_rebooted, "pve1 has rebooted", 180)
    assert run("enter", "pve1", "qm", "status", "9001") == "status: stopped\n"
    run("enter", "pve1", "sh", "/root/update.sh", "back")
    assert run("enter", "pve1", "qm", "status", "9001") == "status: running\n"
