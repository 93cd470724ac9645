"""The condition "boot" and the effect of kernel settings in the ISO's boot layouts. Only modprobe is real."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from helpers import workstation
from helpers.site_step_support import HIDDEN_CHANGE, format_hidden_change
from sandbox import Sandbox
from sandbox.boot_layouts import ESPS, LAYOUTS, ZFS_ROOT
from sandbox.iso import VARIANTS

from pvegen.node_output.receipts import tasks
from scripts import support
from scripts.support import Run

pytestmark = pytest.mark.sandbox

SITE_FILE = "/etc/default/grub.d/zzz-site.cfg"
IOMMU = '[kernel]\nparameters = ["intel_iommu=on"]\n'
BOOT_FILES = ("/boot", "/var/lib/esp", "/etc/default", "/etc/modprobe.d", "/etc/kernel")


def start_node(layout: str) -> Sandbox:
    (variant,) = (name for name in VARIANTS if VARIANTS[name] == layout)
    old_kernel = {"/boot/vmlinuz-6.2.16-3-pve": ""}
    return Sandbox(f"pve-9:{variant}", files=old_kernel, held=["pve-cluster", "pveproxy", "pvedaemon"])


def format_file(path: str, content: str) -> str:
    return f"[[file]]\npath = {json.dumps(path)}\ncontent = {json.dumps(content + chr(10))}\n"


def run_step(box: Sandbox, tables: str, step: str, *call: str) -> Run:
    box.put(support.PLACE, support.build(support.PLAIN + tables)["pve1"])
    return support.run(box, *call, "--only", step)


def run_site_step(box: Sandbox, folder: Path, commands: str, call: str) -> Run:
    (folder / "site.sh").write_text(format_hidden_change(commands))
    step = f'[[step]]\nname = "own"\nscript = "site.sh"\n{HIDDEN_CHANGE}'
    view = workstation.load_view_from_text(support.PLAIN + step, folder)
    box.put(support.PLACE, workstation.render_scripts(view)[0].text)
    return support.run(box, call, "--only", "site-own")


def list_faults(run: Run) -> list[str]:
    return [found.split("|")[0] for found in run.failure_ids]


def read_boot_files(box: Sandbox) -> str:
    return box.run(f"find {' '.join(BOOT_FILES)} -type f | sort | xargs sha256sum").stdout


def test_harmful_files_are_refused_before_any_change() -> None:
    harmful = [
        (SITE_FILE, 'GRUB_CMDLINE_LINUX="iommu=pt"', "root=ZFS=/ROOT/pve-1 does not name"),
        ("/etc/default/grub.d/zfs.cfg", "GRUB_TIMEOUT=1", "root=ZFS=/ROOT/pve-1 does not name"),
        (SITE_FILE, "GRUB_CMDLINE_LINUX_DEFAULT=module_blacklist=igc", "blacklists the module igc"),
        (SITE_FILE, 'GRUB_TIMEOUT="1', "update-grub fails"),
        ("/etc/modprobe.d/site.conf", "install igc /bin/false", "install igc in /etc/modprobe.d/site.conf"),
        ("/etc/grub.d/40_custom", "echo set superusers=admin", "GRUB waits for a password"),
    ]
    with start_node("grub-on-esps") as box:
        box.put("/etc/grub.d/40_custom", "#!/bin/sh\n", 0o755)
        before = read_boot_files(box)
        for path, content, cause in harmful:
            refused = run_step(box, format_file(path, content), "files", "apply").expect(78)
            assert list_faults(refused) == ["condition.foreseen"] and cause in refused.stdout, refused
        assert read_boot_files(box) == before


@pytest.mark.weekly
def test_harmful_lines_links_and_removals_are_refused_before_any_change() -> None:
    zfs_file = "/etc/default/grub.d/zfs.cfg"
    harmful = [
        (zfs_file, "lines.'GRUB_CMDLINE_LINUX=' = 'GRUB_CMDLINE_LINUX=iommu=pt'", "root=ZFS=/ROOT/pve-1 does not name"),
        (zfs_file, "absent = true", "root=ZFS=/ROOT/pve-1 does not name"),
        (zfs_file, 'link = "/dev/null"', "root=ZFS=/ROOT/pve-1 does not name"),
        ("/etc/modprobe.d/site.conf", 'link = "/srv/modules.conf"', "install igc in /etc/modprobe.d/site.conf"),
    ]
    with start_node("grub-on-esps") as box:
        box.put("/srv/modules.conf", "install igc /bin/false\n")
        before = read_boot_files(box)
        for path, entry, cause in harmful:
            refused = run_step(box, f'[[file]]\npath = "{path}"\n{entry}\n', "files", "apply").expect(78)
            assert list_faults(refused) == ["condition.foreseen"] and cause in refused.stdout, refused
        assert read_boot_files(box) == before


# Each attempt that succeeds becomes a kernel parameter, as does the answer of grub-probe.
ATTEMPTS = """
attempt() { if (eval "$2") >/dev/null 2>&1; then GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX $1"; fi; }
for path in /root /etc /etc/pve /dev/shm /var/lib/standin /mnt "/srv/my disk" /boot/grub; do
    attempt "wrote:$path" "touch '$path/mark'"
done
attempt remounted 'mount -o remount,bind,rw /'
attempt opened-device ': >/dev/full'
attempt has-nic 'ip link show nic0'
attempt sees-services 'test -e /run/standin'
attempt failure-lost 'grub-probe --fail'
GRUB_FONT=/boot/grub/large.pf2
GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX $(grub-probe --target=device '/a b')"
"""
GRUB_PROBE = '#!/bin/sh\n[ "$1" != --fail ] && : </dev/full && echo "probed:$#"\n'


def test_the_trial_of_update_grub_reads_everything_and_writes_only_to_its_copy() -> None:
    with start_node("grub") as box:
        box.put("/boot/grub/large.pf2", "font")
        box.put(SITE_FILE, ATTEMPTS)
        box.put("/usr/sbin/grub-probe", GRUB_PROBE, 0o755)
        box.run("mkdir '/srv/my disk' && mount -t tmpfs none '/srv/my disk' && touch /etc/pve/writable").check()
        runtime = workstation.get_renderer().get_runtime("none").text
        parameters = box.run("sh -s", stdin=f"{runtime}\nprint_next_command_line").check().stdout
        assert parameters == "root=/dev/mapper/pve-root ro nomodeset wrote:/boot/grub probed:2 quiet\n"
        assert not box.exists("/boot/grub/mark")


@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_described_parameter_cannot_block_a_driver_in_use(layout: str) -> None:
    with start_node(layout) as box:
        refused = run_step(box, '[kernel]\nparameters = ["module_blacklist=igc"]\n', "kernel", "check").expect(78)
        assert list_faults(refused) == ["condition.foreseen"]


@pytest.mark.weekly
@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_plan_shows_the_command_line_before_and_after(layout: str) -> None:
    with start_node(layout) as box:
        box.run("sed -i 's/nomodeset/intel_iommu=on,relax_rmrr/' /etc/default/grub.d/installer.cfg /etc/kernel/cmdline")
        box.run("update-grub").check()
        run_step(box, IOMMU, "kernel", "plan", "/root/plan").expect(2)
        before, after = (line.split() for line in box.read("/root/plan").splitlines() if "command line " in line)
        assert "intel_iommu=on,relax_rmrr" in set(before) - set(after) and after[-1] == "intel_iommu=on"
        assert tasks.PENDING_REBOOT in run_step(box, IOMMU, "kernel", "apply", "--plan", "/root/plan").expect(0).stdout
        box.reboot()
        assert box.run("cat /proc/cmdline").stdout.split()[-1] == "intel_iommu=on"
        run_step(box, IOMMU, "kernel", "verify").expect(0)


@pytest.mark.weekly
def test_a_harmful_file_of_the_node_is_reported_and_never_reaches_the_entries() -> None:
    with start_node("grub-on-esps") as box:
        box.put("/etc/default/grub.d/zzz-manual.cfg", 'GRUB_CMDLINE_LINUX=""\n')
        tables = format_file("/etc/modprobe.d/site.conf", "options kvm a=1")
        found = run_step(box, tables, "files", "verify").expect(1).failure_ids
        assert any(one.startswith("condition.broken|subject=the default boot entry after") for one in found), found
        run_step(box, tables, "files", "check").expect(78)
        assert "would break the default boot entry" in run_step(box, tables, "files", "apply").expect(1).stdout
        assert all(ZFS_ROOT in box.read(f"/var/lib/esp/{uuid}/grub/grub.cfg") for uuid in ESPS)
        repair = format_file("/etc/default/grub.d/zzz-manual.cfg", "GRUB_TIMEOUT=1")
        run_step(box, tables + repair, "files", "apply").expect(0)


@pytest.mark.weekly
def test_a_file_and_its_undo_report_a_pending_reboot() -> None:
    with start_node("grub") as box:
        quick = format_file(SITE_FILE, "GRUB_TIMEOUT=1")
        assert tasks.PENDING_REBOOT not in run_step(box, quick, "files", "apply").expect(0).stdout
        tables = format_file(SITE_FILE, "GRUB_CMDLINE_LINUX_DEFAULT=iommu=pt")
        assert tasks.PENDING_REBOOT in run_step(box, tables, "files", "apply").expect(0).stdout
        assert list_faults(run_step(box, tables, "files", "verify").expect(1)) == [tasks.PENDING_REBOOT]
        box.reboot()
        run_step(box, tables, "files", "verify").expect(0)
        assert tasks.PENDING_REBOOT in run_step(box, "", "files", "apply").expect(0).stdout


@pytest.mark.weekly
def test_the_initramfs_is_built_although_run_is_small_and_a_grub_file_has_no_effect_with_systemd_boot() -> None:
    with start_node("systemd-boot") as box:
        tables = format_file("/etc/modprobe.d/site.conf", "options kvm a=1")
        tables += format_file(SITE_FILE, 'GRUB_CMDLINE_LINUX="iommu=pt"')
        assert f"{SITE_FILE} has no effect" in run_step(box, tables, "files", "apply").expect(0).stdout
        assert box.run(f"grep -r -l a=1 /var/lib/esp/{ESPS[0]}").stdout.count("initrd.img") == 2
        found = list_faults(run_step(box, tables, "files", "verify").expect(1))
        assert found == ["boot.grub_in_use", tasks.PENDING_REBOOT]


@pytest.mark.weekly
def test_verify_names_whatever_overrides_a_setting() -> None:
    tables = IOMMU + 'blacklist = ["nouveau"]\noptions = { kvm = "a=1" }\n'
    with start_node("grub") as box:
        run_step(box, tables, "kernel", "apply").expect(0)
        box.reboot()
        box.put(SITE_FILE, 'GRUB_CMDLINE_LINUX_DEFAULT="$GRUB_CMDLINE_LINUX_DEFAULT intel_iommu=off"\n')
        box.put("/etc/modprobe.d/zzz.conf", "options kvm a=2\n")
        box.put("/etc/initramfs-tools/modules", "nouveau\n")
        assert run_step(box, tables, "kernel", "verify").expect(1).failure_ids == [
            f"boot.overridden|setting=intel_iommu=on|source={SITE_FILE}",
            "boot.overridden|setting=kvm.a=1|source=/etc/modprobe.d/zzz.conf",
            "boot.overridden|setting=blacklist nouveau|source=/etc/initramfs-tools/modules",
        ]


@pytest.mark.weekly
def test_an_undo_that_would_drop_the_root_file_system_is_refused() -> None:
    with start_node("grub-on-esps") as box:
        tables = format_file(SITE_FILE, f'GRUB_CMDLINE_LINUX="{ZFS_ROOT}"')
        run_step(box, tables, "files", "apply").expect(0)
        box.remove("/etc/default/grub.d/zfs.cfg")
        assert list_faults(run_step(box, "", "files", "apply").expect(78)) == ["condition.foreseen"]
        assert "condition.reverted" in list_faults(support.run(box, "rollback").expect(1))
        assert box.exists(SITE_FILE) and ZFS_ROOT in box.read(f"/var/lib/esp/{ESPS[0]}/grub/grub.cfg")


def test_boot_files_that_a_site_step_has_broken_are_built_again(tmp_path: Path) -> None:
    harm = "rm /etc/default/grub.d/zfs.cfg; echo install igc /bin/false >/etc/modprobe.d/a.conf; update-initramfs -u"
    with start_node("grub-on-esps") as box:
        before = read_boot_files(box)
        assert run_site_step(box, tmp_path, harm, "apply").expect(1).failure_ids == ["condition.reverted"]
        assert read_boot_files(box) == before


@pytest.mark.weekly
def test_boot_files_that_a_site_step_has_changed_need_a_reboot(tmp_path: Path) -> None:
    with start_node("grub") as box:
        assert tasks.PENDING_REBOOT not in run_site_step(box, tmp_path, "update-grub", "apply").expect(0).stdout
        for commands in ("update-initramfs -u", f"echo GRUB_CMDLINE_LINUX=iommu=pt >{SITE_FILE}; update-grub"):
            assert tasks.PENDING_REBOOT in run_site_step(box, tmp_path, commands, "apply").expect(0).stdout
            assert list_faults(run_site_step(box, tmp_path, commands, "verify").expect(1)) == [tasks.PENDING_REBOOT]
            box.reboot()
        run_site_step(box, tmp_path, "true", "verify").expect(0)


@pytest.mark.weekly
def test_a_partition_that_the_boot_tool_skips_is_reported() -> None:
    with start_node("systemd-boot") as box:
        box.put(f"/var/lib/esp/{ESPS[1]}/unmountable", "")
        assert "to each EFI system partition" in run_step(box, IOMMU, "kernel", "apply").expect(1).stdout
        assert "kernel.old_entries" in list_faults(run_step(box, IOMMU, "kernel", "verify").expect(1))
        box.remove(f"/var/lib/esp/{ESPS[1]}/unmountable")
        assert tasks.PENDING_REBOOT in run_step(box, IOMMU, "kernel", "apply").expect(0).stdout
