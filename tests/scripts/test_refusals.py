"""Where a script refuses: status 78, the node untouched, and all reasons in one go; and where it does not mind."""

from __future__ import annotations

import itertools
import re
from typing import Any

import pytest
from sandbox import KINDS, SHELLS, Sandbox

from . import support
from .conftest import Make
from .support import PLACE, Run

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
ALONE = {system: support.ONE.format(target=system) for system in support.TEXTS}


def refused(box: Sandbox, *reasons: str, script: str = PLACE, noisy: bool = False, **more: Any) -> Run:
    """Runs check and apply; both have to refuse for just these reasons (parts of descriptions) and touch nothing.

    noisy: the programs that look may complain beside that. Gives the run of apply.
    """
    before = support.picture(box)
    box.forget_calls()
    for call in ("check", "apply"):
        run = support.run(box, call, path=script, **more)
        assert run.status == 78 and run.tap.bail is not None, run
        assert noisy or run.stderr == "", run
        assert support.untouched(before, support.picture(box)) == []
        assert support.unit_calls(box) == []
        if run.failures:
            assert len(run.failures) == len(reasons), run.stdout
            for reason, failure in zip(reasons, run.failures, strict=True):
                assert reason in failure
        else:
            assert any(reason in run.tap.bail for reason in reasons)
    return run


def advice(run: Run, part: str) -> str:
    """What the run says is to be done about the one failure with PART in it."""
    return run.tap.find(part).yaml["help"]


def add_unit(box: Sandbox, name: str, **keys: str) -> None:
    """A native unit, enabled and running."""
    lines = ["[Unit]", f"Description={name}", "[Service]", "Type=simple", *(f"{k}={v}" for k, v in keys.items())]
    text = "\n".join([*lines, "[Install]", "WantedBy=multi-user.target", ""])
    box.put(f"/usr/lib/systemd/system/{name}.service", text)
    box.run(f"systemctl enable {name} && systemctl start {name}").check()


def without_package(box: Sandbox, *names: str) -> None:
    kept = [line for line in box.read("/var/lib/standin/packages").splitlines() if line.split()[0] not in names]
    box.put("/var/lib/standin/packages", "".join(f"{line}\n" for line in kept))


# The wrong place ------------------------------------------------------------------------------------------------


@pytest.mark.ci("pve9")
@pytest.mark.trap("B1")
@pytest.mark.parametrize("hostname", ["pve9"])
def test_another_host(make: Make, hostname: str) -> None:
    box = make(hostname=hostname, held=HELD)
    run = refused(box, f"this script is for pve1, but this host is {hostname.split('.')[0]}")
    assert run.tap.bail is not None and "pve1" in run.tap.bail


MAC, ID = "52:54:00:12:34:56", "3c9a1f0e7b5d4826a1b2c3d4e5f60718"
MACHINE = support.changed(
    ALONE["alt-p8"], ('name = "pve1"', f'name = "pve1"\nmac = "{MAC.upper()}"\nmachine_id = "{ID}"')
)


def be_machine(box: Sandbox, mac: str = MAC, machine_id: str = f"{ID}\n", nic: str = "eth0") -> None:
    box.put("/etc/machine-id", machine_id)
    box.run(["ip", "link", "set", nic, "address", mac]).check()


def test_the_described_machine(make: Make) -> None:
    box = make(MACHINE, held=HELD)
    be_machine(box)
    run = support.check(box).expect(2)
    assert run.tap.find(f"the MAC address of eth0 is {MAC}").ok and run.tap.find(f"the machine ID is {ID}").ok


def test_the_described_machine_with_its_bridge(make: Make) -> None:
    """The bridge takes the NIC's address, and may be given another; the NIC's own is what counts."""
    box = make(MACHINE, held=HELD)
    be_machine(box)
    support.apply(box, "--only", "bridge").expect(0)
    box.run("ip link set vmbr0 address 52:54:00:99:99:99").check()
    assert support.check(box).tap.find("the MAC address of eth0 is").ok


