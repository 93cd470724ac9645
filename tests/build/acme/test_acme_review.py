"""Tests ACME on the workstation: errors, the script's contents, `show`, `diff`, the runbook and `import`."""

from __future__ import annotations

import re
import tomllib
from pathlib import Path
from typing import Any

import pytest
from helpers import workstation
from helpers.diff_support import compare_views, format_comparison
from helpers.runbook_support import build_runbook, extract_section, get_markdown
from scripts.acme_support import ACCOUNT, BY_DNS, BY_HTTP, EXAMPLE_CA, PLUGIN
from scripts.support import build

from pvegen.describe.load import load_description_text
from pvegen.describe.model.node import Node
from pvegen.describe.writing.expanded import expand_description
from pvegen.probe.facts import Facts
from pvegen.runbook.change import render_change_runbook
from pvegen.tables.acme.probe import import_acme
from pvegen.targets import load_builtin_target

FINGERPRINT = f"fingerprint = {Node.KEYS['fingerprint'].example}\n"
BY_API = ("[cluster]", '[cluster]\njoin = "api"')
FIREWALL = '[firewall]\nmanagement = ["10.0.0.0/24"]\n'


def describe(second: str = "", tables: str = ACCOUNT + PLUGIN, target: str = "pve-9") -> str:
    """Returns a description of two nodes, with these lines for the second one and these cluster-wide tables."""
    return workstation.describe_small_cluster(target=target, nodes=("pve1", "pve2")) + second + tables


def format_entries(count: int) -> str:
    return "".join(BY_DNS.replace("web.", f"web{number}.") for number in range(count))


@pytest.mark.parametrize(
    ("text", "codes"),
    [
        (describe(BY_HTTP + format_entries(6), ACCOUNT + EXAMPLE_CA + PLUGIN), []),
        (describe(format_entries(7)), ["PVE896"]),
        (describe("custom_certificate = true\n" + BY_DNS), ["PVE888"]),
        (describe(BY_HTTP.replace("pve1.", "*.")), ["PVE889"]),
        (describe(BY_HTTP.replace(".example.org", "")), ["PVE889"]),
        (describe(tables=ACCOUNT.replace("https:", "http:")), ["PVE890"]),
        (describe(tables=ACCOUNT.replace("//", "//user:word@")), ["PVE890"]),
        (describe(tables=ACCOUNT.replace("8443", "84430")), ["PVE890"]),
        (describe(tables=ACCOUNT + 'tos_url = "yes"\n'), ["PVE891"]),
        (describe(tables=ACCOUNT + 'ca = "/root/ca.pem"\n'), ["PVE892"]),
        (describe(tables=ACCOUNT + EXAMPLE_CA.replace("-----END", " " * 10000 + "-----END")), []),
        (describe(tables=ACCOUNT + EXAMPLE_CA.replace("-----END", " " * 20000 + "-----END")), ["PVE892"]),
        (describe(tables=ACCOUNT + EXAMPLE_CA.replace("CERTIFICATE", "PRIVATE KEY")), ["PVE131"]),
        (describe(tables=PLUGIN.replace("zone", "standalone")), ["PVE893"]),
        (describe(tables=PLUGIN + 'data = "CF_Token=x"\n'), ["PVE134"]),
        (describe(tables=ACCOUNT + 'eab-hmac-key = "x"\n'), ["PVE134"]),
        (describe('acme.account = "other"\n'), ["PVE894"]),
        (describe(BY_HTTP.replace("pve1", "WEB") + BY_DNS), ["PVE895"]),
        (describe(BY_DNS.replace('plugin = "zone"', 'alias = "a.example.net"')), ["PVE897"]),
        (describe(tables=PLUGIN.replace('"cf"', '"dns_cf"')), ["PVE898"]),
        (describe(FINGERPRINT + BY_HTTP).replace(*BY_API), ["PVE989"]),
        (describe(FINGERPRINT + BY_HTTP + "acme.order = false\n").replace(*BY_API), []),
        (describe(tables=ACCOUNT + ACCOUNT), ["PVE626"]),
        (describe(tables='[[acme.account]]\nname = "default"\n'), ["PVE988"]),
        (describe(BY_DNS, ""), ["PVE951", "PVE951"]),
        (describe(BY_HTTP, ACCOUNT, "alt-p8"), ["PVE606", "PVE606"]),
    ],
    ids=lambda value: "-".join(value) or "valid" if isinstance(value, list) else "",
)
def test_invalid_acme_settings_are_reported_at_build_time(text: str, codes: list[str]) -> None:
    assert [one.code for one in load_description_text("cluster.toml", text).diagnostics] == codes


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("second", "tables", "shared", "own"),
    [
        ("", "", set(), set()),
        ("", ACCOUNT + EXAMPLE_CA, {"acme", "acme-accounts", "acme-ca"}, set()),
        ("", PLUGIN, {"acme", "acme-credentials"}, set()),
        (BY_HTTP, ACCOUNT, {"acme", "acme-accounts"}, {"acme-domains", "acme-orders"}),
        (BY_HTTP + "acme.order = false\n", ACCOUNT, {"acme", "acme-accounts"}, {"acme-domains"}),
    ],
    ids=["none", "account", "plugin", "order", "domains"],
)
def test_a_script_has_only_the_code_that_it_uses(second: str, tables: str, shared: set[str], own: set[str]) -> None:
    scripts = build(describe(second, tables))
    found = {node: set(re.findall(r"(?m)^# CHAPTER (acme\S*)", text)) for node, text in scripts.items()}
    assert found == {"pve1": shared, "pve2": shared | own}
    assert ("\noption_data_file() {" in scripts["pve1"]) == (tables == PLUGIN)


