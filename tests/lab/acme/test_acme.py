"""ACME on real Proxmox VE nodes, with pebble as a private server that validates every challenge."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from sandbox.waiting import wait_until
from scripts import support
from scripts.acme_support import make_certificate
from scripts.import_cluster_support import PROBE
from scripts.join_api_support import read_fingerprint
from scripts.nodes import PASSWORD
from scripts.support import Run

from lab import pebble, real
from lab.cluster import Lab
from lab.descriptions import description
from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

pytestmark = [pytest.mark.lab, pytest.mark.real, pebble.requires_pebble]

CERTIFICATE = "/etc/pve/local/pveproxy-ssl.pem"
TOKEN = "token-of-the-dns-api"
CREDENTIALS = f"LAB_URL={pebble.DNS_MANAGEMENT}\nLAB_TOKEN={TOKEN}\n"
ACCOUNT = f'[[acme.account]]\nname = "default"\ndirectory = "{pebble.DIRECTORY}"\ncontact = ["ops@example.org"]\n'
TERMS = f'tos_url = "{pebble.TERMS}"\n'
PLUGIN = f'[[acme.plugin]]\nid = "zone"\napi = "{pebble.DNS_API}"\nvalidation-delay = 0\n'
BY_HTTP = 'acme.domains = ["pve1.example.org"]\n'
BY_DNS = '[[node.acmedomain]]\ndomain = "pve2.example.org"\nplugin = "zone"\nalias = "alias.example.net"\n'
# The lab's gateway, where pebble runs, is outside this network.
FIREWALL = '[firewall]\nmanagement = ["10.0.0.8/29"]\nenable = {}\n'


def describe(nodes: list[str], tables: str = "") -> str:
    return description(real.get_target(), nodes, cluster='join = "api"') + tables


def format_ca(server: pebble.Pebble) -> str:
    return f'ca = """\n{server.ca}"""\n'


def start_lab(count: int) -> Iterator[tuple[Lab, pebble.Pebble]]:
    with Lab(describe([""] * count)) as nodes:
        for node in nodes.node.values():
            pebble.prepare_node(node)
        yield nodes, pebble.Pebble(nodes)


@pytest.fixture
def cluster() -> Iterator[tuple[Lab, pebble.Pebble]]:
    yield from start_lab(2)


@pytest.fixture
def standalone() -> Iterator[tuple[Lab, pebble.Pebble]]:
    yield from start_lab(1)


def import_description(nodes: Lab) -> str:
    """Returns the imported description, after checking that the facts contain no secret."""
    outputs = {name: node.run(PROBE, timeout=120).check().stdout for name, node in nodes.node.items()}
    assert not any(re.search("PRIVATE|plugins.cfg data (?!<hidden>)", output) for output in outputs.values())
    facts = [parse_facts(name, output.encode()) for name, output in outputs.items()]
    return commented_toml.dump_commented_toml(*import_cluster(facts, get_builtin_targets()))


def test_a_cluster_orders_its_certificates_once_and_is_imported(cluster: tuple[Lab, pebble.Pebble]) -> None:
    nodes, server = cluster
    first, second = nodes["pve1"], nodes["pve2"]
    tables = ACCOUNT + TERMS + format_ca(server) + PLUGIN
    nodes.rebuild(describe([BY_HTTP, BY_DNS], tables + FIREWALL.format("false")))

    # The server is down: the first node still creates the cluster.
    assert "cannot be reached" in nodes.apply("pve1").expect(0).stdout
    assert first.run("ls /etc/pve/priv/acme").check().stdout == "plugins.cfg\n"
    first.run("pvesh set /cluster/firewall/options --enable 1", timeout=120).check()
    nodes.rebuild(describe([BY_HTTP, BY_DNS], tables + FIREWALL.format("true")))
    wait_until(
        lambda: "--dport 80 " in first.run("iptables-save").stdout, "the firewall has the rule for port 80", every=1
    )

    with server.serve():
        server.add_address("pve1.example.org", "10.0.0.11")
        server.add_alias("_acme-challenge.pve2.example.org", "_acme-challenge.alias.example.net")
        requests = server.count_requests()
        for name in nodes.node:
            nodes.call(name, "plan", "/root/plan").expect(2)
        nodes.verify("pve1").expect(1)
        assert server.count_requests() == requests

        nodes.apply("pve1", "--plan", "/root/plan").expect(0)
        nodes.call("pve1", "secret", "acme/zone", "--data-file", "/dev/stdin", stdin=CREDENTIALS).expect(0)
        join = ("--plan", "/root/plan", "--fingerprint", read_fingerprint(nodes))
        nodes.apply("pve2", *join, answers={"assword": PASSWORD}).expect(0)
        assert server.count_requests("/order-plz") >= 2
        for node in (first, second):
            assert "Pebble" in node.run(f"openssl x509 -noout -issuer -in {CERTIFICATE}").check().stdout
            assert node.run(f"grep -r -l {TOKEN} /root /var/log /var/lib/pvegen").stdout == ""

        second.run("pvenode acme cert renew --force 1", timeout=300).check()
        wait_until(lambda: nodes.call("pve2", "check").status == 0, "pveproxy presents the renewed certificate")
        requests = server.count_requests()
        for name in nodes.node:
            assert nodes.apply(name).expect(0).changes == 0
            nodes.verify(name).expect(0)
        imported = import_description(nodes)
        assert all(word in imported for word in ("alias.example.net", "BEGIN CERT", "tos_url", "[firewall]")), imported
        assert "order = false" not in imported
        nodes.rebuild(imported)
        for name in nodes.node:
            nodes.call(name, "check").expect(0)
        assert server.count_requests() == requests


def test_the_renewal_service_for_alt_linux_renews_only_a_certificate_that_is_due(
    standalone: tuple[Lab, pebble.Pebble], tmp_path: Path
) -> None:
    nodes, server = standalone
    node = nodes["pve1"]
    nodes.rebuild(describe([BY_HTTP], ACCOUNT + TERMS + format_ca(server)))
    script = support.build(description("alt-p10", [BY_HTTP]) + ACCOUNT)["pve1"]
    chapter = re.findall(r"(?ms)^want_acme_renewal\(\).*?^}", script)[0]
    runtime = f'on_change() {{ :; }}; settle() {{ shift; "$@"; }}; phase=need web_certificate={CERTIFICATE}'
    node.run(f'{runtime}\nwant_content() {{ printf %s "${{2%x}}" >"$1"; }}\n{chapter}\nwant_acme_renewal renew').check()
    node.run("systemctl enable --now renew.timer && systemctl start renew.service").check()
    with server.serve():
        server.add_address("pve1.example.org", "10.0.0.11")
        nodes.apply("pve1", "--from", "acme-ca").expect(0)
        requests = server.count_requests()
        node.run("systemctl start renew.service", timeout=300).check()
        assert server.count_requests() == requests
        certificate, key = make_certificate(tmp_path, "pve1.example.org", days=29)
        node.put(CERTIFICATE, certificate)
        node.put(CERTIFICATE.replace(".pem", ".key"), key)
        node.run("systemctl start renew.service", timeout=300).check()
        assert "Pebble" in node.run(f"openssl x509 -noout -issuer -in {CERTIFICATE}").check().stdout


def test_acme_failures_are_reported_and_leave_nothing_behind(standalone: tuple[Lab, pebble.Pebble]) -> None:
    nodes, server = standalone
    node = nodes["pve1"]
    account = ACCOUNT + TERMS + format_ca(server)

    def apply(tables: str, domains: str = BY_HTTP) -> Run:
        nodes.rebuild(describe([domains], tables))
        return nodes.apply("pve1", "--from", "acme-ca" if "ca =" in tables else "acme")

    with server.serve():
        assert "does not trust" in apply(ACCOUNT + TERMS).expect(1).failures[0]
        assert pebble.TERMS in apply(ACCOUNT + format_ca(server)).expect(1).stdout
        assert node.run("ls /etc/pve/priv/acme").stdout == ""

        # A power cut has left the key of a registration. The domain has no DNS record yet.
        node.run("""mkdir -p /etc/pve/priv/acme; echo '{"key": "unused"}' >/etc/pve/priv/acme/default""").check()
        failed = apply(account).expect(1)
        assert failed.failures == ["the order of a certificate for pve1.example.org failed"], failed
        assert "status: invalid" in failed.stdout
        server.add_address("pve1.example.org", "10.0.0.11")
        assert apply(account.replace("ops@", "admin@")).expect(0).changes == 2
        assert "mailto:admin@" in node.read("/etc/pve/priv/acme/default")

        # A failed order for an added domain keeps the old certificate, which the next apply still replaces.
        ordered = node.read(CERTIFICATE)
        more = BY_HTTP + '[[node.acmedomain]]\ndomain = "web.example.org"\n'
        apply(account, more).expect(1)
        assert node.read(CERTIFICATE) == ordered
        server.add_address("web.example.org", "10.0.0.11")
        assert apply(account, more).expect(0).changes == 1

        requests, key = server.count_requests(), node.read("/etc/pve/priv/acme/default")
        assert "at another server" in apply(account.replace("/dir", "/other"), more).expect(0).stdout
        node.run("cd /etc/pve/local && pvenode cert set pve-ssl.pem pve-ssl.key --force 1", timeout=120).check()
        own = node.read(CERTIFICATE)
        assert "never replaced automatically" in apply(account, more).expect(0).stdout
        assert (node.read(CERTIFICATE), node.read("/etc/pve/priv/acme/default")) == (own, key)
        assert server.count_requests() == requests
