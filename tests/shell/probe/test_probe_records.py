"""The probe reads the records of node scripts, and names the host settings that it skips."""

from __future__ import annotations

import subprocess
import tomllib
from collections.abc import Mapping
from pathlib import Path

import pytest
from helpers.account_support import make_key
from helpers.import_facts_support import extend_facts, import_as_toml
from scripts import support

from pvegen.probe.script import build_probe_script
from pvegen.tables.accounts.model import compute_fingerprint

STORE = "var/lib/pvegen/lab"
ANNA, OTHER = make_key("anna"), make_key("other")
PROBE = build_probe_script(["kernel", "sysctl", "root-keys"]).removesuffix("main\n")


def run_probe(root: Path, files: Mapping[str, str], commands: str) -> list[str]:
    """Runs functions of the probe on a folder that takes the place of the node's files."""
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text, "utf-8")
    probe = PROBE
    for top in ("/etc/", "/proc/", "/var/lib/pvegen/", "/root/"):
        probe = probe.replace(top, f"{root}{top}")
    done = subprocess.run(["sh", "-s"], input=probe + commands, capture_output=True, text=True, check=True)
    return [line.strip() for line in done.stdout.replace(str(root), "").splitlines()]


def test_kernel_and_sysctl_records_come_from_the_copies_in_the_store(tmp_path: Path) -> None:
    written = {
        "kernel /etc/default/grub.d/zz-pvegen.cfg": "# Written\npvegen_parameters='iommu=pt a.password=SECRET'\nfi\n",
        "kernel /etc/modprobe.d/zz-pvegen.conf": "blacklist nouveau\noptions vfio_pci ids=10de:1b81 token=SECRET\n",
        "kernel /etc/modules-load.d/pvegen.conf": "# Written\nvfio_pci\n",
        "sysctl /etc/sysctl.d/zz-pvegen.conf": "net.ipv4.tcp_fastopen_key = SECRET\nvm.a = 1 2\n",
        "files /etc/my notes": "SECRET\n",
        "names /etc/hosts": "",
    }
    files = {f"{STORE}/written{name.split(' ', 1)[1]}": text for name, text in written.items()}
    paths = "# heading\n" + "".join(name.replace(" ", " - 0a ", 1) + "\n" for name in written)
    files |= {f"{STORE}/paths": paths, f"{STORE}/index": "see paths\n", f"{STORE}/entries": "sysctl vm.a SECRET\n"}
    assert run_probe(tmp_path, files, "print_records") == [
        "reads records",
        "store lab",
        "record files /etc/my notes",
        "record parameter iommu=pt known",
        "record parameter a.password",
        "record blacklist nouveau known",
        "record module-option vfio_pci.ids=10de:1b81 known",
        "record module-option vfio_pci.token",
        "record module vfio_pci known",
        "record sysctl net.ipv4.tcp_fastopen_key",
        "record sysctl vm.a 1 2",
    ]


def test_the_files_of_every_step_with_an_undo_are_printed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("pvegen.probe.script.list_undo_steps", lambda: ["accounts", "mounts"])
    (tmp_path / "paths").write_text("mounts - /srv/a.mount\naccounts - /srv/keys\nnames - /etc/hosts\n", "utf-8")
    probe = build_probe_script().removesuffix("main\n") + f"print_recorded_paths {tmp_path}"
    assert subprocess.check_output(["sh", "-s"], input=probe, text=True).split() == ["record", "mounts", "/srv/a.mount"]


def test_a_unit_has_a_state_only_if_describing_it_changes_nothing(tmp_path: Path) -> None:
    states = {
        "enabled active simple": "running",
        "enabled inactive oneshot": "running",
        "static active simple": "running",
        "disabled inactive simple": "stopped",
        "masked inactive simple": "masked",
        "enabled failed simple": "",
        "disabled active simple": "",
        "masked active simple": "",
    }
    commands = r"""systemctl() { printf 'UnitFileState=%s\nActiveState=%s\nType=%s\n' $5; }"""
    commands += "".join(f"\nget_service_state '{unit}'" for unit in states) + "\necho end"
    assert run_probe(tmp_path, {}, commands) == [*states.values(), "end"]


@pytest.mark.not_quick
def test_root_keys_of_every_file_that_sshd_reads_are_printed(tmp_path: Path) -> None:
    files = {"etc/pve/priv/authorized_keys": f"{ANNA}\n", "root/.ssh/authorized_keys2": f'command="SECRET" {OTHER}\n'}
    settings = f"authorizedkeysfile {tmp_path}/etc/pve/priv/authorized_keys {tmp_path}/root/.ssh/authorized_keys2"
    commands = f"ask_sshd() {{ echo '{settings}'; echo 'authorizedkeyscommand /bin/keys SECRET'; }}\nprint_root_keys"
    assert run_probe(tmp_path, files, commands) == [
        f"root-key {compute_fingerprint(ANNA)} plain {ANNA}",
        f"node-root-key {compute_fingerprint(OTHER)}",
        "root-key-unseen authorizedkeyscommand",
    ]


