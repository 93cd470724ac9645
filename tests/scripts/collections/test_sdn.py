"""Tests SDN activation on all nodes at once. It is refused if another change is pending, and verified per node."""

from __future__ import annotations

from pathlib import Path

import pytest

from scripts import support
from scripts.nodes import Nodes, describe_nodes, describe_plain_nodes
from scripts.plan_support import apply_plan, make_plan, parse_changes

pytestmark = pytest.mark.sandbox

PLAN = """
[[sdn.zone]]
zone = "simple"
type = "simple"
dhcp = "dnsmasq"
[[sdn.vnet]]
vnet = "web"
zone = "simple"
"""
EXTRA_FILE = "/etc/network/interfaces.d/extra"
INVALID_BRIDGE = "auto vmbr1\niface vmbr1\n\tbridge-ports none\n\tbridge-stp maybe\n"
# What bin/pve-sdn-commit of pve-manager does: commit_config of PVE::Network::SDN, then a reload of this node.
COMMIT_AT_BOOT = (
    """running=$(perl -pe 's/"version":\\K(\\d+)/$1 + 1/e' /etc/pve/sdn/.running-config) &&"""
    ' echo "$running" >/etc/pve/sdn/.running-config && pvesh set /nodes/pve1/network'
)


def test_sdn_is_activated_beside_the_installers_bridge_but_not_beside_an_invalid_one() -> None:
    text = describe_plain_nodes("pve-9", 1, tables=PLAN.replace('dhcp = "dnsmasq"', ""))
    with Nodes(text, system="pve-9:iso-lvm") as nodes:
        box = nodes["pve1"]
        box.put(EXTRA_FILE, INVALID_BRIDGE)
        refused = nodes.apply("pve1", "--from", "sdn").expect(1).stdout
        assert "pve1: warning: vmbr1: bridge-stp: invalid value" in refused and "bridge-fd" not in refused
        assert not box.exists("/etc/pve/sdn/.running-config")
        box.remove(EXTRA_FILE)
        nodes.apply("pve1", "--only", "sdn-running").expect(0)
        assert box.exists("/etc/pve/sdn/.running-config")
        # A restored node has the active configuration, but not its interfaces.
        box.remove("/etc/network/interfaces.d/sdn")
        nodes.apply("pve1", "--only", "sdn-running").expect(0)
        assert box.exists("/etc/network/interfaces.d/sdn")

        box.run("pvesh create /cluster/sdn/zones --zone draft --type simple").check()
        unrelated = nodes.apply("pve1", "--only", "sdn-running").expect(0)
        assert unrelated.changes == 0 and "sdn/zones.cfg/draft" in unrelated.stdout
        nodes.rebuild(text + '[[sdn.vnet]]\nvnet = "mail"\nzone = "simple"\n')
        assert "sdn/draft-status # TODO by plan" in nodes.apply("pve1", "--from", "sdn").expect(0).stdout
        assert '"draft"' not in box.read("/etc/pve/sdn/.running-config") and "draft" in box.read(
            "/etc/pve/sdn/zones.cfg"
        )
        assert nodes.call("pve1", "verify", "--only", "sdn-running").expect(1).failure_ids == ["sdn.drafts_withheld"]
        nodes.call("pve1", "plan", "/root/plan", "--from", "sdn").expect(2)
        for line in ("change sdn-running removal sdn/draft-status", "+sdn/zones.cfg/draft", "mark removes"):
            assert f"\n{line}\n" in box.read("/root/plan")
        assert "\nmark interrupts pvesh set /cluster/sdn\n" in box.read("/root/plan")
        nodes.apply("pve1", "--plan", "/root/plan", "--from", "sdn").expect(0)
        assert '"mail"' in box.read("/etc/pve/sdn/.running-config")


