"""Descriptions without `nic`: what they accept, what their scripts contain, and how `import` writes them."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path

import pytest
from helpers.import_facts_support import FACTS, extend_facts, import_as_toml
from helpers.workstation import describe_small_cluster, get_renderer

from pvegen.comparison.compare import compare_clusters
from pvegen.compose import plan_node_scripts
from pvegen.describe.load import LoadResult, load_description_text
from pvegen.describe.writing.commented_toml import dump_commented_toml
from pvegen.describe.writing.expanded import expand_description
from pvegen.main import run
from pvegen.messages import errors
from pvegen.messages.catalogue import load_catalogue
from pvegen.shell.render import Renderer
from pvegen.shell.snippets import SnippetError
from pvegen.targets import list_builtin_target_names, load_builtin_target

FIXTURES = Path(__file__).parents[2] / "fixtures"
MIXED = FIXTURES / "descriptions/existing_network.toml"
NODE = """
format = 3
cluster = {{ name = "office", target = "{target}", domain = "example.org" }}

[[node]]
name = "pve1"
address = "10.0.0.251/24"
"""
# Commands and files by which a script could change the network.
NETWORK_CODE = re.compile(
    r"\b(ifreload|ifup|ifdown|brctl|sysctl|iptables|nft)\b|/etc/(network/|net/|resolv)|/network/config|systemctl \w+ network"
    r"|\bip\b[^|;\n]* (add|del|delete|replace|change|flush|set)\b"
)


def load_node(lines: str = "", target: str = "pve-9") -> LoadResult:
    return load_description_text("cluster.toml", NODE.format(target=target) + lines)


def build_scripts(loaded: LoadResult) -> list[str]:
    assert loaded.view is not None, [one.code for one in loaded.diagnostics]
    target = load_builtin_target(loaded.view.description.cluster.target)
    return [get_renderer().render_script(script).text for script in plan_node_scripts(loaded.view, target)]


def find_network_code(script: str) -> set[str]:
    """Return the network commands and files that a script mentions outside of comments and messages.

    The output filter is left out: it only lists them as harmless to show. So is the undo of [sysctl], which every
    script has: it reads the network files, so that it leaves their settings alone. So does the guard of NIC names.
    The marks of plans only recognize such commands, and a join only lists the packet filter's rules.
    Every script reads whether the node's address survives a reboot.
    The first node can always remove deleted SDN objects, after which Proxmox VE itself reloads the network.
    """
    script = re.sub(r"(?ms)^# CHAPTER (?:sdn|boot-address|shared-list_interfaces_errors) .*?^# -----", "", script)
    code = re.sub(r"(?ms)^awk_(?:secrets|plan_marks|bridge_filter)='$.*?^'$|^is_merged_file\(\) \{$.*?^\}$", "", script)
    code = re.sub(
        r"(?ms)^(?:\w*sysctl\w*|is_set_by_network|is_rename_configured|print_bridge_query)\(\) \{$.*?^\}|^undo_steps=.*?$|\bsysctl\.[a-z_]+\b|systemd-sysctl",
        "",
        code,
    )
    code = re.sub(r"(?m)^\s*#.*", "", code)
    messages = r"""(['"])[^'"\n]*(?:[a-z,.:] [a-z]+ [a-z]+ [a-z]+)[^\n]*\1"""
    return {found[0] for found in NETWORK_CODE.finditer(re.sub(messages, "", code))}


@pytest.mark.not_quick
@pytest.mark.parametrize("target", list_builtin_target_names())
def test_a_script_without_interfaces_has_no_network_code(target: str) -> None:
    loaded = load_node('[[node]]\nname = "pve2"\naddress = "10.0.0.252/24"\n', target)
    assert not loaded.diagnostics
    for script in build_scripts(loaded):
        assert re.search(r"(?m)^# RUNTIME \S+ none ", script) and "\nstep_bridge()" not in script
        assert find_network_code(script) == set()


@pytest.mark.not_quick
def test_the_search_finds_network_code_in_a_script_with_nic() -> None:
    (script,) = build_scripts(load_node('nic = "eth0"\n'))
    assert {"ifreload", "/etc/network/"} <= find_network_code(script)


@pytest.mark.parametrize(
    ("lines", "setting"),
    [
        ('gateway = "10.0.0.1"', "gateway"),
        ("mtu = 9000", "mtu"),
        ("vlan_aware = false", "vlan_aware"),
        ("address_vlan = 10", "address_vlan"),
        ('address_on = "nic"', "address_on"),
        ('ports = ["eth1"]', "ports"),
        ('[network]\nbridge_name = "vmbr0"', "bridge_name"),
        ('[install]\ncountry = "de"', "[install]"),
        ('[[node.route]]\nto = "10.8.0.0/16"\nvia = "10.0.0.2"', "The route to 10.8.0.0/16"),
        ('[[node.bridge]]\nname = "vmbr1"\naddress = "10.1.0.1/24"\nmasquerade = true', "masquerade"),
        ('[[node.vlan]]\nparent = "vmbr0"\nid = 10', "The reference to vmbr0"),
    ],
)
def test_settings_of_the_main_bridge_need_nic(lines: str, setting: str) -> None:
    found = [one for one in load_node(lines).diagnostics if one.code in ("PVE339", "PVE323")]
    assert [(one.code, one.facts["key"]) for one in found] == [("PVE339", setting)]


@pytest.mark.parametrize(
    ("target", "line", "values"),
    [
        ("pve-9", "vlan_aware = true", ["1"]),
        ("pve-9", "vlan_aware = false", ["0"]),
        ("pve-9", "", []),
        ("alt-p10", "vlan_aware = false", []),
    ],
)
def test_the_running_bridge_must_filter_vlans_as_described(target: str, line: str, values: list[str]) -> None:
    view = load_node(f'nic = "eth0"\n{line}', target).view
    assert view
    [script] = plan_node_scripts(view, load_builtin_target(target))
    [state] = [step.values["state"] for step in script.steps if step.name == "bridge"]
    assert re.findall(r"vlan_filtering (.)", state) == values


@pytest.mark.parametrize(("target", "is_advised"), [("alt-p11", True), ("alt-p10", False)])
def test_vlan_aware_is_advised_only_if_the_target_supports_it(target: str, is_advised: bool) -> None:
    [warning] = [one for one in load_node('nic = "eth0"\nvlans = "10"', target).diagnostics if one.code == "PVE270"]
    catalogue = load_catalogue()
    advice = catalogue.format_diagnostic(catalogue.get_diagnostic_texts(warning.code).do, warning)
    assert ("vlan_aware" in advice) == is_advised


@pytest.mark.parametrize("target", ["pve-9", "alt-p10"])
def test_dns_servers_without_nic_have_their_own_step(target: str) -> None:
    tables = '[[node.bridge]]\nname = "vmbr1"\n[network]\nnameservers = ["10.0.0.53"]\n'
    view = load_description_text("cluster.toml", NODE.format(target=target) + tables).view
    [script] = plan_node_scripts(view, load_builtin_target(target))
    assert [step.name for step in script.steps if "10.0.0.53" in str(step.values)] == ["resolver"]


def test_a_kept_address_needs_nic() -> None:
    text = NODE.format(target="pve-9").replace('"10.0.0.251/24"', '"keep"\nhosts_address = "10.0.0.251"')
    assert [one.code for one in load_description_text("cluster.toml", text).diagnostics] == ["PVE339"]


def test_links_use_additional_addresses_with_and_without_nic() -> None:
    text = MIXED.read_text("utf-8")
    view = load_description_text("cluster.toml", text).view
    assert view is not None
    assert [str(link.address) for link in view.nodes[1].links] == ["10.0.0.252", "10.10.10.2"]
    with_nic = load_description_text("cluster.toml", text.replace('name = "pve1"', 'name = "pve1"\nnic = "eth0"'))
    assert with_nic.view is not None
    assert [str(link.address) for link in with_nic.view.nodes[0].links] == ["10.0.0.251", "10.10.10.1"]


@pytest.mark.not_quick
def test_the_expanded_description_builds_the_same_scripts() -> None:
    loaded = load_description_text("cluster.toml", MIXED.read_text("utf-8"))
    assert loaded.view is not None
    expanded = expand_description(loaded.view)
    again = load_description_text("cluster.toml", dump_commented_toml(expanded.data, expanded.notes))
    assert build_scripts(again) == build_scripts(loaded)


@pytest.mark.not_quick
def test_diff_reports_a_network_change_only_when_nic_is_added() -> None:
    without, managed = load_node().view, load_node('nic = "eth0"\ngateway = "10.0.0.1"').view
    assert without is not None and managed is not None
    target = load_builtin_target("pve-9")
    for old, new, risk in ((without, managed, "link"), (managed, without, "left")):
        changes = compare_clusters(old, target, new, target).changes
        assert [(one.key, one.risk) for one in changes] == [("node[pve1].nic", risk), ("node[pve1].gateway", risk)]


@pytest.mark.not_quick
def test_a_site_step_cannot_call_the_missing_network_code(tmp_path: Path) -> None:
    view = load_node().view
    assert view is not None
    (script,) = plan_node_scripts(view, load_builtin_target("pve-9"))
    (tmp_path / "steps").mkdir()
    step = tmp_path / "steps/address.sh"
    step.write_text("step_address() {\n    expect 'the router answers' 5 'Check it.' ping -c 1 10.0.0.1 # answers\n}\n")
    Renderer(tmp_path).render_script(script)
    step.write_text("step_address() {\n    expect 'the router is up' 5 'Check it.' answers 10.0.0.1\n}\n")
    with pytest.raises(SnippetError, match="calls answers, which only"):
        Renderer(tmp_path).render_script(script)


@pytest.mark.not_quick
def test_runtime_command_prints_the_runtime_of_the_scripts(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    plain = tmp_path / "cluster.toml"
    plain.write_text(NODE.format(target="pve-9"))
    for arguments, variant, has_hint in (
        ([plain], "none", False),
        ([MIXED], "ifupdown2", True),
        ([MIXED, "--no-network"], "none", False),
    ):
        assert errors.run_with_error_handling(run, ["runtime", *map(str, arguments)]) == 0
        printed = capsys.readouterr()
        assert re.search(rf"(?m)^# RUNTIME \S+ {variant} ", printed.out)
        assert ("add --no-network" in printed.err) == has_hint


@pytest.mark.parametrize("folder", sorted((FIXTURES / "imported").iterdir()), ids=lambda folder: folder.name)
def test_import_without_network_keeps_the_cluster_settings(folder: Path, capsys: pytest.CaptureFixture[str]) -> None:
    facts = sorted(map(str, folder.glob("*.facts")))
    assert errors.run_with_error_handling(run, ["import", "--no-network", *facts]) == 0
    text = capsys.readouterr().out
    view = load_description_text("cluster.toml", text).view
    assert view is not None and not any(node.managed_interfaces for node in view.nodes)
    data, complete = tomllib.loads(text), tomllib.loads((folder / "cluster.toml").read_text("utf-8"))
    complete["cluster"]["commit_scripts"] = False
    for table in complete.keys() - {"network", "node"}:
        assert data[table] == complete[table]


@pytest.mark.parametrize(
    "facts",
    [
        extend_facts("configured vmbr0 further ovs_type").replace("vmbr0 kind bridge", "vmbr0 kind other"),
        FACTS.replace("link eno1 master vmbr0\n", ""),
        FACTS.replace("vmbr0", "br-lan"),
    ],
    ids=["open-vswitch", "bridge-without-ports", "unsupported-name"],
)
def test_import_falls_back_for_a_network_that_it_cannot_describe(facts: str) -> None:
    text = import_as_toml(facts)
    assert tomllib.loads(text)["node"] == [{"name": "pve1", "address": "10.0.0.11/24"}]
    assert "# 10.0.0.11 is on " in text and load_description_text("cluster.toml", text).view is not None


def test_import_keeps_a_migration_network_on_the_loopback_interface() -> None:
    text = import_as_toml(extend_facts("address lo 10.9.0.1/32 static\noption migration: secure,network=10.9.0.0/24"))
    data = tomllib.loads(text)
    assert data["datacenter"]["migration_network"] == "10.9.0.0/24" and "# 10.9.0.1/32 is on lo" in text
    assert data["node"] == [{"name": "pve1", "address": "10.0.0.11/24", "addresses": ["10.9.0.1/32"]}]


def test_import_only_mentions_a_loopback_address_that_the_cluster_does_not_use() -> None:
    text = import_as_toml(extend_facts("address lo 10.9.0.1/32 static"))
    assert tomllib.loads(text) == tomllib.loads(import_as_toml(FACTS)) and "10.9.0.1/32" in text


def test_one_node_may_opt_out_of_the_shared_vlan_list() -> None:
    text = describe_small_cluster().replace("[network]", '[network]\nvlan_aware = true\nvlans = "10"')
    assert load_description_text("cluster.toml", text + "vlan_aware = false\n").diagnostics == []
