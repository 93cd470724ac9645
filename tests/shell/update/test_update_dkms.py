"""update.sh asks before it reboots into a kernel that lacks a loaded DKMS module.

The files are those that DKMS 2.8.4, 3.0.10 and 3.2.2 write (do_build and do_install in dkms).
"""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.shell_runner import ShellRunner
from helpers.update_support import LOCK, build_script

pytestmark = pytest.mark.not_quick

RUNNING, NEWEST, OLDER = "6.8.12-9-pve", "6.8.12-15-pve", "6.5.13-6-pve"
PIN, NEXT_BOOT_PIN = "/etc/kernel/proxmox-boot-pin", "/etc/kernel/next-boot-pin"
TREE = "/var/lib/dkms/vendor/1"
DRIVER = {
    f"{TREE}/{RUNNING}/x86_64/module/fast-nic.ko": "",
    f"/lib/modules/{RUNNING}/updates/dkms/fast-nic.ko": "",
}
NEW_BUILD = {f"/lib/modules/{NEWEST}/updates/dkms/fast-nic.ko.xz": ""}
OWN_MODULE = {f"/lib/modules/{NEWEST}/kernel/drivers/fast_nic.ko": ""}
BUILT_IN = {f"/lib/modules/{NEWEST}/modules.builtin": "kernel/fast-nic.ko\n"}
TAINT = "/sys/module/fast_nic/taint"
IDLE_NODE = """
source_dir='' major=9
get_major_version() { say "$major"; }
require_quiet_cluster() { :; }
describe_boot_problem() { :; }
"""


def create_node(folder: Path, files: dict[str, str], tables: str = "", target: str = "pve-9") -> ShellRunner:
    node = ShellRunner(folder, build_script(folder, tables, target=target))
    node.mock("uname", f"case $1 in -n) echo pve1 ;; *) echo {RUNNING} ;; esac")
    node.mock("lsmod", r"printf '%s\n' 'Module Size Used by' 'fast_nic 4096 0' 'zcommon 4096 1 zfs'")
    node.mock("systemctl")
    node.write(LOCK, "format 2\nevacuated\n")
    for release in (RUNNING, NEWEST, OLDER):
        node.write(f"/boot/vmlinuz-{release}")
    for path, text in files.items():
        node.write(path, text)
    return node


FAULTY_NODES = {
    "no headers": DRIVER,
    "headers without a build": {**DRIVER, f"/lib/modules/{NEWEST}/build/include/config": ""},
    "built but not installed": {**DRIVER, f"{TREE}/{NEWEST}/x86_64/module/fast-nic.ko": ""},
    "module with a longer name": {**DRIVER, f"/lib/modules/{NEWEST}/kernel/fast-nic2.ko": ""},
    "disabled module file": {**DRIVER, f"/lib/modules/{NEWEST}/kernel/fast-nic.ko.bak": ""},
    "own module of the same name": {**DRIVER, **OWN_MODULE, TAINT: "OE\n"},
    "own module, and an unknown origin of the loaded one": {**DRIVER, **OWN_MODULE},
    "own module, and a build that is not installed": {
        **DRIVER,
        **OWN_MODULE,
        f"{TREE}/{NEWEST}/x86_64/module/fast-nic.ko": "",
    },
    "built-in module of the same name": {**DRIVER, **BUILT_IN, TAINT: "O\n"},
    "pinned kernel": {**DRIVER, **NEW_BUILD, PIN: OLDER},
    "pin for the next boot": {**DRIVER, PIN: RUNNING, NEXT_BOOT_PIN: NEWEST},
    "other destination": {f"{TREE}/{RUNNING}/x86_64/module/fast-nic.ko.zst": ""},
    "other DKMS tree": {f"/lib/modules/{RUNNING}/updates/dkms/fast-nic.ko": ""},
    "updated driver": {f"{TREE}/source/dkms.conf": 'BUILT_MODULE_NAME[0]="fast-nic"\n', PIN: RUNNING},
    "updated driver with the default name": {f"{TREE}/source/dkms.conf": "PACKAGE_NAME=fast_nic\n"},
    "removed driver": {LOCK: "format 2\nmodule fast_nic\n"},
}


