"""The options of pvegen/pve/options.toml, and the other options of the API, in checks, diffs and answer files."""

from __future__ import annotations

import tomllib

import pytest
from helpers import all_options, workstation
from helpers.import_facts_support import extend_facts, import_as_toml
from helpers.pve_values import load_view, plan_step_values

from pvegen import targets
from pvegen.describe.load import load_description_text
from pvegen.pve.immutable import is_immutable_setting
from pvegen.pve.options import load_options
from pvegen.tables.install import answers

HEAD = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
JOB = '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "02:00"\nkeep_last = 3\n'
NFS = '[[storage]]\nid = "nfs"\ntype = "nfs"\nserver = "10.0.0.9"\nexport = "/srv"\n'
LVM = '[[storage]]\nid = "lvm"\ntype = "lvm"\nvgname = "data"\n'
LVM_FACTS = ["storage lvm: data", "storage vgname data"]
CEPH = '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
DISK = '"/dev/disk/by-id/ata-one"'
INSTALL = '[network]\ngateway = "10.0.0.254"\nnameservers = ["10.0.0.254"]\n[install]\ncountry = "at"\nmailto = "ops@example.org"\ndisks = ["sda"]\n'
ON_ITS_OWN = 'format = 3\n[cluster]\nname = "lab"\ntarget = "pve-9"\n[[node]]\nname = "pve1"\naddress = "10.0.0.1/24"\nnic = "eth0"\n'


def list_errors(text: str) -> list[tuple[str, object]]:
    found = load_description_text("cluster.toml", text).diagnostics
    return [(one.code, one.path[-1]) for one in found if not one.is_warning]


@pytest.mark.parametrize(
    ("tables", "code", "key"),
    [
        (JOB + "fleecing_enabled = true", "PVE644", "fleecing_enabled"),
        (JOB + 'mailto = ["ops@example.org", "nobody"]', "PVE670", "mailto"),
        (JOB + "mailto = []", "PVE670", "mailto"),
        ("[datacenter]\nlocation_latitude = 48.2", "PVE644", "location_latitude"),
        ("[datacenter]\nlocation_latitude = nan\nlocation_longitude = 1", "PVE670", "location_latitude"),
        ('[datacenter]\nwebauthn_rp = "one,id=two"', "PVE670", "webauthn_rp"),
        ('[datacenter]\nreplication_network = "10.9.0.0/24"', "PVE665", "replication_network"),
        (NFS + 'format = "subvol"', "PVE645", "format"),
        (NFS + "tagged_only = true", "PVE603", "tagged_only"),
        (LVM + "saferemove_stepsize = 3", "PVE643", "saferemove_stepsize"),
        ('[[realm]]\nname = "pve"\ntype = "pve"\ngroup_dn = "ou=groups"', "PVE627", "group_dn"),
        ('[[user]]\nname = "tool@pve"\nexpire = 1800000000', "PVE625", "expire"),
        (CEPH + '[[ceph.pool]]\nname = "fast"\npg_num = 8\npg_num_min = 16', "PVE646", "pg_num"),
        (CEPH + 'size = 4\nmin_size = 3\n[[ceph.pool]]\nname = "fast"\nsize = 2', "PVE875", "size"),
        (f"ceph_disks = [{DISK}]\n[[node.osd]]\ndev = {DISK}\n{CEPH}", "PVE868", "dev"),
        (INSTALL + "ashift = 12", "PVE647", "ashift"),
    ],
)
def test_what_proxmox_would_reject_is_an_error_at_its_key(tables: str, code: str, key: str) -> None:
    assert list_errors(ON_ITS_OWN + tables) == [(code, key)]


def test_managed_multipath_is_imported_and_needs_proxmox_ve_9() -> None:
    options = ["iscsi: san", "portal 10.0.0.9", "target iqn.2004-05.org.example:disks", "managed-multipath 1"]
    text = import_as_toml(extend_facts(*(f"storage {option}" for option in options)))
    assert "\nmanaged_multipath = true\n" in text and list_errors(text) == []
    assert list_errors(text.replace("pve-9", "pve-8")) == [("PVE606", "managed_multipath")]


