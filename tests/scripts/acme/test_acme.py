"""The ACME steps in a sandbox, with mocks of pvesh and pvenode. tests/lab/acme/test_acme.py runs them on real programs."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.acme_support import ACCOUNT, BY_DNS, BY_HTTP, EXAMPLE_CA, PLUGIN, format_ca, make_certificate
from scripts.disks_support import import_description
from scripts.import_cluster_support import PROBE
from scripts.plan_support import apply_exactly, make_plan
from scripts.support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("acme")]

NODE = support.PLAIN
PEM, KEY = "/etc/pve/local/pveproxy-ssl.pem", "/etc/pve/local/pveproxy-ssl.key"
CONFIG, ACCOUNT_FILE = "/etc/pve/local/config", "/etc/pve/priv/acme/default"
FAILURES = ("acme-unreachable", "acme-untrusted", "acme-register", "acme-challenge")
TOKEN = "token-of-the-dns-api"


@pytest.fixture(scope="module")
def shared_box() -> Iterator[Sandbox]:
    with Sandbox("pve-9", hostname="pve1") as node:
        node.put(support.PLACE, support.build(NODE)["pve1"])
        support.apply(node).expect(0)
        yield node


@pytest.fixture
def box(shared_box: Sandbox) -> Sandbox:
    """Returns a standalone node without ACME settings or a custom certificate."""
    shared_box.run(f"rm -rf /etc/pve/priv/acme {CONFIG} {PEM} {KEY} /var/lib/pvegen /etc/default/pveproxy").check()
    shared_box.setting("acme-meta", None)
    for failure in FAILURES:
        shared_box.fail(failure, on=False)
    shared_box.forget_calls()
    return shared_box


def describe(box: Sandbox, tables: str) -> None:
    box.put(support.PLACE, support.build(NODE + tables)["pve1"])


def run_steps(box: Sandbox, *arguments: str) -> Run:
    return support.run(box, *arguments, "--from", "acme")


def set_credentials(box: Sandbox, text: str = f"CF_Token={TOKEN}\r\n") -> Run:
    return support.run(box, "secret", "acme/zone", "--data-file", "/dev/stdin", stdin=text)


def count_orders(box: Sandbox) -> int:
    return sum("order" in call for call in box.calls("pvenode"))


def install_certificate(box: Sandbox, pair: tuple[str, str]) -> None:
    box.put(PEM, pair[0])
    box.put(KEY, pair[1])
    box.run("systemctl restart pveproxy").check()


@pytest.mark.core
def test_a_certificate_is_planned_ordered_once_and_imported(box: Sandbox) -> None:
    box.put(CONFIG, "acmedomain4: old.example.org\nwakeonlan: 02:00:00:00:00:09\n")
    describe(box, BY_HTTP + BY_DNS + ACCOUNT + PLUGIN)
    run_steps(box, "plan", "/root/plan").expect(2)
    assert "-domain=old.example.org" in box.read("/root/plan")
    assert box.calls("pvesh") + box.calls("pvenode") == []
    assert "zone has no credentials" in run_steps(box, "apply", "--plan", "/root/plan").expect(0).stdout
    assert count_orders(box) == 0
    assert set_credentials(box).expect(0).changes == 1
    assert run_steps(box, "apply", "--plan", "/root/plan").expect(0).changes == 1
    assert "wakeonlan" in box.read(CONFIG) and "old.example" not in box.read(CONFIG)

    box.forget_calls()
    assert run_steps(box, "apply").expect(0).changes == 0
    assert "also:" not in run_steps(box, "verify").expect(0).stdout
    imported = import_description(box.run)
    assert "web.example.org" in imported and "order = " not in imported and "plugins.cfg" not in imported
    box.put(support.PLACE, support.build(imported)["pve1"])
    run_steps(box, "check").expect(0)
    assert box.calls("pvesh") + box.calls("pvenode") == []


def test_credentials_reach_only_proxmox_ve(box: Sandbox) -> None:
    describe(box, BY_DNS + ACCOUNT + PLUGIN)
    assert "zone does not exist" in set_credentials(box).expect(78).failures[0]
    run_steps(box, "apply").expect(0)
    assert "--data-file is missing" in support.run(box, "secret", "acme/zone").expect(78).failures[0]
    refused = set_credentials(box, f"A=b\nexport CF_Token={TOKEN}\n").expect(78)
    assert "line 2" in refused.failures[0] and TOKEN not in refused.stdout
    for line in ('B="quoted"', "B=two words"):
        assert "Warning: line 2 " in set_credentials(box, f"A=b\n{line}\n").expect(0).stdout
    assert [set_credentials(box).expect(0).changes for _ in range(2)] == [1, 0]
    assert set_credentials(box, f"CF_Token={TOKEN} \n \n# A comment\n").expect(0).changes == 0
    for line in ("CF_Token=", 'CF_Token=""', "CF_Token='' "):
        [failure] = set_credentials(box, f"A=b\n{line}\n").expect(78).failure_ids
        assert failure.startswith("acme.empty_value|")
    assert set_credentials(box).expect(0).changes == 0
    assert "sets no variable" in set_credentials(box, "# CF_Token=x\n").expect(78).failures[0]
    box.fail("acme-challenge")
    assert "CF_Token=(hidden)" in run_steps(box, "apply").expect(1).stdout
    stored = box.read("/etc/pve/priv/acme/plugins.cfg").split("data ")[1].strip()
    leaks = box.run(f"grep -r -l -e {TOKEN} -e {stored} -e mock-account-key /root /var/log /var/lib/standin/calls")
    assert leaks.stdout == ""
    facts = box.run(PROBE).check().stdout
    assert "api cf" in facts and stored not in facts and "mock-account-key" not in facts


@pytest.mark.parametrize(
    ("failure", "meta", "text"),
    [
        ("acme-unreachable", None, "cannot be reached"),
        ("acme-untrusted", None, "does not trust"),
        ("acme-register", None, "registration of the ACME account default failed"),
        ("", '{"termsOfService":"https://ca.example.org/new"}', "does not accept the server's terms"),
        ("", '{"externalAccountRequired":true}', "external account binding"),
    ],
    ids=["unreachable", "untrusted", "interrupted", "terms", "binding"],
)
def test_a_failed_registration_leaves_no_account(box: Sandbox, failure: str, meta: str | None, text: str) -> None:
    describe(box, BY_HTTP + ACCOUNT + 'tos_url = "https://ca.example.org/old"\n')
    if failure:
        box.fail(failure)
    box.setting("acme-meta", meta)
    (found,) = run_steps(box, "apply").expect(1).failures
    assert text in found and not box.exists(ACCOUNT_FILE) and count_orders(box) == 0


def test_a_failure_does_not_keep_other_nodes_from_joining(box: Sandbox) -> None:
    describe(box, BY_HTTP + ACCOUNT)
    support.edit(box, ("other_nodes=''", "other_nodes='pve2=10.0.0.252'"))
    box.fail("acme-unreachable")
    assert "Manual tasks: 2" in run_steps(box, "apply").expect(0).stdout
    assert len(run_steps(box, "verify").expect(1).failures) == 2


def test_an_existing_account_is_updated_but_never_recreated(box: Sandbox) -> None:
    describe(box, ACCOUNT)
    run_steps(box, "apply").expect(0)
    describe(box, ACCOUNT.replace("ops@", "it@"))
    run_steps(box, "verify").expect(1)
    assert run_steps(box, "apply").expect(0).changes == 1
    box.run(f"sed -i /mailto/d {ACCOUNT_FILE}").check()
    run_steps(box, "check").expect(0)
    box.forget_calls()
    describe(box, BY_HTTP + ACCOUNT.replace("/directory", "/other"))
    run_steps(box, "apply").expect(0)
    assert "at another server" in run_steps(box, "verify").expect(1).failures[0]
    assert box.calls("pvesh") == [] and count_orders(box) == 0


@pytest.mark.parametrize("config", ["", "acme: domains=pve1.example.org\n"], ids=["no-domains", "stored-domains"])
def test_a_custom_certificate_is_not_replaced(box: Sandbox, tmp_path: Path, config: str) -> None:
    own = make_certificate(tmp_path, "own.example.org" if config else "pve1.example.org")
    install_certificate(box, own)
    box.put(CONFIG, config)
    describe(box, BY_HTTP + ACCOUNT)
    run_steps(box, "apply").expect(0)
    assert "never replaced" in run_steps(box, "verify").expect(1).failures[0]
    assert (box.read(PEM), box.read(CONFIG)) == (own[0], config)


def test_only_an_expired_certificate_or_an_added_domain_causes_an_order(box: Sandbox, tmp_path: Path) -> None:
    install_certificate(box, make_certificate(tmp_path, "pve1.example.org", days=-1))
    box.put(CONFIG, "acmedomain3: domain=PVE1.example.org\n")
    describe(box, BY_HTTP + ACCOUNT)
    assert "order = false" in import_description(box.run)
    assert "expired" in run_steps(box, "verify").expect(1).failures[-1]
    assert run_steps(box, "apply").expect(0).changes == 2
    describe(box, BY_HTTP.replace('"]', '", "web.example.org"]') + ACCOUNT)
    box.fail("acme-challenge")
    run_steps(box, "apply").expect(1)
    box.fail("acme-challenge", on=False)
    run_steps(box, "apply").expect(0)
    describe(box, BY_HTTP.replace("pve1", "web") + ACCOUNT)
    assert run_steps(box, "apply").expect(0).changes == 1
    assert count_orders(box) == 3


def test_domains_that_were_changed_manually_are_repaired(box: Sandbox, tmp_path: Path) -> None:
    install_certificate(box, make_certificate(tmp_path, "pve1.example.org"))
    box.put(CONFIG, "acme: domains=pve1.example.org;added.example.org\n")
    describe(box, BY_HTTP + ACCOUNT)
    run_steps(box, "apply").expect(0)
    assert "added" not in box.read(CONFIG) and count_orders(box) == 0


def test_nothing_is_ordered_if_pveproxy_would_use_another_key(box: Sandbox) -> None:
    box.put("/etc/default/pveproxy", "TLS_KEY_FILE=/root/other.key\n")
    describe(box, BY_HTTP + ACCOUNT)
    assert "Remove TLS_KEY_FILE" in run_steps(box, "apply").expect(0).stdout
    assert count_orders(box) == 0


@pytest.mark.weekly
def test_a_ca_is_distrusted_only_without_its_account_and_by_a_plan(box: Sandbox, tmp_path: Path) -> None:
    pem, _ = make_certificate(tmp_path)
    box.put("/root/ca.pem", pem)
    step, is_trusted = ("--only", "acme-ca"), "openssl verify /root/ca.pem"
    for tables in (ACCOUNT + format_ca(pem), ACCOUNT, '[exclusive]\nexcept = ["acme-ca/*"]\n'):
        describe(box, tables)
        make_plan(box, *step)
        apply_exactly(box, *step)
        support.run(box, "verify", *step).expect(0)
        box.run(is_trusted).check()
    describe(box, "")
    assert "acme-ca/default # TODO by plan" in support.apply(box, *step).expect(0).stdout
    assert support.run(box, "verify", *step).expect(1).failure_ids[0].startswith("acme.ca_stays|")
    make_plan(box, *step)
    apply_exactly(box, *step)
    assert box.run(is_trusted).status == 2


def test_a_ca_is_trusted_even_after_an_interruption(box: Sandbox, tmp_path: Path) -> None:
    pem, _ = make_certificate(tmp_path)
    describe(box, ACCOUNT + format_ca(pem))
    box.put("/usr/local/share/ca-certificates/pvegen-acme-default.crt", pem)
    assert "does not trust" in support.run(box, "verify", "--only", "acme-ca").expect(1).failures[0]
    assert [support.run(box, "apply", "--only", "acme-ca").expect(0).changes for _ in range(2)] == [1, 0]
    box.run("openssl verify /usr/local/share/ca-certificates/pvegen-acme-default.crt").check()
    describe(box, ACCOUNT + EXAMPLE_CA)
    assert "cannot read" in support.run(box, "apply", "--only", "acme-ca").expect(78).failures[0]
    box.remove("/usr/local/share/ca-certificates/pvegen-acme-default.crt")
