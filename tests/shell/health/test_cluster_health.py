"""Verdicts on parts that are valid alone but do not work together: HA, the storages of guests, and jumbo frames."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from helpers import workstation
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files
from helpers.runtime_support import read_chapters, run_runtime

from pvegen.tables.collections.plan_ha import list_placements

Files = dict[str, str]

GUEST, RESOURCES, JOBS = "nodes/pve1/qemu-server/100.conf", "ha/resources.cfg", "replication.cfg"
MEMBERS = {"pve1": {"online": 1}, "pve2": {"online": 1}, "pve3": {"online": 0}}
CLUSTER = {
    "storage.cfg": "zfspool: tank\n\nnfs: nas\n\nnfs: own\n\tnodes pve1\n\nnvmeof: san\n\nplugin: other\n",
    RESOURCES: "vm: 100\n\nct: 200\n",
    ".members": json.dumps({"nodelist": MEMBERS}),
    "bin/pvesh": """#!/bin/sh\ncase $2 in /storage/san) echo '{"shared":1}' ;; *) echo {} ;; esac\n""",
}


def judge(folder: Path, files: Files, command: str, awk: str = AWKS[0]) -> list[str]:
    """Return the key of each failure of verify on pve1, and "warning" for each warning."""
    write_files(folder, CLUSTER | files)
    for program in folder.glob("bin/*"):
        program.chmod(0o755)
    chapters = read_chapters("ha", "ha-health", "jumbo-frames", "storage-health")
    commands = f"""{chapters.replace("/etc/pve", str(folder)).replace("/sys/class", str(folder))}
        failed() {{ echo "${{2%%|*}}"; }}
        same() {{ :; }}
        note() {{ :; }}
        note_warning() {{ echo warning; }}
        look_member() {{ member_nodes='pve1 pve2 pve3'; }}
        in_its_cluster() {{ true; }}
        PATH={folder}/bin:$PATH node=pve1 other_nodes='pve2=a pve3=b' makes=yes
        phase=want call=verify line_break='\n'
        set -u
        cd {folder}
        {command}
    """
    return run_runtime(commands, awk=awk, paths={"/etc/pve": folder}).splitlines()


def restrict(nodes: str, *options: str) -> Files:
    lines = ("resources vm:100", f"nodes {nodes}", *options)
    return {"ha/rules.cfg": "node-affinity: home\n" + "".join(f"\t{line}\n" for line in lines)}


LOCAL = {GUEST: "scsi0: tank:vm-100-disk-0,size=1G\n"}
JOB = {JOBS: "local: 100-0\n\ttarget pve2\n"}
NO_DISKS = {
    "ISO image": {GUEST: "ide2: tank:iso/a.iso,media=cdrom\nide3: none,media=cdrom\n"},
    "cloud-init": {GUEST: "ide2: tank:vm-100-cloudinit\n"},
    "unused disk": {GUEST: "unused0: tank:vm-100-disk-0\n"},
    "snapshot": {GUEST: "[old]\n" + LOCAL[GUEST]},
    "template": {GUEST: LOCAL[GUEST] + "template: 1\n"},
    "guest of another node": {GUEST.replace("pve1", "pve2"): LOCAL[GUEST]},
    "bind mount": {"nodes/pve1/lxc/200.conf": "rootfs: nas:200/vm-200-disk-0.raw\nmp0: /srv,mp=/srv\n"},
}
RECOVERABLE = NO_DISKS | {
    "replicated": LOCAL | JOB,
    "after a failover": LOCAL | {JOBS: "local: 100-0\n\ttarget pve1\n\tsource pve3\n"},
    "shared device": {GUEST: "scsi0: /dev/mapper/a,shared=1\n"},
    "unknown shared type": {GUEST: "scsi0: san:nvme-1\n"},
    "ignored": LOCAL | {RESOURCES: "vm: 100\n\tstate ignored\n"},
    "disabled": LOCAL | {RESOURCES: "vm: 100\n\tstate disabled\n"},
    "no resource": LOCAL | {RESOURCES: "vm: 1000\n"},
    "restricted to its node": LOCAL | restrict("pve1", "strict 1"),
    "other nodes forbidden": LOCAL | restrict("pve2,pve3", "strict 1", "affinity negative"),
}
STRANDED = {
    "local disk": LOCAL,
    "container": {"nodes/pve1/lxc/200.conf": "rootfs: tank:subvol-200-disk-0\n"},
    "local device": {GUEST: "scsi0: /dev/sdb\n"},
    "storage of one node": {GUEST: "scsi0: own:100/vm-100-disk-0.raw\n"},
    "unknown local type": {GUEST: "scsi0: other:vm-100-disk-0\n"},
    "disk without replication": JOB | {GUEST: "scsi0: tank:vm-100-disk-0,replicate=0\n"},
    "type without replication": JOB | {GUEST: "efidisk0: local:100/vm-100-disk-0.raw\n"},
    "disabled job": LOCAL | {JOBS: JOB[JOBS] + "\tdisable\n"},
    "replica on a forbidden node": LOCAL | JOB | restrict("pve1,pve3", "strict 1"),
    "only a preference": LOCAL | restrict("pve1"),
}