@pytest.mark.parametrize("name", FAULTY_NODES)
def test_a_missing_module_stops_the_reboot(tmp_path: Path, name: str) -> None:
    node = create_node(tmp_path, FAULTY_NODES[name])
    result = node.run(f"{IDLE_NODE} run_reboot")
    assert (result.status, node.list_calls("systemctl")) == (78, [])
    assert "DKMS modules: fast_nic\n" in result.stdout
    assert "unpin" not in result.output
    assert ("lack features: fast_nic\n" in result.stdout) == name.startswith(("own module", "built-in module"))


HEALTHY_NODES = {
    "installed for the next kernel": {**DRIVER, **NEW_BUILD},
    "installed beside an own module": {**DRIVER, **OWN_MODULE, **NEW_BUILD, TAINT: "OE\n"},
    "installed in place of an own module": {
        **DRIVER,
        **OWN_MODULE,
        f"/var/lib/dkms/vendor/kernel-{NEWEST}-x86_64/module/fast-nic.ko": "",
    },
    "own module is in use already": {**DRIVER, **OWN_MODULE, TAINT: "\n"},
    "own module is in use, and will be built in": {**DRIVER, **BUILT_IN, TAINT: "E\n"},
    "ZFS of the next kernel": {
        f"/lib/modules/{RUNNING}/updates/dkms/zcommon.ko": "",
        f"/lib/modules/{NEWEST}/zfs/zcommon.ko": "",
    },
    "not loaded": {f"{TREE}/{RUNNING}/x86_64/module/fast.ko": ""},
    "running kernel is pinned": {**DRIVER, PIN: RUNNING},
    "running kernel boots once more": {**DRIVER, PIN: NEWEST, NEXT_BOOT_PIN: RUNNING},
    "dropped module of the kernel itself": {f"/lib/modules/{RUNNING}/zfs/zcommon.ko": ""},
}


@pytest.mark.parametrize("name", HEALTHY_NODES)
def test_a_node_that_keeps_its_drivers_reboots_without_a_question(tmp_path: Path, name: str) -> None:
    node = create_node(tmp_path, HEALTHY_NODES[name])
    assert node.run(f"{IDLE_NODE} run_reboot").status == 0
    assert node.list_calls("systemctl") == ["systemctl reboot"]


@pytest.mark.parametrize(("inner_name", "missing"), [("fast_nic", ""), ("other", "fast_nic\n")])
def test_a_renamed_module_file_counts_by_its_inner_name(tmp_path: Path, inner_name: str, missing: str) -> None:
    node = create_node(tmp_path, {**DRIVER, f"/lib/modules/{NEWEST}/updates/dkms/fast-nic-current.ko.xz": inner_name})
    node.mock("modinfo", 'shift 2; cat "$@"')
    assert node.run(f"list_missing_dkms_modules {NEWEST}").stdout == missing


def test_the_update_ends_before_a_described_pin_changes(tmp_path: Path) -> None:
    node = create_node(tmp_path, DRIVER, '[kernel]\npin = "6.8"\n')
    advice = node.run(f"{IDLE_NODE} advise_keeping_kernel").stdout
    assert advice.index(" back\n") < advice.index("Set pin")


def test_a_confirmation_counts_for_one_kernel(tmp_path: Path) -> None:
    node = create_node(tmp_path, DRIVER)
    assert node.run(f"{IDLE_NODE} run_reboot", "yes\n").status == 0
    assert node.run(f"{IDLE_NODE} run_reboot").status == 0
    node.write(PIN, OLDER)
    assert node.run(f"{IDLE_NODE} run_reboot").status == 78


def test_a_failure_of_lsmod_hides_no_module(tmp_path: Path) -> None:
    node = create_node(tmp_path, DRIVER)
    node.fail("lsmod")
    assert node.run(f"list_missing_dkms_modules {NEWEST}").stdout == "fast_nic\n"


