"""Tests when a script refuses to run (status 78, node unchanged, all reasons at once) and what it tolerates."""

from __future__ import annotations

import itertools
import re
from typing import Any

import pytest
from helpers.messages import has_script_message
from sandbox import KINDS, SHELLS, Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.support import PLACE, Run

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
ALONE = {system: support.ONE.format(target=system) for system in support.TEXTS}


def assert_refused(box: Sandbox, *reasons: str, script: str = PLACE, noisy: bool = False, **more: Any) -> Run:
    """Asserts that check and apply refuse for exactly these reasons and change nothing. Returns the apply run.

    Each reason is a substring of a failure. With noisy, the programs that gather state may also write to stderr.
    """
    before = support.take_snapshot(box)
    box.forget_calls()
    for call in ("check", "apply"):
        run = support.run(box, call, path=script, **more)
        assert run.status == 78 and run.tap.bail is not None, run
        assert noisy or run.stderr == "", run
        assert support.diff_snapshots(before, support.take_snapshot(box)) == []
        assert support.list_unit_changes(box) == []
        if run.failures:
            assert len(run.failures) == len(reasons), run.stdout
            for reason, failure in zip(reasons, run.failures, strict=True):
                assert reason in failure
        else:
            assert any(reason in run.tap.bail for reason in reasons)
    return run


def get_help(run: Run, part: str) -> str:
    """Returns the help text of the one failure that contains PART."""
    return run.tap.find(part).yaml["help"]


def add_unit(box: Sandbox, name: str, **keys: str) -> None:
    """Adds a native systemd unit, then enables and starts it."""
    lines = ["[Unit]", f"Description={name}", "[Service]", "Type=simple", *(f"{k}={v}" for k, v in keys.items())]
    text = "\n".join([*lines, "[Install]", "WantedBy=multi-user.target", ""])
    box.put(f"/usr/lib/systemd/system/{name}.service", text)
    box.run(f"systemctl enable {name} && systemctl start {name}").check()


def remove_packages(box: Sandbox, *names: str) -> None:
    kept = [line for line in box.read("/var/lib/standin/packages").splitlines() if line.split()[0] not in names]
    box.put("/var/lib/standin/packages", "".join(f"{line}\n" for line in kept))


# The wrong machine -----------------------------------------------------------------------------------------------


@pytest.mark.core("pve9")
@pytest.mark.trap("B1")
@pytest.mark.parametrize("hostname", ["pve9"])
def test_a_different_hostname_is_refused(make: Make, hostname: str) -> None:
    box = make(hostname=hostname, held=HELD)
    run = assert_refused(box, f"this script is for pve1, but this host is {hostname.split('.')[0]}")
    assert run.tap.bail is not None and "pve1" in run.tap.bail


MAC, ID = "52:54:00:12:34:56", "3c9a1f0e7b5d4826a1b2c3d4e5f60718"
MACHINE = support.replace_each(
    ALONE["alt-p8"], ('name = "pve1"', f'name = "pve1"\nmac = "{MAC.upper()}"\nmachine_id = "{ID}"')
)


def set_machine_identity(box: Sandbox, mac: str = MAC, machine_id: str = f"{ID}\n", nic: str = "eth0") -> None:
    box.put("/etc/machine-id", machine_id)
    box.run(["ip", "link", "set", nic, "address", mac]).check()


def test_a_matching_mac_address_and_machine_id_are_accepted(make: Make) -> None:
    box = make(MACHINE, held=HELD)
    set_machine_identity(box)
    run = support.check(box).expect(2)
    assert run.tap.find(f"the MAC address of eth0 is {MAC}").ok and run.tap.find(f"the machine ID is {ID}").ok


@pytest.mark.weekly
def test_the_mac_address_is_read_from_the_nic_and_not_from_its_bridge(make: Make) -> None:
    """The bridge inherits the NIC's MAC address but can be given another one. Only the NIC's address counts."""
    box = make(MACHINE, held=HELD)
    set_machine_identity(box)
    support.apply(box, "--only", "bridge").expect(0)
    box.run("ip link set vmbr0 address 52:54:00:99:99:99").check()
    assert support.check(box).tap.find("the MAC address of eth0 is").ok


@pytest.mark.weekly
def test_a_bonded_nic_is_identified_by_its_permanent_mac_address(make: Make) -> None:
    """All NICs in a bond show the bond's address. The kernel keeps the permanent address of each one separately."""
    bonds = 'nic = "bond0"\n[[node.bond]]\nname = "bond0"\nnics = ["eth0", "eth1"]\n'
    text = support.replace_each(MACHINE, ('nic = "eth0"', bonds))
    box = make(text, nics={"eth0": ["10.0.0.251/24"], "eth1": []}, held=HELD)
    set_machine_identity(box, "52:54:00:00:00:01")
    box.run("mkdir /run/net && cp -a /sys/class/net/. /run/net/ && mount --bind /run/net /sys/class/net").check()
    box.run("for n in eth0 eth1; do rm /run/net/$n; mkdir -p /run/net/$n/bonding_slave; done").check()
    box.run("for n in eth0 eth1; do echo 52:54:00:00:00:01 >/run/net/$n/address; done").check()
    box.put("/run/net/eth0/bonding_slave/perm_hwaddr", "52:54:00:00:00:01\n")
    box.put("/run/net/eth1/bonding_slave/perm_hwaddr", f"{MAC}\n")
    box.put("/etc/machine-id", ID)
    assert support.check(box).tap.find(f"the MAC address of eth0 eth1 is {MAC}").ok
    box.put("/run/net/eth1/bonding_slave/perm_hwaddr", "52:54:00:00:00:02\n")
    assert_refused(box, f"is 52:54:00:00:00:01 52:54:00:00:00:02, but the description says {MAC}")


