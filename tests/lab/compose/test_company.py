"""examples/company.toml on three fresh nodes with real Proxmox VE, set up from the workstation alone.

The tests run in order on one cluster. They run no command on a node, apart from the logins that they test.
company.py lists the differences that the lab forces.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

import pytest
from sandbox.waiting import wait_until

from lab.company import BACKUP_PASSWORD, MONITOR, NODES, OUTSIDER, TOKEN, WORKSTATION, Site, start_site

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9"), pytest.mark.xdist_group("company")]

LOCKOUT = '[[firewall.rule]]\ntype = "in"\naction = "DROP"\nmacro = "SSH"\nsource = "10.0.5.0/24"\n'
# (source, port): the result on each node. Nothing listens on 9100, so a node refuses what its firewall lets in.
PORTS = {
    (WORKSTATION, 22): ["open"] * 3,
    (WORKSTATION, 8006): ["open"] * 3,
    (WORKSTATION, 3128): ["refused"] * 3,
    (WORKSTATION, 111): ["open", "open", "dropped"],
    (WORKSTATION, 9100): ["dropped"] * 3,
    (MONITOR, 9100): ["refused"] * 3,
    (OUTSIDER, 22): ["dropped"] * 3,
    (OUTSIDER, 8006): ["dropped"] * 3,
}


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    with start_site(tmp_path_factory.mktemp("site")) as started:
        yield started


def scan_ports(site: Site) -> dict[tuple[str, int], list[str]]:
    return {target: site.connect(*target) for target in PORTS}


def test_all_ports_of_the_fresh_nodes_are_reachable(site: Site) -> None:
    assert scan_ports(site) == {(source, port): ["refused" if port == 9100 else "open"] * 3 for source, port in PORTS}


def test_run_apply_forms_the_cluster_and_confirms_the_firewall(site: Site) -> None:
    output = site.pvegen(4, "run", "apply")
    assert "has confirmed the firewall change" in output
    assert "pvegen run secret storage/pbs" in output and ".sh secret" not in output


def test_run_secret_refuses_a_wrong_password_and_sets_the_missing_secrets(site: Site) -> None:
    assert site.pvegen(4, "run", "secret").count("\n  pvegen run secret ") == 2
    wrong = site.workstation.pvegen("run", "secret", "storage/pbs", given="wrong password\n")
    assert wrong.returncode == 1 and "401" in wrong.stderr, wrong.stderr
    right = site.workstation.pvegen("run", "secret", "storage/pbs", given=f"{BACKUP_PASSWORD}\n")
    assert right.returncode == 0, right.stderr
    token = site.workstation.pvegen("run", "secret", TOKEN)
    assert token.returncode == 0, token.stderr
    (site.workstation.folder / "header").write_text(f"Authorization: PVEAPIToken={token.stdout}")
    site.pvegen(0, "run", "secret")


def test_the_cluster_is_complete_after_a_second_apply(site: Site) -> None:
    site.pvegen(0, "run", "apply")
    assert "Cluster complete" in site.pvegen(0, "run", "verify")


def test_the_token_sees_the_backup_storage_on_the_last_node(site: Site) -> None:
    url = f"https://{NODES[2]}:8006/api2/json/nodes/pve3/storage/pbs/status"
    answer = site.run("curl", "-qfsSk", "--noproxy", "*", "-H", f"@{site.workstation.folder}/header", url)
    assert json.loads(answer)["data"]["active"] == 1


def test_the_described_key_opens_root_and_the_account_on_each_node(site: Site) -> None:
    for user in ("root", "anna"):
        assert site.log_in_as_anna(user) == [user] * 3


def test_the_firewall_blocks_and_admits_connections_as_described(site: Site) -> None:
    assert scan_ports(site) == PORTS


def test_a_rule_that_locks_out_the_workstation_is_reverted(site: Site) -> None:
    site.build(site.nodes.text + LOCKOUT)
    output = site.pvegen(1, "run", "apply")
    assert re.search(r"The new login to pve\d failed", output) and ".sh confirm" not in output
    wait_until(lambda: site.connect(WORKSTATION, 22) == ["open"] * 3, "all nodes accept SSH again", every=1)
    assert scan_ports(site) == PORTS
    # The failed run has made its build the cluster's latest, so the return to the earlier one must be explicit.
    site.build(site.nodes.text)
    site.pvegen(0, "run", "apply", "--node", "pve1", "--take-back")
    assert "Cluster complete" in site.pvegen(0, "run", "verify")


def test_the_import_only_takes_over_the_undescribed_root_key(site: Site) -> None:
    logins = [word for node in NODES for word in ("--ssh", f"root@{node}")]
    site.pvegen(0, "import", *logins, "--host", "accounts,root-keys", "--output", "imported.toml")
    imported = (site.workstation.folder / "imported.toml").read_text("utf-8")
    print(imported)
    for table in ("firewall.rule", "node.firewall.rule", "firewall.group", "realm", "token", "backup", "account"):
        assert f"[[{table}]]" in imported
    site.build(imported)
    [change] = re.findall(r"CHANGE +(.*)", site.pvegen(4, "run", "check"))
    assert re.fullmatch(r"root-keys +root-key/\S+: take over", change)