def test_a_nic_in_a_bond_has_its_own_address_still(make: Make) -> None:
    """In a bond all NICs show the bond's address; the kernel keeps each one's own beside it."""
    bonds = 'nic = "bond0"\n[[node.bond]]\nname = "bond0"\nnics = ["eth0", "eth1"]\n'
    text = support.changed(MACHINE, ('nic = "eth0"', bonds))
    box = make(text, nics={"eth0": ["10.0.0.251/24"], "eth1": []}, held=HELD)
    be_machine(box, "52:54:00:00:00:01")
    box.run("mkdir /run/net && cp -a /sys/class/net/. /run/net/ && mount --bind /run/net /sys/class/net").check()
    box.run("for n in eth0 eth1; do rm /run/net/$n; mkdir -p /run/net/$n/bonding_slave; done").check()
    box.run("for n in eth0 eth1; do echo 52:54:00:00:00:01 >/run/net/$n/address; done").check()
    box.put("/run/net/eth0/bonding_slave/perm_hwaddr", "52:54:00:00:00:01\n")
    box.put("/run/net/eth1/bonding_slave/perm_hwaddr", f"{MAC}\n")
    box.put("/etc/machine-id", ID)
    assert support.check(box).tap.find(f"the MAC address of eth0 eth1 is {MAC}").ok
    box.put("/run/net/eth1/bonding_slave/perm_hwaddr", "52:54:00:00:00:02\n")
    refused(box, f"is 52:54:00:00:00:01 52:54:00:00:00:02, but the description says {MAC}")


@pytest.mark.trap("B1")
def test_another_machine_of_the_same_name(make: Make) -> None:
    box = make(MACHINE, held=HELD, nics={"eth0": ["10.0.0.251/24"], "eth1": []})
    be_machine(box, "52:54:00:aa:bb:cc", f"{ID[::-1]}\n")
    box.run(["ip", "link", "set", "eth1", "address", MAC]).check()
    run = refused(
        box, f"is 52:54:00:aa:bb:cc, but the description says {MAC}", f"the machine ID is {ID[::-1]}, but the description says {ID}"
    )  # fmt: skip
    assert f"ip link | grep -B 1 {MAC}" in advice(run, "MAC address")
    assert "and not a clone?" in advice(run, "machine ID")


@pytest.mark.trap("B1")
def test_a_machine_without_an_id(make: Make) -> None:
    box = make(MACHINE, held=HELD)
    be_machine(box)
    box.put("/etc/machine-id", "uninitialized\n")
    refused(box, f"the machine ID is uninitialized, but the description says {ID}")


def test_the_nic_of_the_described_machine_is_missing(make: Make) -> None:
    box = make(MACHINE, nics={"enp1s0": []}, held=HELD)
    be_machine(box, nic="enp1s0")
    refused(
        box, "the MAC address of eth0 is -, but the description says 52:54:00:12:34:56", "interface eth0 does not exist"
    )


def test_another_user(make: Make) -> None:
    box = make(held=HELD)
    box.put("/srv/pve1.sh", box.read(PLACE), 0o755)
    before = support.picture(box)
    for call in ("check", "apply"):
        run = support.run(box, call, path="/srv/pve1.sh", user="nobody")
        assert run.status == 78, run
        assert run.tap.bail is not None
    # Who cannot read the files is told of no faults in them, and given no advice to mend those.
    for call, status in (("check", 78), ("verify", 1)):
        run = support.run(box, call, path="/srv/pve1.sh", user="nobody")
        assert (run.status, run.failures, run.stderr) == (
            status,
            [],
            "",
        ) and run.tap.bail == "this script must be run as root", run
    assert support.untouched(before, support.picture(box)) == []


@pytest.mark.ci
@pytest.mark.trap("S6", "B10")
def test_another_release(make: Make) -> None:
    box = make(held=HELD, files={"/etc/altlinux-release": "Debian GNU/Linux 12\n"})
    run = refused(box, "in /etc/altlinux-release; found: Debian")
    assert "built for alt-p8" in advice(run, "altlinux-release")


@pytest.mark.trap("B10")
@pytest.mark.parametrize("version", ["5.1-35/722cc488", "44.1/0"])
def test_another_series(make: Make, version: str) -> None:
    box = make(held=HELD, settings={"pve-version": version})
    run = refused(
        box,
        f"needs Proxmox VE 4 and ALT * in /etc/altlinux-release; found: ALT Linux Server V 8.0 (p8), {version.split('/')[0]}",
    )
    assert "pvegen targets" in advice(run, "Proxmox VE")


