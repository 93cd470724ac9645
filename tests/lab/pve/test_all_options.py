"""Every declared option, and the encryption key of a backup storage, on a real Proxmox VE node."""

from __future__ import annotations

import json
import re
import tomllib
from datetime import UTC, datetime, timedelta

import pytest
from helpers import all_options
from scripts.import_cluster_support import PROBE

from lab.cluster import Lab
from lab.descriptions import description
from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.pve.options import load_options
from pvegen.targets import get_builtin_targets

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

USERS = """\
[[user]]
name = "tool@pve"
needs_password = false
expire = 0
"""
TABLES = all_options.format_tables().replace("max_protected_backups = 10", "max_protected_backups = -1", 1) + USERS
# Proxmox VE would test the disks of the volume group, which the node lacks.
TABLES = TABLES.replace("on_volume_remove_discard = true", "on_volume_remove_discard = false")
PBS = """\
[[storage]]
id = "{name}"
type = "pbs"
server = "127.0.0.1"
datastore = "{name}"
username = "pve@pbs"
disable = true
encrypt = true
"""
FINGERPRINT = ":".join(["ab"] * 32)
KEY = json.dumps({"kdf": None, "data": "S0VZMQ==", "fingerprint": FINGERPRINT})


def assert_nothing_to_do(nodes: Lab, *commands: str) -> None:
    for command in commands:
        nodes.call("pve1", command).expect(0)


def test_all_options_are_applied_once_changed_and_imported() -> None:
    head = description("pve-9", 1)
    with Lab(head + TABLES) as nodes:
        node = nodes["pve1"]
        node.run("mkdir -p /var/tmp/pve/dumps /var/tmp/images").check()
        node.run("install -D /bin/true /usr/local/bin/backup-hook").check()
        assert_nothing_to_do(nodes, "apply")
        nodes.call("pve1", "secret", "storage/esxi", "--password-fd", "0", stdin="word\n").expect(0)
        stamp = "stat -c %y /etc/pve/*.cfg"
        before = node.run(stamp).stdout
        assert_nothing_to_do(nodes, "apply", "verify")
        assert node.run(stamp).stdout == before

        # An update keeps the parts that are not described, and Proxmox VE rewrites the other property strings.
        changed = TABLES.replace("performance_pbs_entries_max = 2097152\n", "").replace("workers = 8", "workers = 4")
        changed = changed.replace("*.tmp", "*.bak").replace("tfa_digits = 8", "tfa_digits = 7")
        changed = changed.replace('"full"', '"dense"').replace("bwlimit_move = 51200", "bwlimit_move = 0", 2)
        nodes.rebuild(head + changed)
        assert_nothing_to_do(nodes, "apply", "check")
        assert "max-workers=4,pbs-entries-max=2097152" in node.read("/etc/pve/jobs.cfg")

        check_encryption_keys(nodes, head)

        text = import_text(nodes)
        assert "S0VZ" not in text and text.count("encrypt = true") == 2
        assert {key for options in load_options().values() for key in options} <= list_key_names(text), text
        assert tomllib.loads(text)["datacenter"]["consent_text"] == tomllib.loads(TABLES)["datacenter"]["consent_text"]
        nodes.rebuild(text)
        assert_nothing_to_do(nodes, "check", "verify")


NEWER = """\
[datacenter]
next_id_unique = true
next_id_enforce = true
token_policy_max_lifetime = 31536000
token_policy_default_to_max_lifetime = true
token_policy_disallow_expiry_extension = true
[[storage]]
id = "disks"
type = "dir"
path = "/var/tmp"
content = ["backup", "ct-vol", "vm-vol"]
[[storage]]
id = "data"
type = "lvm"
vgname = "data"
disable = true
saferemove_throughput = "100m"
[[storage]]
id = "vmware"
type = "esxi"
server = "127.0.0.1"
username = "root"
disable = true
[[backup]]
id = "quiet"
storage = "disks"
time = "02:00"
keep_last = 3
notification_mode = "none"
[[sdn.zone]]
zone = "red"
type = "simple"
[[acl]]
path = "/nodes/pve1/certificates"
roles = ["PVEAuditor"]
tokens = ["root@pam!ci"]
[[token]]
user = "root@pam"
name = "ci"
"""
NVME = """\
[[storage]]
id = "array"
type = "nvmeof"
portals = ["127.0.0.1"]
subsysnqn = "nqn.2014-08.org.example:disks"
fast_io_fail_tmo = 30
disable = true
"""
VRF = """\
[[sdn.zone]]
zone = "blue"
type = "simple"
dedicated_vrf = true
route = ["prefix=10.2.0.0/16,via=10.1.0.254", "prefix=10.3.0.0/16,iface=web,distance=5"]
"""
FRR = "Package: frr-pythontools\nStatus: install ok installed\nArchitecture: all\nVersion: 10\nMaintainer: -\nDescription: -"


def import_text(nodes: Lab) -> str:
    facts = parse_facts("pve1", nodes["pve1"].run(PROBE, timeout=120).check().stdout.encode())
    return commented_toml.dump_commented_toml(*import_cluster([facts], get_builtin_targets()))


def list_key_names(text: str) -> set[str]:
    return {line.partition(" = ")[0] for line in text.splitlines()}


def format_expiry(days: int) -> str:
    return f'expire = "{datetime.now(UTC).date() + timedelta(days=days)}"\n'