@pytest.mark.not_quick
@pytest.mark.parametrize("name", RECOVERABLE)
def test_a_guest_that_ha_can_recover_or_never_moves_passes(name: str, tmp_path: Path) -> None:
    assert judge(tmp_path, RECOVERABLE[name], "expect_working_ha") == []


@pytest.mark.not_quick
@pytest.mark.parametrize("name", STRANDED)
def test_a_disk_that_no_other_permitted_node_has_fails(name: str, tmp_path: Path) -> None:
    assert judge(tmp_path, STRANDED[name], "expect_working_ha") == ["health.ha_disk"]


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_apply_only_warns_of_such_a_disk(awk: str, tmp_path: Path) -> None:
    files = STRANDED["replica on a forbidden node"]
    assert judge(tmp_path, files, "call=apply; expect_working_ha", awk) == ["warning"]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("placement", "count"), [("100", 1), ("100/pve2,pve3", 0), ("100//pve2", 0), ("100/pve2/pve2", 1)]
)
def test_a_plan_judges_a_new_resource_with_the_described_rules_and_jobs(
    placement: str, count: int, tmp_path: Path
) -> None:
    assert (
        judge(tmp_path, LOCAL | {RESOURCES: ""}, f"call=check; check_new_ha_guests {placement}") == ["warning"] * count
    )


SUSPENDED = ["health.ha_disarmed", "health.ha_maintenance"]


@pytest.mark.parametrize(
    ("setup", "expected"),
    [
        ("true", SUSPENDED),
        (f"echo >{RESOURCES}", []),
        ("mkdir pvegen-update; touch pvegen-update/pve2", []),
        ("mkdir pvegen-update; touch pvegen-update/all_nodes.stop", []),
        ("touch pvegen-ha-suspended", []),
        ("touch -t 202001010000 pvegen-ha-suspended", SUSPENDED),
    ],
)
def test_suspended_ha_fails_unless_pvegen_is_at_work(setup: str, expected: list[str], tmp_path: Path) -> None:
    """pve3 is offline, so its maintenance mode is not reported."""
    nodes = {"pve1": "online", "pve2": "maintenance", "pve3": "maintenance"}
    status = json.dumps({"node_status": nodes, "disarm": {"mode": "freeze", "state": "disarmed"}})
    assert judge(tmp_path, {"ha/manager_status": status}, f"{setup}; expect_working_ha") == expected


INACTIVE = {"bin/pvesm": "#!/bin/sh\necho 'tank zfspool inactive 0'\n"}
UNUSED_STORAGES = NO_DISKS | {"disabled storage": LOCAL | {"storage.cfg": "zfspool: tank\n\tdisable\n"}}