def test_no_pve(make: Make) -> None:
    box = make(held=HELD)
    box.run("rm /usr/bin/pveversion /usr/bin/pvecm").check()
    without_package(box, "pve-manager", "pve-cluster")
    box.run("rm /usr/lib/systemd/system/pve-cluster.service").check()
    run = refused(
        box, "needs Proxmox VE 4 and ALT * in /etc/altlinux-release; found: ", "packages are not installed: ",
        "unit pve-cluster does not exist",
    )  # fmt: skip
    assert "is not installed yet" in advice(run, "needs Proxmox VE 4")
    assert "apt-get install pve-manager pve-cluster" in advice(run, "packages are not installed")


@pytest.mark.ci
@pytest.mark.trap("B10")
@pytest.mark.parametrize("system", support.TEXTS)
def test_a_package_is_missing(make: Make, system: str) -> None:
    box = make(support.TEXTS[system], held=HELD)
    without_package(box, "openssh-server")
    run = refused(box, "packages are not installed")
    assert "apt-get install openssh-server." in advice(run, "packages are not installed")


@pytest.mark.trap("N9")
def test_brctl_is_missing(make: Make) -> None:
    box = make(support.TEXTS["alt-p8"], held=HELD)
    box.run("rm /usr/sbin/brctl").check()
    refused(box, "commands are missing: brctl")


def test_rpm_is_missing(make: Make) -> None:
    box = make(support.TEXTS["alt-p11"], held=HELD)
    box.run("rm /usr/bin/rpm").check()
    refused(box, "packages are not installed")


@pytest.mark.ci("alt-p11-NetworkManager")
@pytest.mark.trap("N8")
@pytest.mark.parametrize(
    ("system", "unit"),
    [
        ("alt-p8", "systemd-networkd"), ("alt-p11", "NetworkManager"), ("alt-p11", "network"),
    ],
)  # fmt: skip
def test_a_second_network_manager(make: Make, system: str, unit: str) -> None:
    box = make(support.TEXTS[system], held=HELD)
    add_unit(box, unit)
    run = refused(box, "another network manager is active")
    assert f"systemctl mask {unit}; reboot" in advice(run, "another network manager")
    box.run(["systemctl", "stop", unit]).check()
    if box.run(["systemctl", "is-enabled", unit]).status == 0:
        refused(box, "another network manager is active")  # it would take over at the next boot
        box.run(["systemctl", "disable", unit]).check()
    support.check(box).expect(2)


@pytest.mark.ci
@pytest.mark.trap("N7")
def test_the_nic_is_missing(make: Make) -> None:
    run = refused(make(nics={"enp1s0": []}, held=HELD), "interface eth0 does not exist")
    assert "This node has: " in advice(run, "interface eth0") and "enp1s0" in advice(run, "interface eth0")


@pytest.mark.trap("N7")
def test_the_nic_is_wireless(make: Make) -> None:
    box = make(held=HELD)
    box.run("mount -t tmpfs nics /sys/class/net && mkdir -p /sys/class/net/eth0/wireless").check()
    refused(box, "interface eth0 is wireless")


@pytest.mark.trap("N7")
@pytest.mark.parametrize("system", support.TEXTS)
def test_the_nic_is_in_another_bridge(make: Make, system: str) -> None:
    box = make(support.TEXTS[system], held=HELD)
    box.run("ip link add br9 type bridge && ip link set eth0 master br9").check()
    refused(box, "interface eth0 belongs to another bridge or bond")


@pytest.mark.trap("N8")
def test_etcnet_s_defaults_turn_interfaces_off(make: Make) -> None:
    """As NetworkManager's package writes them: the network would not come up again, but for what ours say."""
    box = make(held=HELD)
    box.run("echo DISABLED=yes >>/etc/net/ifaces/default/options-eth").check()
    support.apply(box, "--only", "bridge").expect(0)
    assert "DISABLED=no" in box.read("/etc/net/ifaces/eth0/options").splitlines()
    assert "DISABLED" not in box.read("/etc/net/ifaces/vmbr0/options")
    box.reboot()
    assert "Changes: 0" in support.apply(box, "--only", "bridge").expect(0).stdout


def test_etcnet_s_defaults_for_what_no_bridge_is_made_of(make: Make) -> None:
    box = make(held=HELD)
    box.run("echo DISABLED=yes >>/etc/net/ifaces/default/options-wlan").check()
    support.check(box).expect(2)