def test_the_values_of_9_3_are_applied_guarded_imported_and_deleted() -> None:
    head = description("pve-9", 1)
    with Lab(head + NEWER) as nodes:
        node = nodes["pve1"]

        def assert_refused(text: str, fault: str) -> None:
            nodes.rebuild(head + text)
            before = node.run("cat /etc/pve/*.cfg").stdout
            run = nodes.call("pve1", "apply")
            assert run.status == 78 and f"id: {fault}" in str(run), run
            assert node.run("cat /etc/pve/*.cfg").stdout == before

        node.run("command -v nvme || install /bin/false /usr/local/sbin/nvme").check()
        assert_refused(NEWER, "token.lifetime")
        tables = NVME + NEWER + format_expiry(30)
        nodes.rebuild(head + tables)
        assert_nothing_to_do(nodes, "apply")
        nodes.call("pve1", "secret", "storage/vmware", "--password-fd", "0", stdin="word\n").expect(0)
        nodes.call("pve1", "secret", "token/root@pam!ci", "--token-file", "/root/token").expect(0)
        assert_nothing_to_do(nodes, "apply", "verify")

        assert_refused(NVME + NEWER + format_expiry(60), "token.extended")
        assert_refused(tables.replace('server = "127.0.0.1"', 'server = "127.0.0.2"'), "thing.other")
        # Proxmox VE itself rejects both changes.
        later = int(datetime.now(UTC).timestamp()) + 60 * 86400
        assert "does not allow extending" in str(node.run(f"pveum user token modify root@pam ci --expire {later}"))
        assert "Unknown option: server" in str(node.run("pvesm set vmware --server 127.0.0.2"))

        node.run("pvesh create /cluster/sdn/vnets --vnet web --zone red && pvesh set /cluster/sdn").check()
        node.run("pvesh create /pools --poolid web && pvesh set /pools/web --network vnet/red/web").check()
        text = import_text(nodes)
        assert list_key_names(tables) <= list_key_names(text), text
        assert all(f'"{value}"' in text for value in ("vm-vol", "100m", "none", "/nodes/pve1/certificates")), text
        assert "vnet/red/web" in text and "credential" not in text

        # A deleted key that relaxes the policy is reset. The others stay unless they are unset.
        reduced = re.sub(r"(?m)^(token_policy_|next_id_|fast_io_).*\n", "", tables)
        reduced = reduced.replace("[datacenter]\n", '[datacenter]\nunset = ["token_policy_max_lifetime"]\n')
        nodes.rebuild(head + reduced.replace(NVME.replace("fast_io_fail_tmo = 30\n", ""), ""))
        nodes.call("pve1", "plan", "/root/plan").expect(2)
        nodes.call("pve1", "apply", "--plan", "/root/plan").expect(0)
        assert_nothing_to_do(nodes, "check", "verify")
        options = node.read("/etc/pve/datacenter.cfg")
        assert "disallow-expiry-extension=1" in options and "unique=1" in options
        assert "default-to-max-lifetime=1" not in options and "31536000" not in options
        assert "nvmeof" not in node.read("/etc/pve/storage.cfg")

        check_zone_with_vrf(nodes, head)


def check_zone_with_vrf(nodes: Lab, head: str) -> None:
    """The zone is only configured. Its activation would need FRR, and a kernel with VRFs."""
    node = nodes["pve1"]
    node.run(f"printf '\\n%s\\n' '{FRR}' >>/var/lib/dpkg/status").check()
    for tables in (VRF, VRF.replace("distance=5", "distance=6")):
        nodes.rebuild(head + tables)
        nodes.call("pve1", "apply", "--only", "sdn").expect(0)
        nodes.call("pve1", "check", "--only", "sdn").expect(0)
    zone = next(zone for zone in tomllib.loads(import_text(nodes))["sdn"]["zone"] if zone["zone"] == "blue")
    assert zone["dedicated_vrf"] and len(zone["route"]) == 2 and "distance=6" in str(zone["route"])

    nodes.rebuild(head + VRF.partition("dedicated_vrf")[0] + 'unset = ["dedicated_vrf", "route"]\n')
    nodes.call("pve1", "apply", "--only", "sdn").expect(0)
    assert not re.search("vrf|route", node.read("/etc/pve/sdn/zones.cfg"))


def check_encryption_keys(nodes: Lab, head: str) -> None:
    """A new storage gets its key first, an existing one gets it later, and neither gets a second one."""
    node = nodes["pve1"]
    node.run(
        "echo word | pvesm add pbs old --server 127.0.0.1 --datastore old --username pve@pbs --disable 1 --password"
    ).check()
    node.put("/root/key", KEY)
    node.put("/root/other", KEY.replace("S0VZMQ", "S0VZMg"))
    nodes.rebuild(head + PBS.format(name="new") + PBS.format(name="old"))
    for arguments, status in (
        (["storage/new", "--password-fd", "0"], 78),
        (["storage-key/new", "--data-file", "/root/key"], 0),
        (["storage/new", "--password-fd", "0"], 0),
        (["storage-key/old", "--data-file", "/root/key"], 0),
        (["storage-key/old", "--data-file", "/root/other"], 78),
    ):
        run = nodes.call("pve1", "secret", *arguments, stdin="word\n")
        assert run.status == status and "S0VZ" not in str(run), run
    assert node.run("ls /etc/pve/priv/storage").stdout.split() == ["esxi.pw", "new.enc", "new.pw", "old.enc", "old.pw"]
    assert node.run("cat /etc/pve/priv/storage/*.enc").stdout.split("\n\n")[:2] == [KEY, KEY]
    assert node.read("/etc/pve/storage.cfg").count(f"encryption-key {FINGERPRINT}") == 2
    assert node.run("grep -r -l S0VZ /var/log").stdout == ""