@pytest.mark.trap("B1")
def test_another_machine_with_the_same_hostname_is_refused(make: Make) -> None:
    box = make(MACHINE, held=HELD, nics={"eth0": ["10.0.0.251/24"], "eth1": []})
    set_machine_identity(box, "52:54:00:aa:bb:cc", f"{ID[::-1]}\n")
    box.run(["ip", "link", "set", "eth1", "address", MAC]).check()
    run = assert_refused(
        box, f"is 52:54:00:aa:bb:cc, but the description says {MAC}", f"the machine ID is {ID[::-1][:8]}..., but the description says {ID}"
    )  # fmt: skip
    assert f"ip link | grep -B 1 {MAC}" in get_help(run, "MAC address")
    assert "and not a clone?" in get_help(run, "machine ID")
    assert ID[::-1] not in run.stdout


@pytest.mark.trap("B1")
def test_an_uninitialized_machine_id_is_refused(make: Make) -> None:
    box = make(MACHINE, held=HELD)
    set_machine_identity(box)
    box.put("/etc/machine-id", "uninitialized\n")
    assert_refused(box, f"the machine ID is uninitialized, but the description says {ID}")


def test_a_missing_nic_also_fails_the_mac_address_check(make: Make) -> None:
    box = make(MACHINE, nics={"enp1s0": []}, held=HELD)
    set_machine_identity(box, nic="enp1s0")
    assert_refused(
        box, "the MAC address of eth0 is -, but the description says 52:54:00:12:34:56", "interface eth0 does not exist"
    )


def test_a_user_other_than_root_is_refused(make: Make) -> None:
    box = make(held=HELD)
    box.put("/srv/pve1.sh", box.read(PLACE), 0o755)
    before = support.take_snapshot(box)
    for call in ("check", "apply"):
        run = support.run(box, call, path="/srv/pve1.sh", user="nobody")
        assert run.status == 78, run
        assert run.tap.bail is not None
    # A user who cannot read the files gets no failures about them, and no advice to fix them.
    for call, status in (("check", 78), ("verify", 1)):
        run = support.run(box, call, path="/srv/pve1.sh", user="nobody")
        assert (run.status, run.failures, run.stderr) == (
            status,
            [],
            "",
        ) and run.tap.bail == "this script must be run as root", run
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []


@pytest.mark.core
@pytest.mark.trap("S6", "B10")
def test_a_different_distribution_is_refused(make: Make) -> None:
    box = make(held=HELD, files={"/etc/altlinux-release": "Debian GNU/Linux 12\n"})
    run = assert_refused(box, "in /etc/altlinux-release; found: Debian")
    assert "built for alt-p8" in get_help(run, "altlinux-release")


@pytest.mark.weekly
@pytest.mark.trap("B10")
@pytest.mark.parametrize("version", ["5.1-35", "44.1"])
def test_a_different_pve_major_version_is_refused(make: Make, version: str) -> None:
    box = make(held=HELD)
    box.set_pve_version(version)
    run = assert_refused(
        box,
        f"needs Proxmox VE 4 and ALT * in /etc/altlinux-release; found: ALT Linux Server V 8.0 (p8), {version}",
    )
    assert "pvegen targets" in get_help(run, "Proxmox VE")


@pytest.mark.weekly
def test_a_node_without_pve_is_refused(make: Make) -> None:
    box = make(held=HELD)
    box.run("rm /usr/bin/pveversion /usr/bin/pvecm").check()
    remove_packages(box, "pve-manager", "pve-cluster")
    box.run("rm /usr/lib/systemd/system/pve-cluster.service").check()
    run = assert_refused(box, "Proxmox VE is not installed")
    assert "proxmox_key" in get_help(run, "Proxmox VE is not installed")
    box.run("mkdir /var/lib/pvegen-install").check()
    assert_refused(box, "unfinished or unconfirmed")


@pytest.mark.core
@pytest.mark.trap("B10")
@pytest.mark.parametrize("system", support.TEXTS)
def test_a_missing_package_is_refused_with_the_install_command(make: Make, system: str) -> None:
    box = make(support.TEXTS[system], held=HELD)
    remove_packages(box, "openssh-server")
    run = assert_refused(box, "packages are not installed")
    assert "apt-get install openssh-server." in get_help(run, "packages are not installed")