def test_a_further_address_is_not_lost(make: Make) -> None:
    """It is not described, and so it stays, also where another one changes."""
    box = make(ALONE["alt-p11"], held=HELD)
    more = "sed -i -e 's|^[[:blank:]]*address .*|&\\n\\taddress 10.7.7.1/24|' -e s/[.]251/.250/ /etc/network/interfaces && ifreload -a"
    box.run(more).check()
    support.apply(box, "--only", "bridge").expect(0)
    shown = box.run("ip -o address show vmbr0").stdout
    assert "10.0.0.251/24" in shown and "10.7.7.1/24" in shown and "10.0.0.250" not in shown


@pytest.mark.trap("S7")
def test_a_broken_sshd_config_is_no_policy(make: Make) -> None:
    box = make(held=HELD)
    box.run("echo NoSuchOption yes >>/etc/openssh/sshd_config").check()
    run = refused(box, *["the sshd configuration is invalid"] * 2)  # the steps ssh and root-login
    assert "NoSuchOption" in run.stdout


def test_files_that_nothing_is_written_to_may_be_links(make: Make) -> None:
    box = make(held=HELD)
    box.run("mkdir -p /root/.ssh; touch /root/kept; ln -s /root/kept /root/.ssh/known_hosts").check()
    box.run("rm -f /etc/ntpd.conf; ln -s /root/kept /etc/ntpd.conf").check()
    support.check(box).expect(2)


def test_options_that_would_do_nothing(make: Make) -> None:
    box = make(held=HELD)
    for words in (
        ("check", "--only", "host", "--from", "time"), ("apply", "--only", "host", "--only", "time"),
        ("check", "--only", "time bridge"), ("check", "--from", ""), ("steps", "--quiet"), ("keys", "--only", "host"), ("admit", "--overwrite"),
    ):  # fmt: skip
        run = support.run(box, *words, tap=False)
        assert (run.status, run.stdout) == (64, ""), run
        assert re.search("Unknown, repeated or invalid argument|does not accept", run.stderr), run
    assert support.run(box, "-h", "apply", tap=False).expect(0).stdout == support.run(box, "help", tap=False).stdout