@pytest.mark.not_quick
def test_an_inactive_storage_with_a_guests_disk_fails_verify(tmp_path: Path) -> None:
    assert judge(tmp_path, INACTIVE | LOCAL, "report_inactive_storages") == ["health.inactive"]


@pytest.mark.parametrize("name", UNUSED_STORAGES)
def test_an_inactive_storage_that_no_guest_needs_passes(name: str, tmp_path: Path) -> None:
    assert judge(tmp_path, INACTIVE | UNUSED_STORAGES[name], "report_inactive_storages") == []


def test_a_disk_on_a_shared_storage_of_an_unknown_type_does_not_prevent_a_migration(tmp_path: Path) -> None:
    pve = write_files(tmp_path, CLUSTER | {GUEST: "scsi0: san:nvme-1\nscsi1: other:a\n"})
    (pve / "bin/pvesh").chmod(0o755)
    obstacles = run_library(f"PATH={pve}/bin:$PATH; list_migration_obstacles /etc/pve/{GUEST} pve2", pve=pve)
    assert obstacles == ["local scsi1 other:a", "immobile scsi1 other:a"]


@pytest.mark.parametrize(
    ("own_mtu", "peer_mtu", "switch_mtu", "fails"),
    [(9000, 9000, 8999, True), (9000, 9000, 9000, False), (9000, 4000, 4000, False), (4000, 9000, 4000, False),
     (1500, 9000, 1000, False), (9000, 9000, 0, False)],
)  # fmt: skip
def test_a_member_that_answers_only_small_packets_fails(
    own_mtu: int, peer_mtu: int, switch_mtu: int, fails: bool, tmp_path: Path
) -> None:
    files = {
        "net/nic1/mtu": f"{own_mtu}\n",
        "bin/ip": "#!/bin/sh\necho '3: nic1 inet 127.0.0.1/24 scope global'\n",
        "bin/ping": f'#!/bin/sh\n[ "$7" -le {switch_mtu - 28} ]\n',
    }
    peer = f'ssh_to() {{ echo {peer_mtu} >net/nic1/mtu; sh -c "$2"; }}'
    assert judge(tmp_path, files, f"{peer}; find_jumbo_networks; expect_jumbo_frames pve2=a") == ["health.mtu"] * fails


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(("affinity", "expected"), [("positive", []), ("negative", ["health.ha_disk"])])
def test_guests_that_must_stay_together_share_their_node_rule(
    affinity: str, expected: list[str], awk: str, tmp_path: Path
) -> None:
    rules = (
        "node-affinity: home\n\tresources vm:102\n\tnodes pve1\n\tstrict 1\n\n"
        "resource-affinity: first\n\tresources vm:100,ct:101\n\taffinity positive\n\n"
        f"resource-affinity: second\n\tresources ct:101,vm:102\n\taffinity {affinity}\n"
    )
    assert judge(tmp_path, LOCAL | {"ha/rules.cfg": rules}, "expect_working_ha", awk) == expected


def test_the_plan_gets_the_described_rules_and_jobs_of_each_resource(tmp_path: Path) -> None:
    tables = """
        [ha]
        resource = [{ sid = "vm:100" }, { sid = "vm:101" }, { sid = "vm:102" }, { sid = "vm:103", state = "ignored" }]
        rule = [
            { rule = "home", type = "node-affinity", resources = ["vm:100"], nodes = ["pve1"], strict = true },
            { rule = "pair", type = "resource-affinity", resources = ["vm:100", "vm:101"], affinity = "positive" },
        ]
        [[replication]]
        id = "102-0"
        target = "pve2"
        [[replication]]
        id = "1001-0"
        target = "pve3"
    """
    view = workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-9") + tables, tmp_path)
    assert list(list_placements(view)) == ["100/pve2,pve3", "101/pve2,pve3", "102//pve2"]
