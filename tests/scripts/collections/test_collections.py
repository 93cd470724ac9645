"""Data-driven objects: one of each kind, with every key, is created, found unchanged and recovered by an import."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator
from typing import Any

import pytest
from sandbox import Sandbox

from pvegen import targets
from pvegen.probe import import_message
from pvegen.probe.facts import parse_facts
from pvegen.pve.collections import Collection, load_cluster_object_kinds
from pvegen.pve.versions import target_lacks_feature
from pvegen.tables.collections.probe import import_section_config_objects
from scripts.import_cluster_support import PROBE
from scripts.nodes import Nodes, describe_plain_nodes

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

# The file in which PVE stores each secret.
SECRETS = {
    "notifications.cfg/phone": "priv/notifications.cfg", "notifications.cfg/relay": "priv/notifications.cfg",
    "sdn/ipams.cfg/netbox": "sdn/ipams.cfg", "sdn/ipams.cfg/phpipam": "sdn/ipams.cfg", "sdn/dns.cfg/powerdns": "sdn/dns.cfg",
    "status.cfg/influxdb": "priv/metricserver/influxdb.pw", "notifications.cfg/chat": "priv/notifications.cfg",
}  # fmt: skip
# Values that must be consistent. The server that PVE contacts is this node. None omits the key.
EXAMPLE_OVERRIDES = {
    "metrics.server": {"server": '"10.0.0.251"', "port": "8006"},
    "ha.rule": {"nodes": '["pve1", "pve2"]', "affinity": '"positive"'},
    "notifications.webhook": {"url": '"https://chat.example.org/hook?key={{ secrets.key }}"'},
    "sdn.vnet": {"tag": None, "vlanaware": None},
}  # fmt: skip
# The guest that a rule refers to, and the keys that a simple zone does not support.
EXTRA_TABLES = {
    "ha.resource": '[[ha.resource]]\nsid = "vm:101"',
    "sdn.vnet": '[[sdn.vnet]]\nvnet = "tagged"\nzone = "vlan"\ntag = 5\nvlanaware = true',
}


def generate_tables(target: Any) -> Iterator[str]:
    """Yields a table with every key for each type of every collection that the target supports."""
    for one in load_cluster_object_kinds().values():
        for kind in one.types or [""]:
            if not target_lacks_feature(target, one.get_object_type(kind).since or one.since, one.until):
                yield "\n".join([f"[[{one.name}]]", *generate_key_lines(one, kind, target)])
        if one.name in EXTRA_TABLES and not target_lacks_feature(target, one.since, one.until):
            yield EXTRA_TABLES[one.name]


def generate_key_lines(one: Collection, kind: str, target: Any) -> Iterator[str]:
    if kind:
        yield f'type = "{kind}"'
    for name, key in one.keys.items():
        example = EXAMPLE_OVERRIDES.get(one.name, {}).get(name, key.example)
        if name == one.id and kind:
            example = f'"{kind}"'
        # `disable` is omitted, because the server of a disabled object is not contacted.
        if (
            example
            and name in one.list_settings_for_object_type(kind)
            and not target_lacks_feature(target, one.get_key_min_version(kind, name), key.until)
            and name != "disable"
        ):
            yield f"{name} = {example}"


def normalize(data: Any) -> Any:
    """Returns the data with all keys sorted, and all lists sorted by their content."""
    if isinstance(data, dict):
        return {name: normalize(value) for name, value in sorted(data.items())}
    return sorted(map(normalize, data), key=str) if isinstance(data, list) else data


# Another member, which has no vote and is never up: some objects refer to it.
ABSENT = "  node {\n    name: pve2\n    nodeid: 2\n    quorum_votes: 0\n    ring0_addr: 10.0.0.252\n  }\n"


@pytest.fixture(scope="module", params=[pytest.param("pve-7", marks=pytest.mark.weekly), "pve-9"])
def member(request: pytest.FixtureRequest) -> Iterator[Nodes]:
    """Yields a node that has created its cluster and has two guests."""
    with Nodes(describe_plain_nodes(request.param, 2), ["pve1"]) as nodes:
        nodes.apply("pve1").expect(0)
        box = nodes["pve1"]
        box.run(
            "cd /etc/pve/nodes/pve1 && mkdir -p qemu-server /srv/media && touch qemu-server/100.conf qemu-server/101.conf"
        ).check()
        if request.param == "pve-7":
            # Before Proxmox VE 8.1, these packages are installed manually.
            box.run(
                "printf '%s\\n' 'libpve-network-perl 0.7.3' 'dnsmasq 2.85-1' 'frr-pythontools 8.2.2-1' >>/var/lib/standin/packages"
            ).check()
        else:
            # The newest options need a later version than that of the mocks.
            box.run("sed -i 's/^pve-manager .*/pve-manager 9.2.34/' /var/lib/standin/packages").check()
        reconfigure(box, "nodelist {\n", f"nodelist {{\n{ABSENT}")
        yield nodes


def reconfigure(box: Sandbox, old: str, new: str) -> None:
    """Changes corosync.conf as a member does."""
    conf = box.read("/etc/pve/corosync.conf").replace(old, new)
    version = re.search(r"config_version: (\d+)", conf)
    assert version and new in conf
    box.put("/etc/pve/corosync.conf", conf.replace(version[0], f"config_version: {int(version[1]) + 1}"))


def test_every_kind_of_object_is_created_verified_and_imported(member: Nodes) -> None:
    described = list(generate_tables(targets.load_builtin_target(member.system)))
    text = describe_plain_nodes(member.system, 2) + "\n".join(described)
    member.rebuild(text)
    box = member["pve1"]
    made = member.apply("pve1")
    assert made.failures == ["the SDN configuration is not active on all nodes"], made
    assert "not ready to reload their network: pve2" in made.stdout
    reconfigure(box, ABSENT, "")
    # An object that needs a secret waits for it, and so do the objects that refer to it.
    waiting = [object_id for object_id in SECRETS if f"secret {object_id}" in made.stdout]
    later = made.stdout.count("SKIP the next apply creates it once this exists: sdn/dns.cfg/powerdns")
    assert later > 4
    assert made.stdout.count(" - changed: ") == len(described) - len(waiting) - later, made
    for object_id, file in SECRETS.items():
        if object_id in waiting or object_id == "status.cfg/influxdb":
            member.call("pve1", "secret", object_id, "--password-fd", "0", stdin="s3cret\n").expect(0)
            given = "s3cret" if "chat" not in object_id else "secret name=key,value=czNjcmV0\n"
            assert given in box.read(f"/etc/pve/{file}")
    member.call("pve1", "secret", "acme/zone", "--data-file", "/dev/stdin", stdin="TOKEN=s3cret\n").expect(0)
    assert box.run("grep -rl -e s3cret -e czNjcmV0 /var/log /var/lib/pvegen /var/lib/standin").stdout == ""
    assert member.apply("pve1").expect(0).changes == later + 1
    box.forget_calls()
    assert member.apply("pve1").expect(0).changes == 0
    member.verify("pve1").expect(0)
    assert box.calls("pvesh") == []

    # The probe lists the settings that no table can describe.
    box.put("/etc/pve/sdn/fabrics.cfg", "openfabric_fabric: core\n\tip_prefix 10.1.0.0/24\n")
    box.put("/etc/pve/nodes/pve1/config", "location: latitude=1,longitude=2\nwakeonlan: 02:ab:cd:00:00:09\n")
    others = parse_facts("pve1", box.run(PROBE).check().stdout.encode()).lines["other"]
    assert others == [
        "/etc/pve/sdn/fabrics.cfg core",
        "/etc/pve/local/config location",
    ]

    found: dict[str, Any] = {}
    notes = import_section_config_objects(
        parse_facts("pve1", box.run(PROBE).check().stdout.encode()).lines["object"], found
    )
    hidden = ("token", "key", "data", "url", "header", "body")
    assert {note for lines in notes.values() for note in lines} <= {
        import_message("hidden", option=option) for option in hidden
    }
    wanted = tomllib.loads(text)
    assert "started" in [resource.pop("state", None) for resource in wanted["ha"]["resource"]]
    for webhook in wanted.get("notifications", {}).get("webhook", ()):
        del webhook["url"], webhook["header"], webhook["body"]
    for group in {one.group for one in load_cluster_object_kinds().values()} & wanted.keys():
        assert normalize(found[group]) == normalize(wanted[group]), group


def test_a_subnet_change_keeps_settings_that_are_not_described(member: Nodes) -> None:
    """Before Proxmox VE 8.1, a subnet update that specifies one key removes all others."""
    box = member["pve1"]
    zone = '[[sdn.zone]]\nzone = "simple"\ntype = "simple"\n[[sdn.vnet]]\nvnet = "web"\nzone = "simple"\n'
    subnet = '[[sdn.subnet]]\nsubnet = "10.1.0.0/24"\nvnet = "web"\n'
    member.rebuild(describe_plain_nodes(member.system, 2) + zone + subnet + "snat = false\n")
    # The second change unsets the VNet's alias, which the first test has described.
    assert member.apply("pve1", "--only", "sdn").expect(0).changes == 2
    text = box.read("/etc/pve/sdn/subnets.cfg")
    assert "snat 0" in text and "gateway 10.1.0.1" in text and "dnszoneprefix web" in text


def test_a_disabled_ha_rule_is_enabled_again(member: Nodes) -> None:
    """The first test has created the rule, on the versions that have HA rules."""
    if member.system != "pve-9":
        assert not member["pve1"].exists("/etc/pve/ha/rules.cfg")
        return
    box = member["pve1"]
    rule = '[[ha.rule]]\nrule = "resource-affinity"\ntype = "resource-affinity"\nresources = ["vm:100", "vm:101"]\naffinity = "positive"\n'
    guests = '[[ha.resource]]\nsid = "vm:100"\n[[ha.resource]]\nsid = "vm:101"\n'
    member.rebuild(describe_plain_nodes(member.system, 2) + guests + rule + "disable = false\n")
    box.run("pvesh set /cluster/ha/rules/resource-affinity --type resource-affinity --disable 1").check()
    # The second change unsets a resource's comment, which the first test has described.
    assert member.apply("pve1", "--only", "ha").expect(0).changes == 2
    assert "disable" not in box.read("/etc/pve/ha/rules.cfg")


def test_references_to_missing_objects_are_refused(member: Nodes) -> None:
    """An unknown SDN zone and an unresponsive server are refused before any change. A missing guest is not."""
    member.rebuild(
        describe_plain_nodes(member.system, 2)
        + """
[[ha.resource]]
sid = "vm:777"
[[metrics.server]]
id = "graphs"
type = "graphite"
server = "10.0.0.251"
port = 9
proto = "tcp"
[[sdn.vnet]]
vnet = "far"
zone = "nowhere"
"""
    )
    member["pve1"].forget_calls()
    refused = member.apply("pve1").expect(78)
    assert [line.partition(" - ")[0] for line in refused.failures] == refused.failures
    for missing in (
        "sdn: sdn/zones.cfg/nowhere does not exist",
        "metrics: 10.0.0.251 does not respond on port 9",
    ):
        assert any(missing in line for line in refused.failures), refused
    assert "777" not in refused.stdout
    assert member["pve1"].calls("pvesh") == []