def test_a_script_that_is_read_from_a_pipe_or_has_blanks_in_its_name(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/root/my scripts/pve 1.sh", box.read(PLACE))
    run = support.run(box, "apply", "--only", "time", path="/root/my scripts/pve 1.sh").expect(0)
    assert run.tap.said("Now verify the node: sh '/root/my scripts/pve 1.sh' verify")
    # Between two functions nothing is wrong for the shell itself.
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


def test_all_reasons_in_one_go(make: Make) -> None:
    box = make(held=HELD, settings={"pve-version": "5.1-35/722cc488"}, nics={"eth1": []})
    without_package(box, "pve-manager")
    add_unit(box, "NetworkManager")
    box.run("rm /usr/sbin/brctl; ln -s /tmp/hosts /etc/hosts.new; mv /etc/hosts.new /etc/hosts").check()
    refused(
        box, ", 5.1-35", "packages are not installed", "another network manager", "interface eth0 does not exist",
        "commands are missing: brctl", "/etc/hosts is a symbolic link",
    )  # fmt: skip


@pytest.mark.ci
@pytest.mark.trap("B9")
@pytest.mark.parametrize("text", ["wiki", "alone"])
def test_files_below_the_mount_point_of_pmxcfs(make: Make, text: str) -> None:
    box = make(ALONE["alt-p8"] if text == "alone" else support.WIKI, held=HELD)
    box.run("mkdir -p /etc/pve/qemu-server && echo mine >/etc/pve/storage.cfg && touch /etc/pve/.hidden").check()
    said = "the pmxcfs mount point /etc/pve is not empty; found: .hidden qemu-server storage.cfg"
    run = refused(box, said)
    box.run(advice(run, "mount point").partition("once it is running: ")[2]).check()
    assert box.read("/root/etc-pve/storage.cfg") == "mine\n"
    support.check(box).expect(2)


# A copy that is not whole ---------------------------------------------------------------------------------------


@pytest.mark.ci
@pytest.mark.trap("B13")
@pytest.mark.parametrize("shell", KINDS)
def test_a_copy_with_windows_line_ends(make: Make, shell: str) -> None:
    box = make(held=HELD)
    box.put(PLACE, box.read(PLACE).replace("\n", "\r\n"))
    before = support.picture(box)
    box.forget_calls()
    for call in ("check", "apply"):
        run = support.run(box, call, shell=shell, tap=False)
        assert (run.status, run.stdout, run.stderr.count("\n")) == (78, "", 2), run
        assert "Windows line endings" in run.stderr
    assert support.untouched(before, support.picture(box)) == []
    assert box.calls() == []


def test_a_copy_with_a_byte_order_mark_is_a_damaged_one(make: Make) -> None:
    box = make(held=HELD)
    box.put(PLACE, "\ufeff" + box.read(PLACE))
    run = support.run(box, "check", tap=False)
    assert (run.status, run.stdout) == (78, "")
    assert "This script is damaged" in run.stderr


# How it is called -----------------------------------------------------------------------------------------------


NAMES = [
    ("/root/a copy of mine/pve1.sh", "/", "/root/a copy of mine/pve1.sh"),
    ("/root/pve1.sh", "/usr", "../root/./pve1.sh"),
    ("/root/what is 'that' $HOME `id`; ", "/root", "what is 'that' $HOME `id`; "),
    ("/root/нода.sh", "/root", "нода.sh"),
    ("/root/-n", "/root", "./-n"),
]


def test_wherever_it_stands_and_whatever_it_is_called(make: Make) -> None:
    """Each in another shell."""
    box = make(ALONE["alt-p8"], held=HELD)
    usual = support.check(box).expect(2)
    for (place, cwd, given), shell in zip(NAMES, itertools.cycle(SHELLS), strict=False):
        box.put(place, box.read(PLACE))
        run = support.check(box, path=given, cwd=cwd, shell=shell, env={"LC_ALL": "C.UTF-8"}).expect(2)
        # The last line has the call that makes the changes.
        assert run.stdout.splitlines()[:-1] == usual.stdout.splitlines()[:-1]
        assert "/./" in given or "/./" not in run.stdout


def test_from_a_directory_that_is_gone(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    usual = support.check(box).expect(2)
    for shell, words in SHELLS.items():
        script = f"mkdir /tmp/gone && cd /tmp/gone && rmdir /tmp/gone && exec {' '.join(words)} {PLACE} check"
        done = box.run(script)
        assert (done.status, done.stdout) == (2, usual.stdout), f"{shell}: {done}"


# What others have open or set -----------------------------------------------------------------------------------


@pytest.mark.parametrize("shell", KINDS)
def test_streams_that_are_closed(make: Make, shell: str) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    usual = support.check(box).expect(2)
    before = support.picture(box)
    for closed in ("<&-", ">&-", "2>&-", "<&- >&- 2>&-", ">/dev/full"):
        done = box.run(f"{' '.join(SHELLS[shell])} {PLACE} check {closed}")
        assert done.status == 2 or "full" in closed, f"{closed}: {done}"
        if ">&-" not in closed.split() and "full" not in closed:
            assert done.stdout == usual.stdout, f"{closed}: {done}"
    assert support.untouched(before, support.picture(box)) == []


def test_apply_with_nobody_listening(make: Make) -> None:
    box = make(ALONE["alt-p8"])
    done = box.run(f"sh {PLACE} apply <&- >&- 2>&-", timeout=120)
    assert done.status == 0, box.read(f"{support.LOG}/alone.log")
    support.check(box).expect(0)
    assert "# Done. " in box.read(f"{support.LOG}/alone.log")


def test_apply_whose_reader_goes_away(make: Make) -> None:
    box = make(ALONE["alt-p8"])
    script = f"{{ sh {PLACE} apply; printf '%s' \"$?\" >/root/status; }} 2>&1 | head -n 3"
    box.run(script, timeout=120).check()
    box.run("i=0; while [ ! -s /root/status ] && [ $i -lt 300 ]; do sleep 0.1; i=$((i + 1)); done").check()
    assert box.read("/root/status") == "0", box.read(f"{support.LOG}/alone.log")
    support.check(box).expect(0)


def test_descriptors_of_the_caller(make: Make) -> None:
    box = make(ALONE["alt-p8"])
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


def test_a_strange_environment(make: Make) -> None:
    """Each in another shell; all at once, and a whole apply, are in test_hostile.py."""
    box = make(ALONE["alt-p8"], held=HELD)
    usual = support.check(box).expect(2)
    box.put("/root/evil-env", f"{EVIL}; alias printf='printf evil; :'; set -f -C; IFS=0\n")
    for command in ("awk", "cat", "systemctl", "id", "uname", "ip", "rm"):
        box.put(f"/root/evil-bin/{command}", f"#!/bin/sh\n{EVIL}\n", 0o755)
    before = support.picture(box, skip=["/root/evil"])
    for name, shell in zip(ENVIRONMENTS, itertools.cycle(SHELLS), strict=False):
        assert (name, shell) != ("BASH_ENV", "bash"), "run by bash itself before the script is"
        settings = [f"{key}={value}" for key, value in ENVIRONMENTS[name].items()]
        done = box.run(["env", *settings, *SHELLS[shell], PLACE, "check"])
        assert (done.status, done.stdout) == (2, usual.stdout), f"{name}, {shell}: {done}"
        # That a locale is not installed, bash says before it reads a script.
        assert [
            line
            for line in done.stderr.splitlines()
            if "locale" not in line and "LANG" not in line and "LC_" not in line
        ] == [], (name, shell)
        assert not box.exists("/root/evil"), (name, shell)
    assert support.untouched(before, support.picture(box)) == []


def test_options_of_the_shell(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    usual = support.check(box).expect(2)
    before = support.picture(box)
    for shell, words in SHELLS.items():
        for option in ("-x", "-aeufC"):
            done = box.run([*words, option, PLACE, "check"])
            assert (done.status, done.stdout) == (2, usual.stdout), f"{shell} {option}: {done}"
            assert "x" in option or done.stderr == "", shell
    assert support.untouched(before, support.picture(box)) == []


def test_what_is_written_does_not_depend_on_the_umask(make: Make) -> None:
    pictures = []
    for mask in ("022", "077"):
        box = make(ALONE["alt-p8"])
        done = box.run(f"umask {mask}; exec sh -eufC {PLACE} apply", timeout=120, env=ENVIRONMENTS["names of ours"])
        assert (done.status, done.stderr) == (0, ""), done
        tree = support.picture(box, skip=[support.LOG, "/run", "/var/lib/pve-cluster", "/root", "/etc/pve"])
        pictures.append({path: (entry.kind, entry.mode, entry.uid, entry.gid) for path, entry in tree.items()})
    assert pictures[0] == pictures[1]


# Another run ----------------------------------------------------------------------------------------------------


@pytest.mark.ci
@pytest.mark.trap("B2")
def test_while_another_run_holds_the_lock(make: Make) -> None:
    box = make(held=HELD)
    box.run(
        "mkdir -p /run/pvegen; flock /run/pvegen/lock sh -c 'echo >/run/held; exec sleep 60' >/dev/null 2>&1 &"
    ).check()
    box.run("while [ ! -e /run/held ]; do sleep 0.01; done").check()
    before = support.picture(box)
    run = support.apply(box).expect(78)
    assert run.tap.bail is not None and "another pvegen script is running" in run.tap.bail
    support.check(box).expect(2)
    assert support.untouched(before, support.picture(box)) == []


LOCKFILE = "/run/pvegen/lock"


@pytest.mark.parametrize("shell", KINDS)
def test_a_lock_or_a_log_that_cannot_be_opened(make: Make, shell: str) -> None:
    """In some shells a redirection that fails would end the script, with the status of that."""
    box = make(ALONE["alt-p8"], held=HELD)
    for path in (LOCKFILE, "/var/log/pvegen/alone.log"):
        box.run(f"mkdir -p {path}").check()
        before = support.picture(box, skip=[support.LOG])
        run = support.apply(box, shell=shell)
        assert run.status == 78 and run.tap.bail is not None and ("lock" in run.tap.bail or "log" in run.tap.bail), run
        assert support.untouched(before, support.picture(box, skip=[support.LOG])) == []
        box.run(f"rmdir {path}").check()


def test_nobody_else_holds_the_lock(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    support.apply(box, "--only", "time").expect(0)
    assert box.run("flock /run/pvegen/lock true", user="nobody").status != 0


# Where a shell keeps here-documents in files ----------------------------------------------------------------------

# bash keeps them in files as versions before 5.1 do where it is told to be like one of them.
WITH_FILES = {"BASH_COMPAT": "50", "pvegen": "clean"}


def test_check_writes_nothing_to_the_disk(make: Make) -> None:
    box = make(support.TEXTS["alt-p8"], held=HELD)
    opens = "open,openat,creat,mkdir,mkdirat,rename,renameat,renameat2,unlink,unlinkat,link,linkat,symlink,symlinkat"
    # A file for each process: in one the end of a call may stand far from its beginning.
    words = ["strace", "-ff", "-qq", "-y", "-o", "/run/trace", "-e", f"trace={opens}", "-e", "signal=none"]
    done = box.run([*words, *SHELLS["bash-posix"], PLACE, "check"], env=WITH_FILES, timeout=120)
    assert done.status == 2, done
    written = [
        line for line in box.run("cat /run/trace.*").check().stdout.splitlines()
        if ("O_CREAT" in line or "O_WRONLY" in line or "O_RDWR" in line or "open" not in line)
        and " = -1 " not in line and not re.search(r'"(/dev/|/run/|/var/lib/standin/)', line)
    ]  # fmt: skip
    assert written == []


def test_an_older_bash_without_room_for_text_passes_over_nothing(make: Make) -> None:
    """Before 5.1 it keeps here-documents in files, and runs no command whose file it cannot write."""
    box = make(ALONE["alt-p8"], held=HELD)
    full = "mount -t tmpfs -o size=4k full /{0} && head -c 64k /dev/zero >/{0}/fill"
    box.run("; ".join(full.format(path) for path in ("run", "dev/shm", "tmp")))
    done = box.run(f"pvegen=clean BASH_COMPAT=50 bash --posix {PLACE} check")
    assert done.status == 78 and "Bail out! /run is full, so the shell cannot create temporary files" in done.stdout, (
        done
    )


def test_a_full_disk_changes_nothing_of_what_check_sees(make: Make) -> None:
    box = make(support.TEXTS["alt-p8"], held=HELD)
    support.says_room(box)
    usual = support.check(box, shell="bash-posix", env=WITH_FILES).expect(2)
    box.fill_disk()
    full = support.check(box, shell="bash-posix", env=WITH_FILES)
    assert (full.status, full.stdout) == (2, usual.stdout), full


# What stands where something is to be written -------------------------------------------------------------------

IN_THE_WAY = [
    ("link", "/etc/hosts"), ("link", "/etc/openssh/sshd_config"), ("dangling link", "/etc/timezone"),
    ("directory", "/etc/sysconfig/rrdcached"), ("fifo", "/etc/timezone"),
]  # fmt: skip


@pytest.mark.ci("link-/etc/hosts")
@pytest.mark.ci("sshd_config")
@pytest.mark.trap("S5", "B11")
@pytest.mark.parametrize(("what", "path"), IN_THE_WAY)
def test_something_else_stands_where_a_file_is_to_be(make: Make, path: str, what: str) -> None:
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
        refused(box, reason)
        return
    refused(box, reason, "root-login: ")  # two steps write to that


# Where nothing can be written -------------------------------------------------------------------------------------


@pytest.mark.ci
@pytest.mark.trap("B3")
@pytest.mark.parametrize("system", support.TEXTS)
def test_a_read_only_root(make: Make, system: str) -> None:
    """As a kernel leaves it that met a broken disk."""
    box = make(ALONE[system])
    before = support.picture(box)
    box.run("mount -o remount,ro /").check()
    run = support.apply(box).expect(78)
    assert len(run.failures) == 1 and "a file system is read-only" in run.failures[0]
    assert "dmesg" in advice(run, "read-only")
    assert support.untouched(before, support.picture(box)) == []
    box.run("mount -o remount,rw /").check()
    support.apply(box).expect(0)
    support.check(box).expect(0)


@pytest.mark.trap("B3")
def test_parts_of_the_tree_that_are_read_only(make: Make) -> None:
    """What lies on top counts: something writable over it is no fault, nor what is written to by nobody."""
    box = make(ALONE["alt-p8"], held=HELD)
    box.run("mkdir -p /srv/x && mount -t tmpfs -o ro none /srv/x && mount -t tmpfs -o ro none /var/spool").check()
    support.check(box).expect(2)
    box.run("mount --bind /etc /etc && mount -o remount,bind,ro /etc").check()
    box.run("mount --bind /var/log /var/log && mount -o remount,bind,ro /var/log").check()
    run = refused(box, "a file system is read-only")
    assert advice(run, "read-only").startswith("Full or read-only: /etc /var/log.")
    box.run("mount --bind /var/log /var/log && mount -o remount,bind,rw /var/log; umount /etc").check()
    support.check(box).expect(2)


@pytest.mark.ci
@pytest.mark.trap("B4")
def test_less_room_than_a_run_may_need(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.run("mount -t tmpfs -o size=30m none /var/log").check()
    run = refused(box, "has less than 32 MB free")
    assert "du -xm /var/log" in advice(run, "32 MB")
    box.run("umount /var/log && mount -t tmpfs -o size=40m none /var/log").check()
    support.check(box).expect(2)
    box.fill_disk(1 << 20)
    assert "du -xm / " in advice(refused(box, "less than 32 MB"), "32 MB")


DF = """Filesystem                  1024-blocks      Used Available Capacity Mounted on
//file server/pve root           1000000    990000     10000      99% /
/dev/mapper/a_very_long_name-of-a-volume 1000000 900000 100000 90% /var/lib
/dev/mapper/a_very_long_name-of-a-volume 1000000 900000 9000 90% /var/log
"""


@pytest.mark.trap("B4")
def test_what_df_may_say(make: Make) -> None:
    """Blanks in the name of a device, long names, the same file system twice; and no answer is no reason to refuse."""
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/root/df", DF)
    box.put("/usr/sbin/df", "#!/bin/sh\nexec cat /root/df\n", 0o755)
    refused(box, "less than 32 MB")
    for nothing in ("", "df: nonsense\n-\n% %\n", DF.splitlines()[0] + "\nnone - - - - /\n"):
        box.put("/root/df", nothing)
        support.check(box).expect(2)


CLOCK = f"{support.LOG}/alone.log"


@pytest.mark.ci
@pytest.mark.trap("B5")
def test_a_clock_that_was_set_back(make: Make) -> None:
    """By less than a day it is a matter of summers and time zones; the way out for a clock that was ahead is named."""
    box = make(ALONE["alt-p8"], held=HELD)
    support.apply(box, "--only", "time").expect(0)
    box.run(f"touch -d '+22 hours' {CLOCK}").check()
    support.check(box).expect(2)
    box.run(f"touch -d '+10 days' {CLOCK}").check()
    run = refused(box, "the system clock is set to a date in the past")
    assert support.verify(box).status == 1
    box.run(advice(run, "the system clock").rpartition(": ")[2]).check()
    support.check(box).expect(2)


@pytest.mark.ci("1000000000")
@pytest.mark.trap("K9", "B5")
@pytest.mark.parametrize("said", ["1000000000", "nonsense"])
def test_a_clock_of_before_this_pve(make: Make, said: str) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/usr/sbin/date", f"#!/bin/sh\necho {said}\n", 0o755)
    run = refused(box, "the system clock is set to a date in the past")
    assert "hwclock --systohc" in advice(run, "the system clock")


@pytest.mark.parametrize(("shell", "built"), [("bash", "Debian's"), ("bash-posix", "ALT's")])
def test_functions_that_the_caller_exports(make: Make, shell: str, built: str) -> None:
    """ALT's /bin/sh is a bash without programmable completion."""
    box = make(ALONE["alt-p8"], held=HELD)
    usual = support.check(box).expect(2)
    if built == "ALT's":
        support.edit(box, ("\nset -u\n", "\nenable -n compgen complete compopt help\nset -u\n"))
    functions = [f"BASH_FUNC_{name}%%=() {{ echo evil; }}" for name in ("ip", "printf", "systemctl", "cd", "is_root")]
    done = box.run(["env", *functions, *SHELLS[shell], PLACE, "check"])
    assert (done.status, done.stdout, done.stderr) == (2, usual.stdout, ""), done


def test_a_login_that_ends_idle_shells_does_not_cut_off_what_is_read(make: Make) -> None:
    """TMOUT, which hardened systems export, is a limit for every read too."""
    box = make(ALONE["alt-p8"], held=HELD)
    slow = "[ $1 != restart ] || { sleep 2; echo late; }"
    box.put("/usr/sbin/systemctl", f'#!/bin/sh\n{slow}\nexec /usr/bin/systemctl "$@"\n', 0o755)
    done = support.apply(box, "--only", "rrdcached", shell="bash", env={"TMOUT": "1"}).expect(0)
    assert "#   late\n" in done.stdout and "exit status" not in done.stdout, str(done)


def test_a_bridge_that_would_take_the_port_at_a_boot_is_no_change_and_not_healthy(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    support.apply(box, "--only", "bridge").expect(0)
    box.run("cp -r /etc/net/ifaces/vmbr0 /etc/net/ifaces/vmbr0.bak").check()
    said = "vmbr0.bak is configured to take over eth0"
    assert f"# also: {said}" in support.run(box, "check", "--only", "bridge").expect(0).stdout
    assert said in support.run(box, "verify", "--only", "bridge").expect(1).failures[0]
    assert said in support.run(box, "rollback").expect(1).failures[0]