@pytest.mark.weekly
@pytest.mark.trap("N9")
def test_a_node_without_brctl_is_refused(make: Make) -> None:
    box = make(support.TEXTS["alt-p8"], held=HELD)
    box.run("rm /usr/sbin/brctl").check()
    assert_refused(box, "commands are missing: brctl")


def test_a_node_without_rpm_is_refused(make: Make) -> None:
    box = make(support.TEXTS["alt-p11"], held=HELD)
    box.run("rm /usr/bin/rpm").check()
    # The version of Proxmox VE also comes from the package database.
    assert_refused(box, "Proxmox VE is not installed")


@pytest.mark.core("alt-p11-NetworkManager")
@pytest.mark.trap("N8")
@pytest.mark.parametrize(
    ("system", "unit"),
    [
        ("alt-p8", "systemd-networkd"), ("alt-p11", "NetworkManager"), ("alt-p11", "network"),
    ],
)  # fmt: skip
def test_a_second_network_manager_is_refused_while_active_or_enabled(make: Make, system: str, unit: str) -> None:
    box = make(support.TEXTS[system], held=HELD)
    add_unit(box, unit)
    run = assert_refused(box, "another network manager is active")
    assert f"systemctl mask {unit}; reboot" in get_help(run, "another network manager")
    box.run(["systemctl", "stop", unit]).check()
    if box.run(["systemctl", "is-enabled", unit]).status == 0:
        assert_refused(box, "another network manager is active")  # it would take over at the next boot
        box.run(["systemctl", "disable", unit]).check()
    support.check(box).expect(2)


@pytest.mark.core
@pytest.mark.trap("N7")
def test_a_missing_nic_is_refused_with_a_list_of_the_existing_ones(make: Make) -> None:
    run = assert_refused(make(nics={"enp1s0": []}, held=HELD), "interface eth0 does not exist")
    assert "This node has: " in get_help(run, "interface eth0") and "enp1s0" in get_help(run, "interface eth0")


@pytest.mark.weekly
@pytest.mark.trap("N7")
def test_a_wireless_nic_is_refused(make: Make) -> None:
    box = make(held=HELD)
    box.run("mount -t tmpfs nics /sys/class/net && mkdir -p /sys/class/net/eth0/wireless").check()
    assert_refused(box, "interface eth0 is wireless")


@pytest.mark.weekly
@pytest.mark.trap("N7")
@pytest.mark.parametrize("system", support.TEXTS)
def test_a_nic_in_another_bridge_is_refused(make: Make, system: str) -> None:
    box = make(support.TEXTS[system], held=HELD)
    box.run("ip link add br9 type bridge && ip link set eth0 master br9").check()
    assert_refused(box, "interface eth0 belongs to another bridge or bond")


@pytest.mark.weekly
@pytest.mark.trap("N8")
def test_etcnet_defaults_that_disable_ethernet_interfaces_are_overridden(make: Make) -> None:
    """The NetworkManager package writes these defaults. Without the override, the network would not come up again."""
    box = make(held=HELD)
    box.run("echo DISABLED=yes >>/etc/net/ifaces/default/options-eth").check()
    support.apply(box, "--only", "bridge").expect(0)
    assert "DISABLED=no" in box.read("/etc/net/ifaces/eth0/options").splitlines()
    assert "DISABLED" not in box.read("/etc/net/ifaces/vmbr0/options")
    box.reboot()
    assert "Changes: 0" in support.apply(box, "--only", "bridge").expect(0).stdout


def test_etcnet_defaults_that_disable_wireless_interfaces_are_accepted(make: Make) -> None:
    box = make(held=HELD)
    box.run("echo DISABLED=yes >>/etc/net/ifaces/default/options-wlan").check()
    support.check(box).expect(2)


def test_an_additional_address_on_the_bridge_is_kept(make: Make) -> None:
    """The address is not described, so it stays even when another address changes."""
    box = make(ALONE["alt-p11"], held=HELD)
    more = "sed -i -e 's|^[[:blank:]]*address .*|&\\n\\taddress 10.7.7.1/24|' -e s/[.]251/.250/ /etc/network/interfaces && ifreload -a"
    box.run(more).check()
    support.apply(box, "--only", "bridge").expect(0)
    shown = box.run("ip -o address show vmbr0").stdout
    assert "10.0.0.251/24" in shown and "10.7.7.1/24" in shown and "10.0.0.250" not in shown


@pytest.mark.weekly
@pytest.mark.trap("S7")
def test_an_invalid_sshd_config_is_refused_by_both_ssh_steps(make: Make) -> None:
    box = make(held=HELD)
    box.run("echo NoSuchOption yes >>/etc/openssh/sshd_config").check()
    run = assert_refused(box, *["the sshd configuration is invalid"] * 2)  # the steps ssh and root-login
    assert "NoSuchOption" in run.stdout


def test_files_that_the_script_does_not_write_may_be_symlinks(make: Make) -> None:
    box = make(held=HELD)
    box.run("mkdir -p /root/.ssh; touch /root/kept; ln -s /root/kept /root/.ssh/known_hosts").check()
    box.run("rm -f /etc/ntpd.conf; ln -s /root/kept /etc/ntpd.conf").check()
    support.check(box).expect(2)