@pytest.mark.not_quick
def test_skipped_kernel_settings_are_named_without_their_values(tmp_path: Path) -> None:
    files = {
        "proc/cmdline": "root=/dev/a ro quiet\n",
        "etc/default/grub": 'GRUB_TIMEOUT=5\nGRUB_CMDLINE_LINUX_DEFAULT="$GRUB_CMDLINE_LINUX quiet intel_iommu=on"\n',
        "etc/modules": "gone\nloop max_loop=SECRET\n",
        "etc/modprobe.d/vfio.conf": "softdep mpt3sas pre: vfio-pci\ninstall a /bin/b \\\n alias SECRET\n# alias b c\n",
        "etc/sysctl.d/a.conf": "net.ipv4.conf.*.rp_filter = 2\nvm.gone = SECRET\n",
    }
    assert run_probe(tmp_path, files, 'modprobe() { [ "$4" = loop ]; }; print_kernel; print_sysctl') == [
        "kernel-inactive intel_iommu",
        "kernel-inactive gone",
        "kernel-module loop",
        "kernel-unsupported the arguments of loop in /etc/modules",
        "kernel-unsupported softdep mpt3sas in /etc/modprobe.d/vfio.conf",
        "kernel-unsupported install a in /etc/modprobe.d/vfio.conf",
        "sysctl-unsupported net.ipv4.conf.*.rp_filter",
        "sysctl-inactive vm.gone",
    ]


def test_a_table_decides_how_its_entries_are_printed(tmp_path: Path) -> None:
    entries = "files /etc/motd|line SECRET\naccounts anna/group/adm -\nnew-table a SECRET\nother-table b SECRET\n"
    commands = f'print_new_table_record() {{ fact record new-table "$2" value; }}\nprint_recorded_entries {tmp_path}'
    assert run_probe(tmp_path, {"entries": entries}, commands) == [
        "record files /etc/motd",
        "record new-table a value",
        "record other-table b",
    ]


def test_a_route_inherits_nothing_from_the_previous_one(tmp_path: Path) -> None:
    routes = "default via 10.0.0.1 dev vmbr0 metric 100\n10.8.0.0/16 dev vmbr1 scope link"
    commands = f"""ip() {{ [ "$1" != -4 ] || echo '{routes}'; }}; print_running_network"""
    assert run_probe(tmp_path, {}, commands) == ["route default 10.0.0.1 vmbr0 100", "route 10.8.0.0/16 - vmbr1 0"]


@pytest.mark.not_quick
def test_a_guest_is_lost_if_it_was_deleted_or_replaced(tmp_path: Path) -> None:
    kept = ["job/a:exclude 100 ab-1", "job/b:exclude 100 unknown", "job/a:exclude 102 none", "job/c 100 ab-2"]
    kept += ["ha/rules.cfg/a ct:101 bc:01,bc:02"]
    lost = ["job/d:exclude 100 ab-2", "job/e:exclude 100 gone", "job/d:exclude 102 unknown", "job/c 102 ab-1"]
    lost += ["job/f:exclude 101 ab-1", "job/f:exclude 100 bc:01"]
    doubtful = ["job/g:exclude 101 bc:01"]
    files = {
        "etc/pve/pvegen-guests": "".join(f"{line} -\n" for line in kept + lost + doubtful),
        "etc/pve/nodes/pve1/qemu-server/100.conf": "name: gone\nsmbios1: uuid=ab-1\n",
        "etc/pve/nodes/pve2/lxc/101.conf": "net0: name=eth0,hwaddr=BC:02\n",
    }
    lines = [line.split() for line in run_probe(tmp_path, files, "print_records")]
    by_fact = {"guest-reference": kept + lost + doubtful, "lost-guest": lost, "doubtful-guest": doubtful}
    for key, expected in by_fact.items():
        assert [words[1:] for words in lines if words[0] == key] == [line.split()[:2] for line in expected]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    "tables",
    [
        "",
        '[watch]\nevery = "daily"\n[ssh]\nroot_login = "yes"\n',
        '[watch]\nevery = "Sun 03:00"\npatience = 0\ntextfiles = "/srv/m"\n[ssh]\nroot_login = "prohibit-password"\n',
        '[copies]\nstorage = "nas"\n',
        '[copies]\nstorage = "nas"\nevery = "Sun 03:00"\nkeep = 3\n',
    ],
)
def test_the_timers_and_root_login_of_the_last_script_are_imported(tmp_path: Path, tables: str) -> None:
    script = support.build(support.ONE.format(target="pve-9") + tables)["pve1"]
    facts = run_probe(tmp_path, {f"{STORE}/newest.sh": script}, "print_records; print_watch; print_copies")
    imported = tomllib.loads(import_as_toml(extend_facts(*facts)))
    assert {name: imported[name] for name in ("watch", "copies", "ssh") if name in imported} == tomllib.loads(tables)