def test_an_unknown_kernel_raises_no_alarm(tmp_path: Path) -> None:
    node = create_node(tmp_path, FAULTY_NODES["other destination"])
    assert node.run("list_dkms_warnings ''").output == ""


@pytest.mark.parametrize(
    ("files", "state", "command"),
    [
        ({}, "", f"apt-get install proxmox-headers-{NEWEST} proxmox-headers-6.8\n"),
        ({}, "major=7", f"apt-get install pve-headers-{NEWEST} pve-headers-6.8\n"),
        ({PIN: "6.1.0-9-amd64"}, "", "apt-get install linux-headers-6.1.0-9-amd64\n"),
        ({}, "source_dir=/mnt/usb", "-6.8 -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts="),
        (FAULTY_NODES["headers without a build"], "", f"dkms install NAME/VERSION -k {NEWEST}\n"),
        ({}, "", f"instead:\n    proxmox-boot-tool kernel pin {RUNNING}; proxmox-boot-tool refresh\n"),
        ({NEXT_BOOT_PIN: NEWEST}, "", f"proxmox-boot-tool kernel pin {RUNNING} --next-boot;"),
    ],
)
def test_the_advice_fits_the_node(tmp_path: Path, files: dict[str, str], state: str, command: str) -> None:
    node = create_node(tmp_path, {**DRIVER, **files})
    assert command in node.run(f'{IDLE_NODE} {state}\nlist_dkms_warnings "$(get_next_kernel)"').stdout


@pytest.mark.parametrize(("table", "advice"), [("kernel", f'Set pin = "{RUNNING}"'), ("node.kernel", "kernel pin")])
def test_only_the_nodes_own_pin_is_changed_in_the_description(tmp_path: Path, table: str, advice: str) -> None:
    node = create_node(tmp_path, DRIVER, f'[{table}]\npin = "6.8"\n')
    assert advice in node.run(f"{IDLE_NODE} advise_keeping_kernel").stdout.splitlines()[-1]


@pytest.mark.parametrize("lost_file", [f"/boot/vmlinuz-{RUNNING}", f"/lib/modules/{RUNNING}/updates/dkms/fast-nic.ko"])
def test_an_incomplete_running_kernel_is_not_advised(tmp_path: Path, lost_file: str) -> None:
    node = create_node(tmp_path, DRIVER)
    assert node.run(f"rm {lost_file}; advise_keeping_kernel").stdout == ""


def test_alt_linux_gets_its_own_commands(tmp_path: Path) -> None:
    node = create_node(tmp_path, DRIVER, target="alt-p10")
    advice = node.run(f"{IDLE_NODE} list_dkms_warnings 5.10.102-std-def-alt1").stdout
    assert "apt-get install kernel-headers-modules-std-def\n" in advice
    assert f"installkernel {RUNNING}\n" in advice


@pytest.mark.parametrize("command", ["describe_pin_problem || describe_pinned_kernel", "major=8; describe_pin_problem"])
def test_the_status_advises_unpinning_only_once_the_newest_kernel_has_the_module(tmp_path: Path, command: str) -> None:
    node = create_node(tmp_path, {**DRIVER, PIN: RUNNING})
    status = node.run(IDLE_NODE + command).stdout
    assert "fast_nic" in status and "unpin" not in status
    assert ("upgrade" in status) == ("major=8" in command)

    node.write(*NEW_BUILD)
    assert "kernel unpin" in node.run(IDLE_NODE + command).stdout


def test_a_stop_shows_the_warning_with_its_advice(tmp_path: Path) -> None:
    node = create_node(tmp_path, DRIVER)
    node.mock("dpkg-query")
    idle = "answer_running() { :; }; list_running_tasks() { :; }"
    warnings = node.run(f"{IDLE_NODE} {idle}; answer_assessment | select_value warning").stdout
    assert warnings.startswith(f"Warning: pve1: the next kernel, {NEWEST},")
    assert f"dkms autoinstall -k {NEWEST}\n" in warnings