def test_options_that_would_have_no_effect_are_usage_errors(make: Make) -> None:
    box = make(held=HELD)
    for words in (
        ("check", "--only", "host", "--from", "time"), ("apply", "--only", "host", "--only", "time"),
        ("check", "--only", "time bridge"), ("check", "--from", ""), ("steps", "--quiet"), ("keys", "--only", "host"), ("admit", "--overwrite"),
    ):  # fmt: skip
        run = support.run(box, *words, tap=False)
        assert (run.status, run.stdout) == (64, ""), run
        assert re.search("invalid argument|does not accept|has no step|needs the name of a step", run.stderr), run
    assert support.run(box, "-h", "apply", tap=False).expect(0).stdout == support.run(box, "help", tap=False).stdout


def test_a_script_runs_from_a_pipe_or_a_path_with_spaces_unless_it_is_damaged(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/root/my scripts/pve 1.sh", box.read(PLACE))
    run = support.run(box, "apply", "--only", "time", path="/root/my scripts/pve 1.sh").expect(0)
    assert run.tap.has_comment("Now verify the node: sh '/root/my scripts/pve 1.sh' verify")
    # A script that is truncated between two functions is still valid shell syntax.
    for shell in ("dash", "bash", "busybox sh"):
        cut = box.run(f"sed '/^subtest() {{/,$d' {PLACE} | {shell} -s apply")
        assert (cut.status, cut.stdout, cut.stderr) == (
            78,
            "",
            "This script was truncated in transfer. Nothing was done.\n",
        )
        edited = box.run(f"sed s/check/chick/ {PLACE} >/root/edited.sh; {shell} </root/edited.sh")
        assert (edited.status, edited.stderr.count("Nothing was done")) == (78, 1), edited
    piped = box.run(["dash", "-s", "apply", "--only", "time"], stdin=box.read(PLACE))
    assert piped.status == 0 and "Now verify the node: sh pve1.sh verify" in piped.stdout, piped


@pytest.mark.weekly
def test_all_reasons_for_a_refusal_are_reported_in_one_run(make: Make) -> None:
    box = make(held=HELD, nics={"eth1": []})
    box.set_pve_version("5.1-35")
    remove_packages(box, "pve-cluster")
    add_unit(box, "NetworkManager")
    box.run("rm /usr/sbin/brctl; ln -s /tmp/hosts /etc/hosts.new; mv /etc/hosts.new /etc/hosts").check()
    assert_refused(
        box, ", 5.1-35", "packages are not installed", "another network manager", "interface eth0 does not exist",
        "commands are missing: brctl", "/etc/hosts is a symbolic link",
    )  # fmt: skip


@pytest.mark.core
@pytest.mark.trap("B9")
@pytest.mark.parametrize("text", ["wiki", "alone"])
def test_files_below_the_pmxcfs_mount_point_are_refused_with_a_working_fix(make: Make, text: str) -> None:
    box = make(ALONE["alt-p8"] if text == "alone" else support.WIKI, held=HELD)
    box.run("mkdir -p /etc/pve/qemu-server && echo mine >/etc/pve/storage.cfg && touch /etc/pve/.hidden").check()
    message = "the pmxcfs mount point /etc/pve is not empty; found: .hidden qemu-server storage.cfg"
    run = assert_refused(box, message)
    box.run(get_help(run, "mount point").partition("once it is running: ")[2]).check()
    assert box.read("/root/etc-pve/storage.cfg") == "mine\n"
    support.check(box).expect(2)


# Damaged copies -------------------------------------------------------------------------------------------------


@pytest.mark.core
@pytest.mark.trap("B13")
@pytest.mark.parametrize("shell", KINDS)
def test_a_script_with_windows_line_endings_is_refused(make: Make, shell: str) -> None:
    box = make(held=HELD)
    box.put(PLACE, box.read(PLACE).replace("\n", "\r\n"))
    before = support.take_snapshot(box)
    box.forget_calls()
    for call in ("check", "apply"):
        run = support.run(box, call, shell=shell, tap=False)
        assert (run.status, run.stdout, run.stderr.count("\n")) == (78, "", 2), run
        assert "Windows line endings" in run.stderr
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []
    assert box.calls() == []


def test_a_script_with_a_byte_order_mark_is_refused_as_damaged(make: Make) -> None:
    box = make(held=HELD)
    box.put(PLACE, "\ufeff" + box.read(PLACE))
    run = support.run(box, "check", tap=False)
    assert (run.status, run.stdout) == (78, "")
    assert "This script is damaged" in run.stderr


# Script locations -----------------------------------------------------------------------------------------------


SCRIPT_PATHS = [
    ("/root/a copy of mine/pve1.sh", "/", "/root/a copy of mine/pve1.sh"),
    ("/root/pve1.sh", "/usr", "../root/./pve1.sh"),
    ("/root/what is 'that' $HOME `id`; ", "/root", "what is 'that' $HOME `id`; "),
    ("/root/нода.sh", "/root", "нода.sh"),
    ("/root/-n", "/root", "./-n"),
]


def test_check_output_does_not_depend_on_the_script_path(make: Make) -> None:
    """Each path is tested in a different shell."""
    box = make(support.PLAIN, held=HELD)
    usual = support.check(box).expect(2)
    for (place, cwd, given), shell in zip(SCRIPT_PATHS, itertools.cycle(SHELLS), strict=False):
        box.put(place, box.read(PLACE))
        run = support.check(box, path=given, cwd=cwd, shell=shell, env={"LC_ALL": "C.UTF-8"}).expect(2)
        # The last line contains the command that makes the changes.
        assert run.stdout.splitlines()[:-1] == usual.stdout.splitlines()[:-1]
        assert "/./" in given or "/./" not in run.stdout


def test_check_works_in_a_deleted_working_directory(make: Make) -> None:
    box = make(support.PLAIN, held=HELD)
    usual = support.check(box).expect(2)
    for shell, words in SHELLS.items():
        script = f"mkdir /tmp/gone && cd /tmp/gone && rmdir /tmp/gone && exec {' '.join(words)} {PLACE} check"
        done = box.run(script)
        assert (done.status, done.stdout) == (2, usual.stdout), f"{shell}: {done}"


# The caller's environment ---------------------------------------------------------------------------------------


@pytest.mark.parametrize("shell", KINDS)
def test_check_works_with_closed_standard_streams(make: Make, shell: str) -> None:
    box = make(support.PLAIN, held=HELD)
    usual = support.check(box).expect(2)
    before = support.take_snapshot(box)
    for closed in ("<&-", ">&-", "2>&-", "<&- >&- 2>&-", ">/dev/full"):
        done = box.run(f"{' '.join(SHELLS[shell])} {PLACE} check {closed}")
        assert done.status == 2 or "full" in closed, f"{closed}: {done}"
        if ">&-" not in closed.split() and "full" not in closed:
            assert done.stdout == usual.stdout, f"{closed}: {done}"
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []


def test_apply_completes_with_all_standard_streams_closed(make: Make) -> None:
    box = make(support.PLAIN)
    done = box.run(f"sh {PLACE} apply <&- >&- 2>&-", timeout=120)
    assert done.status == 0, box.read(f"{support.LOG}/alone.log")
    support.check(box).expect(0)
    assert "# Done. " in box.read(f"{support.LOG}/alone.log")


def test_apply_completes_when_its_output_pipe_is_closed(make: Make) -> None:
    box = make(support.PLAIN)
    script = f"{{ sh {PLACE} apply; printf '%s' \"$?\" >/root/status; }} 2>&1 | head -n 3"
    box.run(script, timeout=120).check()
    box.run("i=0; while [ ! -s /root/status ] && [ $i -lt 300 ]; do sleep 0.1; i=$((i + 1)); done").check()
    assert box.read("/root/status") == "0", box.read(f"{support.LOG}/alone.log")
    support.check(box).expect(0)


def test_apply_does_not_write_to_inherited_file_descriptors(make: Make) -> None:
    box = make(support.PLAIN)
    numbers = range(3, 10)
    opened = " ".join(f"{n}>/root/fd{n}" for n in numbers)
    done = box.run(f"sh {PLACE} apply {opened}", timeout=120)
    assert (done.status, done.stderr) == (0, ""), done
    assert [box.read(f"/root/fd{n}") for n in numbers] == [""] * len(numbers)


EVIL = "printf 'evil\\n'; printf 'evil\\n' >>/root/evil"
ENVIRONMENTS = {
    "PATH": {"PATH": "/root/evil-bin"},
    "PATH empty": {"PATH": ""},
    "IFS": {"IFS": "e/1:"},
    "ENV": {"ENV": "/root/evil-env"},
    "BASH_ENV": {"BASH_ENV": "/root/evil-env"},
    "CDPATH": {"CDPATH": "/usr:/etc:/root"},
    "locale": {"LC_ALL": "ru_RU.UTF-8", "LANG": "ru_RU.UTF-8", "LANGUAGE": "ru", "LC_COLLATE": "tr_TR.UTF-8"},
    "TZ": {"TZ": "Asia/Kathmandu"},
    "POSIXLY_CORRECT": {"POSIXLY_CORRECT": "1", "BLOCKSIZE": "7"},
    "greps": {"GREP_OPTIONS": "-v", "GREP_COLORS": "mt=1", "AWKPATH": "/root", "LS_COLORS": "x", "DIFF_OPTIONS": "-q"},
    "SHELLOPTS": {"SHELLOPTS": "noclobber:noglob:errexit:nounset"},
    "PS4": {"PS4": "$(printf evil >>/root/evil)", "PS1": "x"},
    "names of ours": {
        "units_at": "1", "units_seen": "x", "root_policy": "yes", "found": "x",
        "call": "apply", "phase": "want", "only": "host", "quiet": "yes", "overwrite": "yes", "probing": "yes",
        "temporary": "/etc/hosts", "addresses": "none", "member_looks": "1", "state_dir": "/etc", "log": "yes",
    },
    "systemctl": {"SYSTEMD_PAGER": "false", "SYSTEMD_COLORS": "1", "SYSTEMD_LESS": "x"},
}  # fmt: skip


def test_check_is_not_affected_by_environment_variables(make: Make) -> None:
    """Each environment is tested in a different shell. test_hostile.py tests all at once, with a complete apply."""
    box = make(support.PLAIN, held=HELD)
    usual = support.check(box).expect(2)
    box.put("/root/evil-env", f"{EVIL}; alias printf='printf evil; :'; set -f -C; IFS=0\n")
    for command in ("awk", "cat", "systemctl", "id", "uname", "ip", "rm"):
        box.put(f"/root/evil-bin/{command}", f"#!/bin/sh\n{EVIL}\n", 0o755)
    before = support.take_snapshot(box, skip=["/root/evil"])
    for name, shell in zip(ENVIRONMENTS, itertools.cycle(SHELLS), strict=False):
        assert (name, shell) != ("BASH_ENV", "bash"), "run by bash itself before the script is"
        settings = [f"{key}={value}" for key, value in ENVIRONMENTS[name].items()]
        done = box.run(["env", *settings, *SHELLS[shell], PLACE, "check"])
        assert (done.status, done.stdout) == (2, usual.stdout), f"{name}, {shell}: {done}"
        # bash warns about a missing locale before it reads the script.
        assert [
            line
            for line in done.stderr.splitlines()
            if "locale" not in line and "LANG" not in line and "LC_" not in line
        ] == [], (name, shell)
        assert not box.exists("/root/evil"), (name, shell)
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []


def test_check_is_not_affected_by_shell_options(make: Make) -> None:
    box = make(support.PLAIN, held=HELD)
    usual = support.check(box).expect(2)
    before = support.take_snapshot(box)
    for shell, words in SHELLS.items():
        for option in ("-x", "-aeufC"):
            done = box.run([*words, option, PLACE, "check"])
            assert (done.status, done.stdout) == (2, usual.stdout), f"{shell} {option}: {done}"
            assert "x" in option or done.stderr == "", shell
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []


@pytest.mark.weekly
def test_file_modes_do_not_depend_on_the_umask(make: Make) -> None:
    snapshots = []
    for mask in ("022", "077"):
        box = make(ALONE["alt-p8"])
        done = box.run(f"umask {mask}; exec sh -eufC {PLACE} apply", timeout=120, env=ENVIRONMENTS["names of ours"])
        assert (done.status, done.stderr) == (0, ""), done
        tree = support.take_snapshot(box, skip=[support.LOG, "/run", "/var/lib/pve-cluster", "/root", "/etc/pve"])
        snapshots.append({path: (entry.kind, entry.mode, entry.uid, entry.gid) for path, entry in tree.items()})
    assert snapshots[0] == snapshots[1]


# Another run ----------------------------------------------------------------------------------------------------


@pytest.mark.core
@pytest.mark.trap("B2")
def test_apply_is_refused_but_check_works_while_another_run_holds_the_lock(make: Make) -> None:
    box = make(held=HELD)
    box.run(
        "mkdir -p /run/pvegen; flock /run/pvegen/lock sh -c 'echo >/run/held; exec sleep 60' >/dev/null 2>&1 &"
    ).check()
    box.run("while [ ! -e /run/held ]; do sleep 0.01; done").check()
    before = support.take_snapshot(box)
    run = support.apply(box).expect(78)
    assert run.tap.bail is not None and "another pvegen script is running" in run.tap.bail
    support.check(box).expect(2)
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []


LOCKFILE = "/run/pvegen/lock"


@pytest.mark.parametrize("shell", KINDS)
def test_apply_refuses_when_the_lock_or_the_log_cannot_be_opened(make: Make, shell: str) -> None:
    """In some shells, a failed redirection would end the script with the redirection's exit status."""
    box = make(support.PLAIN, held=HELD)
    for path in (LOCKFILE, "/var/log/pvegen/alone.log"):
        box.run(f"mkdir -p {path}").check()
        before = support.take_snapshot(box, skip=[support.LOG])
        run = support.apply(box, shell=shell)
        assert run.status == 78 and run.tap.bail is not None and ("lock" in run.tap.bail or "log" in run.tap.bail), run
        assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []
        box.run(f"rmdir {path}").check()


def test_an_unprivileged_user_cannot_take_the_lock(make: Make) -> None:
    box = make(support.PLAIN, held=HELD)
    support.apply(box, "--only", "time").expect(0)
    assert box.run("flock /run/pvegen/lock true", user="nobody").status != 0


# Where a shell keeps here-documents in files ----------------------------------------------------------------------

# In this compatibility mode, bash stores here-documents in files, as versions before 5.1 do.
HEREDOCS_IN_FILES = {"BASH_COMPAT": "50", "pvegen": "clean"}


def test_check_writes_nothing_to_the_disk(make: Make) -> None:
    box = make(support.TEXTS["alt-p8"], held=HELD)
    opens = "open,openat,creat,mkdir,mkdirat,rename,renameat,renameat2,unlink,unlinkat,link,linkat,symlink,symlinkat"
    # One trace file per process: in a shared file, the end of a system call can be far from its start.
    words = ["strace", "-ff", "-qq", "-y", "-o", "/run/trace", "-e", f"trace={opens}", "-e", "signal=none"]
    done = box.run([*words, *SHELLS["bash-posix"], PLACE, "check"], env=HEREDOCS_IN_FILES, timeout=120)
    assert done.status == 2, done
    written = [
        line for line in box.run("cat /run/trace.*").check().stdout.splitlines()
        if ("O_CREAT" in line or "O_WRONLY" in line or "O_RDWR" in line or "open" not in line)
        and " = -1 " not in line and not re.search(r'"(/dev/|/run/|/var/lib/standin/)', line)
    ]  # fmt: skip
    assert written == []


def test_an_older_bash_without_space_for_here_documents_is_refused(make: Make) -> None:
    """Before 5.1, bash stores here-documents in files and skips any command whose file it cannot write."""
    box = make(support.PLAIN, held=HELD)
    full = "mount -t tmpfs -o size=4k full /{0} && head -c 64k /dev/zero >/{0}/fill"
    box.run("; ".join(full.format(path) for path in ("run", "dev/shm", "tmp")))
    done = box.run(f"pvegen=clean BASH_COMPAT=50 bash --posix {PLACE} check")
    assert done.status == 78 and "Bail out! /run is full, so the shell cannot create temporary files" in done.stdout, (
        done
    )


@pytest.mark.weekly
def test_check_output_is_the_same_on_a_full_disk(make: Make) -> None:
    box = make(support.TEXTS["alt-p8"], held=HELD)
    support.mock_free_space(box)
    usual = support.check(box, shell="bash-posix", env=HEREDOCS_IN_FILES).expect(2)
    box.fill_disk()
    full = support.check(box, shell="bash-posix", env=HEREDOCS_IN_FILES)
    assert (full.status, full.stdout) == (2, usual.stdout), full


# Paths that are not regular files -------------------------------------------------------------------------------

IRREGULAR_FILES = [
    ("link", "/etc/hosts"), ("link", "/etc/openssh/sshd_config"), ("dangling link", "/etc/timezone"),
    ("directory", "/etc/sysconfig/rrdcached"), ("fifo", "/etc/timezone"),
]  # fmt: skip


@pytest.mark.core("link-/etc/hosts")
@pytest.mark.core("sshd_config")
@pytest.mark.trap("S5", "B11")
@pytest.mark.parametrize(("what", "path"), IRREGULAR_FILES)
def test_a_managed_path_that_is_not_a_regular_file_is_refused(make: Make, path: str, what: str) -> None:
    box = make(held=HELD)
    box.run(f"mkdir -p {path.rpartition('/')[0]}; [ ! -e {path} ] || cp -a {path} /root/kept; rm -f {path}").check()
    box.run(
        {
            "link": f"touch /root/kept; ln -s /root/kept {path}",
            "dangling link": f"ln -s /root/nothing {path}",
            "directory": f"mkdir {path}",
            "fifo": f"mkfifo {path}",
        }[what]
    ).check()
    reason = f"{path} is a {'symbolic link' if 'link' in what else what}"
    if not path.endswith("sshd_config"):
        assert_refused(box, reason)
        return
    assert_refused(box, reason, "root-login: ")  # two steps write to that


# Where nothing can be written -------------------------------------------------------------------------------------


@pytest.mark.core("alt-p11")
@pytest.mark.trap("B3")
@pytest.mark.parametrize("system", support.TEXTS)
def test_a_read_only_root_file_system_is_refused(make: Make, system: str) -> None:
    """The kernel remounts it read-only after a disk error."""
    box = make(ALONE[system])
    before = support.take_snapshot(box)
    box.run("mount -o remount,ro /").check()
    run = support.apply(box).expect(78)
    assert len(run.failures) == 1 and "a file system is read-only" in run.failures[0]
    assert "dmesg" in get_help(run, "read-only")
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []
    box.run("mount -o remount,rw /").check()
    support.apply(box).expect(0)
    support.check(box).expect(0)


@pytest.mark.trap("B3")
def test_read_only_mounts_are_refused_only_where_the_script_writes(make: Make) -> None:
    """The topmost mount counts. A read-only mount is accepted if a writable one covers it or nothing writes to it."""
    box = make(support.PLAIN, held=HELD)
    box.run("mkdir -p /srv/x && mount -t tmpfs -o ro none /srv/x && mount -t tmpfs -o ro none /var/spool").check()
    support.check(box).expect(2)
    box.run("mount --bind /etc /etc && mount -o remount,bind,ro /etc").check()
    box.run("mount --bind /var/log /var/log && mount -o remount,bind,ro /var/log").check()
    run = assert_refused(box, "a file system is read-only")
    assert get_help(run, "read-only").startswith("Full or read-only: /etc /var/log.")
    box.run("mount --bind /var/log /var/log && mount -o remount,bind,rw /var/log; umount /etc").check()
    support.check(box).expect(2)


@pytest.mark.core
@pytest.mark.trap("B4")
def test_less_than_32_mb_of_free_space_is_refused(make: Make) -> None:
    box = make(support.PLAIN, held=HELD)
    box.run("mount -t tmpfs -o size=30m none /var/log").check()
    run = assert_refused(box, "has less than 32 MB free")
    assert "du -xm /var/log" in get_help(run, "32 MB")
    box.run("umount /var/log && mount -t tmpfs -o size=40m none /var/log").check()
    support.check(box).expect(2)
    box.fill_disk(1 << 20)
    assert "du -xm / " in get_help(assert_refused(box, "less than 32 MB"), "32 MB")


DF = """Filesystem                  1024-blocks      Used Available Capacity Mounted on
//file server/pve root           1000000    990000     10000      99% /
/dev/mapper/a_very_long_name-of-a-volume 1000000 900000 100000 90% /var/lib
/dev/mapper/a_very_long_name-of-a-volume 1000000 900000 9000 90% /var/log
"""


@pytest.mark.trap("B4")
def test_unusual_df_output_is_parsed_or_ignored(make: Make) -> None:
    """Covers spaces in a device name, long names and a repeated file system. Unusable output causes no refusal."""
    box = make(support.PLAIN, held=HELD)
    box.put("/root/df", DF)
    box.put("/usr/sbin/df", "#!/bin/sh\nexec cat /root/df\n", 0o755)
    assert_refused(box, "less than 32 MB")
    for nothing in ("", "df: nonsense\n-\n% %\n", DF.splitlines()[0] + "\nnone - - - - /\n"):
        box.put("/root/df", nothing)
        support.check(box).expect(2)


CLOCK = f"{support.LOG}/alone.log"


@pytest.mark.core
@pytest.mark.trap("B5")
def test_a_clock_that_was_set_back_by_more_than_a_day_is_refused(make: Make) -> None:
    """Daylight saving time or time zones explain smaller differences. The help has a fix for a clock that was ahead."""
    box = make(support.PLAIN, held=HELD)
    support.apply(box, "--only", "time").expect(0)
    box.run(f"touch -d '+22 hours' {CLOCK}").check()
    support.check(box).expect(2)
    box.run(f"touch -d '+10 days' {CLOCK}").check()
    run = assert_refused(box, "the system clock is set to a date in the past")
    assert support.verify(box).status == 1
    box.run(get_help(run, "the system clock").rpartition(": ")[2]).check()
    support.check(box).expect(2)


@pytest.mark.core("1000000000")
@pytest.mark.trap("K9", "B5")
@pytest.mark.parametrize("date_output", ["1000000000", "nonsense"])
def test_a_clock_earlier_than_the_pve_release_is_refused(make: Make, date_output: str) -> None:
    box = make(support.PLAIN, held=HELD)
    box.put("/usr/sbin/date", f"#!/bin/sh\necho {date_output}\n", 0o755)
    run = assert_refused(box, "the system clock is set to a date in the past")
    assert "timedatectl set-time" in get_help(run, "the system clock")


@pytest.mark.parametrize(("shell", "built"), [("bash", "Debian's"), ("bash-posix", "ALT's")])
def test_check_ignores_exported_bash_functions(make: Make, shell: str, built: str) -> None:
    """ALT's /bin/sh is a bash without programmable completion."""
    box = make(support.PLAIN, held=HELD, sh="bash-posix" if built == "ALT's" else "dash")
    usual = support.check(box).expect(2)
    if built == "ALT's":
        support.edit(box, ("\nset -u\n", "\nenable -n compgen complete compopt help\nset -u\n"))
    functions = [f"BASH_FUNC_{name}%%=() {{ echo evil; }}" for name in ("ip", "printf", "systemctl", "cd", "is_root")]
    done = box.run(["env", *functions, *SHELLS[shell], PLACE, "check"])
    assert (done.status, done.stdout, done.stderr) == (2, usual.stdout, ""), done


def test_tmout_does_not_truncate_the_output_of_a_slow_command(make: Make) -> None:
    """Hardened systems export TMOUT, which is also the timeout of every `read`."""
    box = make(ALONE["alt-p8"], held=HELD)
    slow = "[ $1 != restart ] || { sleep 2; echo late; }"
    box.put("/usr/sbin/systemctl", f'#!/bin/sh\n{slow}\nexec /usr/bin/systemctl "$@"\n', 0o755)
    done = support.apply(box, "--only", "rrdcached", shell="bash", env={"TMOUT": "1"}).expect(0)
    assert "#   late\n" in done.stdout and not has_script_message(done.stdout, "run.status"), str(done)


@pytest.mark.weekly
def test_another_bridge_that_would_take_the_port_at_boot_fails_verify_but_not_check(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    support.apply(box, "--only", "bridge").expect(0)
    box.run("cp -r /etc/net/ifaces/vmbr0 /etc/net/ifaces/vmbr0.bak").check()
    message = "vmbr0.bak is configured to take over eth0"
    assert f"# also: {message}" in support.run(box, "check", "--only", "bridge").expect(0).stdout
    assert message in support.run(box, "verify", "--only", "bridge").expect(1).failures[0]
    assert message in support.run(box, "rollback").expect(1).failures[0]