def test_a_deleted_permission_does_not_move_with_its_vnet_and_a_dedicated_vrf_stays() -> None:
    def describe(zone: str, tables: str = "") -> str:
        zones = "".join(f'[[sdn.zone]]\nzone = "{name}"\ntype = "simple"\n' for name in ("dmz", "office"))
        vnet = f'[[sdn.vnet]]\nvnet = "web"\nzone = "{zone}"\n[[group]]\nname = "staff"\n'
        return describe_plain_nodes("pve-9", 1, tables=zones + tables + vnet)

    permission = '[[acl]]\npath = "/sdn/zones/office/web"\nroles = ["PVEAuditor"]\ngroups = ["staff"]\n'
    with Nodes(describe("office", permission), system="pve-9:iso-lvm") as nodes:
        box = nodes["pve1"]
        box.setting("pve-version", "9.3.1/0123456789abcdef")
        nodes.apply("pve1", "--from", "access").expect(0)
        zones = box.read("/etc/pve/sdn/zones.cfg").replace("office\n", "office\n\tct-zone 2\n\tdedicated-vrf 1\n")
        box.run("cat >/etc/pve/sdn/zones.cfg && pvesh set /cluster/sdn", stdin=zones).check()

        nodes.rebuild(describe("dmz", "mtu = 1400\n"))
        faults = nodes.apply("pve1", "--from", "access").expect(78).failure_ids
        assert faults == ["sdn.moving_permission|path=/sdn/zones/office/web", "need.revocation"]
        assert "zone office" in box.read("/etc/pve/sdn/vnets.cfg")
        make_plan(box, "--from", "access", path="/root/pve1.sh")
        apply_plan(box, "--from", "access", path="/root/pve1.sh").expect(0)
        assert "/sdn/zones/" not in box.read("/etc/pve/user.cfg") and "zone dmz" in box.read("/etc/pve/sdn/vnets.cfg")
        assert {"\tmtu 1400", "\tdedicated-vrf 1"} <= set(box.read("/etc/pve/sdn/zones.cfg").splitlines())


@pytest.mark.weekly
def test_sdn_is_activated_on_all_nodes_unless_another_network_change_is_pending() -> None:
    with Nodes(describe_nodes("pve-9", 2), system="pve-9:iso-lvm") as nodes:
        nodes.form()
        nodes.rebuild(describe_nodes("pve-9", 2, tables=PLAN))
        box, other = nodes["pve1"], nodes["pve2"]
        # All nodes will reload their network, so check must announce it.
        assert "TODO run pvesh set /cluster/sdn" in nodes.call("pve1", "check").expect(2).stdout
        nodes.apply("pve1", "--only", "sdn").expect(0)

        other.put("/etc/network/interfaces.new", "somebody's plan\n")
        box.forget_calls()
        refused = nodes.apply("pve1", "--only", "sdn-running")
        assert refused.status == 1 and "not ready to reload their network: pve2" in refused.stdout, refused
        assert box.calls("pvesh") == [] and other.read("/etc/network/interfaces.new") == "somebody's plan\n"

        other.remove("/etc/network/interfaces.new")
        # ifupdown2 knows only "source", and parses this keyword as an option of the preceding interface.
        other.run("sed -i 's/^source /source-directory /' /etc/network/interfaces").check()
        assert "not ready to reload their network: pve2" in nodes.apply("pve1", "--only", "sdn-running").stdout
        other.run("sed -i 's/^source-directory /source /' /etc/network/interfaces").check()
        other.put(EXTRA_FILE, INVALID_BRIDGE)
        assert "pve2: warning: vmbr1: bridge-stp" in nodes.apply("pve1", "--only", "sdn-running").expect(1).stdout
        other.remove(EXTRA_FILE)
        other.fail("network-reload")
        failed = nodes.apply("pve1", "--only", "sdn-running")
        assert failed.status == 1 and "the SDN configuration is not active on: pve2" in failed.stdout, failed
        assert nodes.verify("pve2").status == 1
        assert "TODO run pvesh set /nodes/pve2/network" in nodes.call("pve2", "check").expect(2).stdout

        other.fail("network-reload", on=False)
        # A reload that fails halfway has already recorded the version.
        packages = "/var/lib/standin/packages"
        other.run(f"cp {packages} /root/ && sed -i '/^dnsmasq /d' {packages}").check()
        box.run("pvesh set /cluster/sdn").check()
        assert "the SDN configuration is not active on: pve2" in nodes.apply("pve1", "--only", "sdn-running").stdout
        assert "packages are not installed: " in str(nodes.call("pve2", "check").expect(78).failures)
        other.run(f"cp /root/packages {packages}").check()

        box.run("pvesh set /cluster/sdn").check()
        assert nodes.apply("pve1", "--only", "sdn-running").expect(0).changes == 0
        nodes.verify("pve2").expect(0)


