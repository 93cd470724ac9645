"""Custom certificates on real Proxmox VE: installation, renewal, restoration, joins through the API, and import."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
from scripts import support
from scripts.certificate_support import CUSTOM, PEM, RSA, Authority, Pair, find_leaks, install, list_served_certificates
from scripts.import_cluster_support import PROBE
from scripts.join_api_support import BY_API, join, read_fingerprint
from scripts.nodes import PASSWORD
from scripts.workstation import SSHWorkstation

from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from pvegen.describe.writing.commented_toml import dump_commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

pytestmark = [pytest.mark.lab, pytest.mark.real]

# Makes the next reload of pveproxy fail.
BROKEN_RELOAD = """
mkdir -p /run/systemd/system/pveproxy.service.d
printf '[Service]\\nExecReload=\\nExecReload=/bin/false\\n' >/run/systemd/system/pveproxy.service.d/test.conf
systemctl daemon-reload
"""


def install_on(nodes: Lab, name: str, pair: Pair) -> support.Run:
    return install(nodes[name], *pair, path=f"/root/{name}.sh", timeout=400)


def check_installation_and_renewal(nodes: Lab, authority: Authority) -> list[Pair]:
    """Installs two certificates on pve1, one after the other, and returns them. A failed reload lies between them."""
    node = nodes["pve1"]
    assert "secret certificate --cert-file" in nodes.apply("pve1").expect(0).stdout
    assert nodes.verify("pve1").expect(1).failures == ["pve1 is waiting for its custom certificate"]
    first, second = (authority.add_chain(pair) for pair in (authority.issue(), authority.issue(kind=RSA)))
    assert install_on(nodes, "pve1", first).expect(0).changes == 1
    assert install_on(nodes, "pve1", first).expect(0).changes == 0
    assert list_served_certificates(node) == first.pem

    node.run(BROKEN_RELOAD).check()
    assert "The previous certificate is in use again" in install_on(nodes, "pve1", second).expect(1).stdout
    assert list_served_certificates(node) == node.read(PEM) == first.pem
    assert node.run("cd /etc/pve/local; echo pveproxy*").stdout.split() == ["pveproxy-ssl.key", "pveproxy-ssl.pem"]
    node.run("rm -r /run/systemd/system/pveproxy.service.d; systemctl daemon-reload").check()

    assert install_on(nodes, "pve1", second).expect(0).changes == 1
    assert {list_served_certificates(node) for _ in range(10)} == {second.pem}, "old workers still answer"
    assert read_fingerprint(nodes) == second.fingerprint
    return [first, second]


def test_mismatched_certificate_and_key_are_reported_and_repaired(lab: MakeLab, tmp_path: Path) -> None:
    """A power cut between the two writes of pvenode leaves the new certificate with the old key."""
    authority = Authority(tmp_path)
    nodes = lab(description(PVE, [CUSTOM]))
    node, old, new = nodes["pve1"], authority.issue(), authority.issue()
    nodes.apply("pve1").expect(0)
    install_on(nodes, "pve1", old).expect(0)
    node.run(f"cat >{PEM}", stdin=new.pem).check()
    node.reboot()
    assert "pve1 needs a new custom certificate: the key in" in nodes.apply("pve1").expect(1).stdout
    install_on(nodes, "pve1", new).expect(0)
    nodes.verify("pve1").expect(0)
    node.run("pvenode cert delete 1").check()
    assert nodes.verify("pve1").expect(1).failures == ["pve1 is waiting for its custom certificate"]


def test_nodes_join_through_members_with_custom_certificates(lab: MakeLab, tmp_path: Path) -> None:
    """pve2 joins pve1, whose CA it does not know. pve3 joins pve2, whose CA it trusts like a public one.

    Both join by IP address, which neither certificate contains.
    """
    authority = Authority(tmp_path)
    nodes = lab(description(PVE, [CUSTOM, CUSTOM, 'joins = "pve2"'], cluster=BY_API))
    pairs = check_installation_and_renewal(nodes, authority)

    pairs.append(authority.add_chain(authority.issue("pve2.example.org")))
    assert "has not joined" in install_on(nodes, "pve2", pairs[-1]).expect(78).failures[0]
    join(nodes, "pve2").expect(0)
    install_on(nodes, "pve2", pairs[-1]).expect(0)

    nodes["pve3"].put("/usr/local/share/ca-certificates/test.crt", authority.root.pem)
    nodes["pve3"].run("update-ca-certificates && openssl s_client -verify_return_error -connect 10.0.0.12:8006").check()
    workstation = SSHWorkstation(nodes, tmp_path, lambda number: f"10.0.0.{10 + number}")
    for call in ("apply", "verify"):
        done = workstation.pvegen("run", call, given=f"{PASSWORD}\n")
        assert done.returncode == 0, done.stdout + done.stderr
    nodes.until_whole()
    for name in ("pve1", "pve2"):
        assert nodes.apply(name).expect(0).changes == 0

    # pve3 proxies a request to each of the others, and recognizes them by their fingerprints.
    token = nodes["pve3"].run(
        "pveum user token add root@pam test --privsep 0 --output-format yaml | sed -n 's/^value: //p'"
    )
    for name in ("pve1", "pve2"):
        header = f"Authorization: PVEAPIToken=root@pam!test={token.stdout.strip()}"
        nodes["pve3"].run(
            ["curl", "-fsSk", "-H", header, f"https://10.0.0.13:8006/api2/json/nodes/{name}/version"]
        ).check()
    nodes["pve3"].run("pveum user token remove root@pam test").check()

    for node in nodes.node.values():
        assert find_leaks(node, *pairs) == []
        assert not any(pair.key_line in node.run("journalctl -b").stdout for pair in pairs)
    check_import(nodes, pairs)
    check_backup_is_usable(nodes, pairs[-1])


def check_import(nodes: Lab, pairs: list[Pair]) -> None:
    """Imports the cluster, and runs the resulting scripts."""
    outputs = [node.run("sh -s", stdin=PROBE).check().stdout for node in nodes.node.values()]
    assert not any(pair.key_line in output for pair in pairs for output in outputs)
    facts = [parse_facts(name, output.encode()) for name, output in zip(nodes.node, outputs, strict=True)]
    imported = dump_commented_toml(*import_cluster(facts, get_builtin_targets()))
    assert [node.get("custom_certificate") for node in tomllib.loads(imported)["node"]] == [True, True, None]
    for name, script in support.build(imported).items():
        nodes[name].put("/root/imported.sh", script)
        support.run(nodes[name], "check", path="/root/imported.sh", timeout=400).expect(0)


def check_backup_is_usable(nodes: Lab, pair: Pair) -> None:
    """pmxcfs starts from a backup that lacks the keys, and gets them from the other members."""
    node = nodes["pve2"]
    node.run(
        """set -e
        copy=$(ls -d /var/lib/pvegen/mypve/copies/2* | tail -n 1)
        [ "$(sqlite3 "$copy/config.db" "SELECT count(*) FROM tree WHERE name = 'pve-ssl.key'")" -ge 2 ]
        systemctl stop pve-cluster
        rm -f /var/lib/pve-cluster/config.db*
        cp "$copy/config.db" /var/lib/pve-cluster/
        systemctl start pve-cluster""",
        timeout=120,
    ).check()
    nodes.until(lambda: node.run(f"cat {PEM}").stdout == pair.pem, "pve2 has its certificate again", 90)
