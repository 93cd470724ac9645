"""The merging of kernel parameters, the precedence of sysctl files, and the reboot that update.sh finds due."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

import pytest
from helpers import workstation
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime
from helpers.update_support import ScriptedNode

from pvegen.probe.script import build_probe_script
from pvegen.tables.kernel.plan import plan_kernel_step
from pvegen.targets import load_builtin_target

MERGES = [
    ("quiet", ["iommu=pt"], "quiet iommu=pt"),
    ("iommu=soft iommu amd_iommu=on iommu.strict=1", ["iommu=pt"], "amd_iommu=on iommu.strict=1 iommu=pt"),
    ("vfio-pci.ids=1 vfio_pciXids=2", ["vfio_pci.ids=3"], "vfio_pciXids=2 vfio_pci.ids=3"),
    ("console=ttyS0 console=tty0", ["console=ttyS0"], "console=tty0 console=ttyS0"),
    ('dyndbg="file a +p" acpi_osi="Windows 2015"', ["dyndbg=-p"], 'acpi_osi="Windows 2015" dyndbg=-p'),
    ("hugepages=4 a", ["hugepagesz=1G", "hugepages=8"], "a hugepagesz=1G hugepages=8"),
]


def run_shell(script: str) -> str:
    return subprocess.run(["sh", "-s"], input=script, capture_output=True, text=True, check=True).stdout


@pytest.mark.parametrize(("present", "described", "merged"), MERGES)
def test_both_boot_loaders_get_the_same_parameters(
    tmp_path: Path, present: str, described: list[str], merged: str
) -> None:
    text = workstation.describe_small_cluster(target="pve-9") + f"[kernel]\nparameters = {described}\n"
    view = workstation.load_view_from_text(text, tmp_path)
    values = plan_kernel_step(view, load_builtin_target("pve-9"), view.nodes[0])[0].values
    grub = f"GRUB_CMDLINE_LINUX_DEFAULT={shlex.quote(present)}\n{values['files'][0]['text']}"
    grub += 'printf %s "$GRUB_CMDLINE_LINUX_DEFAULT"'
    assert run_shell(f"grub_mkconfig_dir=/etc/grub.d\n{grub}") == merged
    assert run_shell(grub) == present, "only grub-mkconfig may see the parameters"
    write_files(tmp_path, {"cmdline": f"{present}\nsecond line\n"})
    merge = f"merge_kernel_cmdline text '{values['selectors']}' '{values['parameters']}'"
    output = run_runtime(f"existing() {{ echo {tmp_path}/cmdline; }}; gone_selectors=''; {merge}", "none")
    assert output == f"{merged}\nsecond line\n"


@pytest.mark.parametrize(
    ("files", "overriding"),
    [
        ({"etc/sysctl.d/99-a.conf": "vm.a = 2", "usr/lib/sysctl.d/pve-firewall.conf": "vm.a = 2"}, ""),
        ({"usr/lib/sysctl.d/zzz.conf": " -vm/a=2 "}, "usr/lib/sysctl.d/zzz.conf"),
        ({"usr/lib/sysctl.d/zzz.conf": "vm.a = 2", "etc/sysctl.d/zzz.conf": ""}, ""),
        ({"etc/sysctl.d/zzz.conf": "vm.a = 2", "run/sysctl.d/zzzz.conf": "vm.a = 1"}, ""),
        ({"etc/sysctl.d/zzz.conf": "# vm.a = 2\nvm.ab = 2\nvm.a =\t1\n"}, ""),
        ({"etc/net/sysctl.conf": "vm.a = 01"}, "etc/net/sysctl.conf"),
    ],
)
def test_only_a_file_that_is_applied_later_overrides_a_setting(
    tmp_path: Path, files: dict[str, str], overriding: str
) -> None:
    write_files(tmp_path, files)
    chapter = read_chapters("sysctl")
    for top in ("etc", "run", "usr", "lib"):
        chapter = chapter.replace(f" /{top}/", f" {tmp_path}/{top}/")
    found = run_shell(f"{chapter}\nphase=want; begin_sysctl_step etcnet; list_conflicting_files later vm.a 1")
    assert found.strip().removeprefix(f"{tmp_path}/") == overriding


@pytest.mark.not_quick
def test_update_reboots_for_changed_kernel_settings_once_the_boot_files_are_complete(tmp_path: Path) -> None:
    node = ScriptedNode(tmp_path)
    node.set_version("9.0.1")
    node.write("etc/default/grub.d/zz-pvegen.cfg", "pvegen_parameters='pvegen.test=1'\n")
    assert node.call("describe_packages").stdout.split()[0] == "-"
    node.write("run/pvegen/kernel", "parameters\nupdated\n")
    assert node.call("describe_packages").stdout.split()[::9] == ["reboot", "pvegen.test"]
    node.write("var/lib/pvegen/small/pending/boot-entries")
    assert node.call("describe_packages").stdout.split()[0] == "!"


@pytest.mark.not_quick
def test_update_does_not_warn_about_the_pending_reboot(tmp_path: Path) -> None:
    failure = "kernel: a reboot is pending for iommu\tkernel: kernel.reboot"
    assert ScriptedNode(tmp_path).call("list_failure_warnings", failure).stdout == ""


@pytest.mark.not_quick
def test_the_probe_prints_only_harmless_kernel_settings(tmp_path: Path) -> None:
    files = {
        "proc/cmdline": 'root=/dev/a iommu=pt nomodeset iscsi_password=SECRET SECRET a="b panic=SECRET"\n',
        "etc/default/grub": 'GRUB_CMDLINE_LINUX="iommu=pt iscsi_password=SECRET SECRET panic=SECRET"\n',
        "etc/modprobe.d/a.conf": "options vfio-pci ids=10de:1b81 token=SECRET\nblacklist nouveau\n",
        "etc/sysctl.d/a.conf": "vm/a = 1  2\nvm.b=SECRET\nvm.c = 1\n",
        "proc/sys/vm/a": "1\t2\n",
        "proc/sys/vm/b": "SECRET\n",
        "proc/sys/vm/c": "0\n",
        "etc/net/sysctl.conf": "vm.d = 4\nvm.e = 5\n",
        "proc/sys/vm/d": "4\n",
    }
    write_files(tmp_path, files)
    probe = build_probe_script(["kernel", "sysctl"]).removesuffix("main\n")
    for top in ("/etc/", "/proc/"):
        probe = probe.replace(top, f"{tmp_path}{top}")
    assert run_shell(f"{probe}print_kernel; print_sysctl").splitlines() == [
        "kernel-parameter iommu=pt",
        "kernel-hidden iscsi_password",
        "kernel-inactive panic",
        "kernel-unnamed 1",
        "kernel-option vfio_pci ids=10de:1b81",
        "kernel-hidden vfio_pci",
        "kernel-blacklist nouveau",
        "sysctl vm.a 1 2",
        "sysctl-hidden vm.b",
        "sysctl-inactive vm.c",
        "sysctl vm.d 4",
        "sysctl-inactive vm.e",
    ]


def test_a_disk_depends_on_the_drivers_of_its_controllers(tmp_path: Path) -> None:
    for device, module in (("pci", "ahci"), ("pci/target", "sd_mod")):
        (tmp_path / device / "driver").mkdir(parents=True)
        (tmp_path / device / "driver/module").symlink_to(f"../../module/{module}")
    (tmp_path / "pci/target/sda").mkdir()
    (tmp_path / "sda").symlink_to("pci/target/sda")
    assert run_runtime(f"list_device_modules {tmp_path}/sda").split() == ["sd_mod", "ahci"]