@pytest.mark.weekly
def test_a_node_that_joins_after_the_activation_plans_and_reloads_its_own_network() -> None:
    with Nodes(describe_nodes("pve-9", 2, tables=PLAN)) as nodes:
        nodes.apply("pve1").expect(0)
        nodes.prepare("pve2")
        plan = parse_changes(make_plan(nodes["pve2"], path="/root/pve2.sh"))
        nodes["pve1"].forget_calls()
        joined = nodes.join("pve2")
        (reload,) = [change for change in plan if change.step == "sdn-running"]
        assert reload.is_conditional and "run pvesh set /nodes/pve2/network" in reload.lines
        assert "pvesh set /nodes/pve2/network" in joined.stdout
        assert not [call for call in nodes["pve1"].calls("pvesh") if "set" in call]
        assert nodes.call("pve2", "check", "--from", "sdn").expect(0).changes == 0


@pytest.mark.weekly
def test_a_version_raised_by_another_nodes_boot_fails_verify_only_if_sdn_changed() -> None:
    with Nodes(describe_nodes("pve-9", 2)) as nodes:
        nodes.form()
        nodes.rebuild(describe_nodes("pve-9", 2, tables=PLAN))
        box, other = nodes["pve1"], nodes["pve2"]
        nodes.apply("pve1", "--from", "sdn").expect(0)

        # pve-sdn-commit at the boot of pve1 raises the version, and reloads only that node.
        box.run(COMMIT_AT_BOOT).check()
        for name in nodes.node:
            nodes.call(name, "verify", "--only", "sdn-running").expect(0)
        assert nodes.apply("pve1", "--only", "sdn-running").expect(0).changes == 0

        # If that commit includes a pending change, pve2 does lack it.
        other.run("touch -d '1 minute ago' /etc/network/interfaces.d/sdn").check()
        box.run(f"pvesh set /cluster/sdn/zones/simple --mtu 1400 && {COMMIT_AT_BOOT}").check()
        assert (
            "the SDN configuration is not active on: pve2"
            in nodes.call("pve2", "verify", "--only", "sdn-running").expect(1).stdout
        )


def test_a_custom_step_activates_the_sdn_only_by_a_plan(tmp_path: Path) -> None:
    script = (
        'site_has_zone() { grep -q -s "simple: own" /etc/pve/sdn/zones.cfg; }\n'
        "want_state 'zone own' site_has_zone pvesh create /cluster/sdn/zones --zone own --type simple\n"
        "want_sdn_running\n"
    )
    (tmp_path / "zone.sh").write_text(script, "utf-8")
    step = '[[step]]\nname = "zone"\nscript = "zone.sh"\n'
    support.use_source_folder(tmp_path)
    with Nodes(describe_plain_nodes("pve-9", 1, tables=step), system="pve-9:iso-lvm") as nodes:
        box, only = nodes["pve1"], ("--only", "site-zone")
        nodes.call("pve1", "plan", "/root/plan", *only).expect(2)
        assert "\nchange site-zone removal sdn/draft-status\n" in box.read("/root/plan")

        box.run("pvesh create /cluster/sdn/zones --zone draft --type simple").check()
        nodes.apply("pve1", "--plan", "/root/plan", *only).expect(78)
        box.run("pvesh delete /cluster/sdn/zones/draft").check()
        nodes.apply("pve1", "--plan", "/root/plan", *only).expect(0)
        assert '"own"' in box.read("/etc/pve/sdn/.running-config")

        box.run("pvesh create /cluster/sdn/zones --zone draft --type simple").check()
        assert "sdn/draft-status # TODO by plan" in nodes.apply("pve1", *only).expect(0).stdout
        assert '"draft"' not in box.read("/etc/pve/sdn/.running-config")