@pytest.mark.parametrize(
    ("second", "allow", "rules"),
    [
        (BY_DNS, "[]", []),
        (BY_HTTP, "[]", ["-p tcp -dport 80"]),
        (BY_DNS.replace('plugin = "zone"', ""), '["80/udp"]', ["-p tcp -dport 80", "-p udp -dport 80"]),
        (BY_HTTP, '["80/tcp from 10.0.0.5/32"]', ["-source 10.0.0.5 -p tcp -dport 80"]),
    ],
)
def test_the_firewall_lets_the_http_challenge_in(second: str, allow: str, rules: list[str]) -> None:
    script = build(describe(second, f"{ACCOUNT}{PLUGIN}{FIREWALL}allow = {allow}\n"))["pve1"]
    own_part = script.partition("\n# =====")[0]
    assert re.findall(r"'IN ACCEPT ([^']* 80)'", own_part) == rules


def test_show_has_all_acme_tables(tmp_path: Path) -> None:
    shown = expand_description(workstation.load_view_from_text(describe(BY_HTTP + BY_DNS), tmp_path)).data
    assert shown["acme"] == tomllib.loads(ACCOUNT + PLUGIN)["acme"]
    assert shown["node"][1]["acme"] == {"account": "default", "domains": ["pve1.example.org"], "order": True}
    assert shown["node"][1]["acmedomain"] == [{"domain": "web.example.org", "plugin": "zone"}]
    assert "acme" not in shown["node"][0]