@pytest.mark.parametrize(
    ("facts", "line", "key"),
    [
        (["option token-policy: max-lifetime=600"], "token_policy_max_lifetime = 600", "token_policy_max_lifetime"),
        (["option next-id: enforce=1,lower=200"], "next_id_enforce = true", "next_id_enforce"),
        ([*LVM_FACTS, "storage on-volume-remove discard=1"], "on_volume_remove_discard = true", "on_volume_remove_discard"),
        ([*LVM_FACTS, "storage content ct-vol,vm-state"], 'content = ["ct-vol", "vm-state"]', 1),
        ([*LVM_FACTS, "storage saferemove_throughput 100m"], 'saferemove_throughput = "100m"', None),
        ([*LVM_FACTS, "storage saferemove_throughput -1024"], "saferemove_throughput = -1024", None),
        (["storage nvmeof: array", "storage portals 10.0.0.9,[fd00::9]", "storage subsysnqn nqn.2014-08.org.example:a"],
         'portals = ["10.0.0.9", "[fd00::9]"]', "type"),
        (["job vzdump: quiet", "job schedule 02:00", "job all 1", "job storage local", "job notification-mode none"],
         'notification_mode = "none"', "notification_mode"),
        (["account group:ops:::", "account acl:1:/nodes/pve1/certificates:@ops:PVEAdmin:"],
         'path = "/nodes/pve1/certificates"', "path"),
    ],
)  # fmt: skip
def test_a_newer_value_is_imported_and_rejected_only_where_it_is_unknown(
    facts: list[str], line: str, key: object
) -> None:
    text = import_as_toml(extend_facts(*facts))
    assert line in text.splitlines() and list_errors(text) == [], text
    assert [found for _, found in list_errors(text.replace("pve-9", "pve-8"))][-1:] == [key] * (key is not None)


def test_the_vnets_of_a_pool_are_kept_as_a_comment() -> None:
    text = import_as_toml(extend_facts("account pool:web::::vnet/red/web,vnet/red/db/10:"))
    assert tomllib.loads(text)["pool"] == [{"name": "web"}]
    assert any(line.startswith("#") and "vnet/red/web,vnet/red/db/10" in line for line in text.splitlines())


def test_an_option_is_an_error_on_a_target_that_lacks_it() -> None:
    text = HEAD + all_options.format_tables()
    assert list_errors(text) == []
    errors = list_errors(text.replace("pve-9", "pve-8"))
    assert {code for code, key in errors if key != "type"} == {"PVE606"}
    assert {key for _, key in errors} == {
        "audiences", "location_latitude", "location_longitude", "location_name", "replication_network",
        "replication_type", "saferemove_stepsize", "snapshot_as_volume_chain", "managed_multipath",
        "on_volume_remove_discard", "type", *(key for key in load_options()["datacenter"] if "token_policy" in key),
    }  # fmt: skip


def test_the_node_checks_the_minor_version_of_an_option() -> None:
    text = HEAD.replace("pve-9", "pve-8") + JOB + "fleecing_enabled = false\n"
    assert plan_step_values(text)["backup"]["since"] == "8.2"


def test_volume_chains_are_fixed_except_on_lvm() -> None:
    description = load_view(HEAD + NFS + LVM).description
    fixed = [is_immutable_setting(description, ("storage", number, "snapshot_as_volume_chain")) for number in (0, 1)]
    assert fixed == [True, False]


@pytest.mark.parametrize("value", ['"a@example.org, b@example.org"', '["a@example.org", "b@example.org"]'])
def test_a_job_mails_several_addresses(value: str) -> None:
    (job,) = plan_step_values(f"{HEAD}{JOB}mailto = {value}\n")["backup"]["jobs"]
    assert "mailto=a@example.org,b@example.org" in job["words"]


@pytest.mark.parametrize("value", ["0", '"never"'])
def test_an_account_can_be_described_as_never_expiring(value: str) -> None:
    (user,) = plan_step_values(f'{HEAD}[[user]]\nname = "root@pam"\nexpire = {value}\n')["access"]["users"]
    assert user["has"] == ["expire=0"]


@pytest.mark.parametrize(
    ("keys", "section", "options"),
    [
        ('filesystem = "zfs"\nashift = 13\ncompress = "zstd"\nhdsize = 100', "zfs", {"raid": "raid0", "ashift": 13, "compress": "zstd", "hdsize": 100}),
        ("hdsize = 100", "lvm", {"hdsize": 100}),
    ],
)  # fmt: skip
def test_disk_options_are_in_the_section_of_their_file_system(keys: str, section: str, options: dict) -> None:
    view = load_view(ON_ITS_OWN + INSTALL + keys)
    target = targets.load_builtin_target("pve-9")
    text = answers.render_answer_file(view, target, view.nodes[0], answers.RootLogin("*", []))
    assert tomllib.loads(text)["disk-setup"][section] == options