@pytest.mark.parametrize(
    ("old", "new", "risk", "run"),
    [
        (describe(), describe(BY_HTTP), "acme_order", ["pve2"]),
        (describe(BY_HTTP + BY_DNS), describe(BY_HTTP), "acme_order", ["pve2"]),
        (describe(BY_DNS), describe(), "left", []),
        (describe(BY_HTTP), describe(BY_HTTP + "acme.order = false\n"), "left", []),
        (describe(), describe(tables=ACCOUNT + EXAMPLE_CA + PLUGIN), "trusted_ca", ["pve1", "pve2"]),
        (describe(tables=ACCOUNT + EXAMPLE_CA), describe(tables=ACCOUNT), "left", []),
        (describe(tables=ACCOUNT + EXAMPLE_CA + PLUGIN), describe(tables=PLUGIN), "removes", ["pve1", "pve2"]),
        (describe(), describe().replace('"cf"', '"ovh"'), "acme_api", ["pve1", "pve2"]),
        (describe(), describe(tables=ACCOUNT + 'tos_url = "https://a.org/"\n' + PLUGIN), "harmless", ["pve1", "pve2"]),
        (describe(), describe().replace("ops@", "it@"), "shared", ["pve1", "pve2"]),
        (describe(), describe().replace("/directory", "/other"), "acme_directory", ["pve1", "pve2"]),
    ],
    ids=lambda value: value if isinstance(value, str) and "\n" not in value else "",
)
def test_diff_gives_each_change_its_risk(tmp_path: Path, old: str, new: str, risk: str, run: list[str]) -> None:
    comparison = compare_views(
        workstation.load_view_from_text(old, tmp_path), workstation.load_view_from_text(new, tmp_path)
    )
    assert ([change.risk for change in comparison.changes], comparison.run) == ([risk], run)


@pytest.mark.not_quick
def test_diff_warns_when_a_node_changes_between_acme_and_a_custom_certificate(tmp_path: Path) -> None:
    by_acme, custom = (
        workstation.load_view_from_text(describe(own), tmp_path) for own in (BY_HTTP, "custom_certificate = true\n")
    )
    assert "would replace the custom certificate" in format_comparison(compare_views(by_acme, custom), custom)
    assert "pvenode cert delete 1" in format_comparison(compare_views(custom, by_acme), by_acme)


def test_the_change_runbook_has_the_commands_that_verify_depends_on(tmp_path: Path) -> None:
    old, new = (
        workstation.load_view_from_text(text, tmp_path)
        for text in (describe("custom_certificate = true\n", ""), describe(BY_DNS))
    )
    text = render_change_runbook(old, new, load_builtin_target("pve-9"), ["pve1", "pve2"], [], {})["CHANGE.md"]
    assert re.findall(r"(?:pvenode|sh \S+[.]sh) [^`]*", text.partition("all_nodes.sh apply")[2])[:4] == [
        "sh pve1.sh secret acme/zone --data-file zone.env",
        "pvenode cert delete 1",
        "sh pve2.sh apply --only acme-certificate",
        "sh /root/small/all_nodes.sh verify",
    ]


@pytest.mark.not_quick
def test_the_runbook_names_the_credentials_for_the_first_order(tmp_path: Path) -> None:
    text = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]) + BY_HTTP + BY_DNS + ACCOUNT + PLUGIN
    runbook = get_markdown(build_runbook(workstation.load_view_from_text(text, tmp_path)))
    commands = re.findall(r"sh pve1.sh ((?:apply|secret|verify)[^`]*)`", extract_section(runbook, "Procedure"))
    assert commands == ["apply --ask"] and "`acme/zone`" in extract_section(runbook, "Procedure")
    assert all(
        word in extract_section(runbook, "Ports to open") for word in ("`tcp 80`", "`tcp 8443`", "`ca.example.org`")
    )
    assert "ca.example.org:8443/directory, ops@example.org" in extract_section(runbook, "Cluster-wide settings")


def run_import(*lines: str) -> tuple[dict[str, Any], str]:
    facts = Facts("pve1")
    facts.lines["acme"] = list(lines)
    data: dict[str, Any] = {"node": [{}]}
    return data, str(import_acme([facts], data))


@pytest.mark.parametrize(
    ("name", "is_ordered"), [("*.example.org", True), ("A.example.org", True), ("example.org", False)]
)
def test_import_orders_only_for_a_node_that_has_its_certificate(name: str, is_ordered: bool) -> None:
    data, _ = run_import("config acme: domains=a.example.org", f"name {name}")
    assert data["node"][0]["acme"].get("order", True) == is_ordered


@pytest.mark.parametrize("line", ["acme: account=other", "acme: domains=a.example.org;*.example.org"])
def test_import_skips_and_reports_settings_that_it_cannot_describe_completely(line: str) -> None:
    data, notes = run_import(f"config {line}")
    assert data == {"node": [{}]} and line in notes
