"""Nodes as a real installation leaves them: pve-cluster and pveproxy have run, and root's authorized_keys are in /etc/pve."""

from __future__ import annotations

import functools
from collections.abc import Iterator

import pytest
from helpers.messages import has_script_message
from sandbox import Sandbox, Saved, make_once
from sandbox.fixtures import HOSTS

from scripts import support
from scripts.nodes import (
    Nodes,
    describe_nodes,
    get_bail_reason,
    get_node_address,
    get_root_key,
    list_leftover_files,
    read_members,
)

pytestmark = pytest.mark.sandbox

LINK = "/root/.ssh/authorized_keys"
CLUSTER_KEYS = "/etc/pve/priv/authorized_keys"
TRUST = '[ssh]\ntrust = "keys"'


def create_installed_nodes(text: str, **options: object) -> Nodes:
    """Returns nodes whose /etc/hosts was correct before PVE was installed, as PVE requires."""
    return Nodes(text, files={"/etc/hosts": HOSTS}, **options)  # type: ignore[arg-type]


def describe_with_keys(nodes: Nodes) -> str:
    """Returns the description with the keys that the nodes print."""
    printed = []
    for name in nodes.node:
        nodes.apply(name, "--only", "trust").expect(0)
        printed.append(nodes.call(name, "keys").expect(0).stdout)
    return describe_nodes("alt-p11", printed, tables=TRUST)


def can_log_in_with_key(box: Sandbox, key: str) -> bool:
    """Returns whether root can log in to the node with this private key."""
    box.put("/tmp/key", key, 0o600)
    words = [
        "ssh",
        "-i",
        "/tmp/key",
        "-o",
        "IdentitiesOnly=yes",
        "-o",
        "BatchMode=yes",
        "-o",
        "StrictHostKeyChecking=no",
    ]
    return box.run([*words, "-o", "UserKnownHostsFile=/dev/null", "root@127.0.0.1", "true"]).status == 0


# Passes pvecm's systemctl calls through, and tries a login just before the call that mounts /etc/pve again.
LOGIN_TESTING_SYSTEMCTL = """#!/bin/sh
if [ "$*" = "start pve-cluster" ] && [ ! -e /etc/pve/local ]; then
    ssh -i /tmp/key -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null \\
        root@127.0.0.1 true 2>/dev/null
    echo $? >>/root/while-away
fi
exec /usr/bin/systemctl "$@"
"""


@functools.cache
def get_saved_cluster() -> tuple[str, dict[str, Saved]]:
    """Returns the description and the saved nodes of a two-node cluster joined by keys. Each has an administrator's
    key.
    """
    return make_once("two fresh nodes joined by keys", _create_saved_cluster)


def _create_saved_cluster() -> tuple[str, dict[str, Saved]]:
    with create_installed_nodes(describe_nodes("alt-p11", 2, tables=TRUST)) as nodes:
        for name, box in nodes.node.items():
            assert box.run(f"readlink {LINK}").stdout == f"{CLUSTER_KEYS}\n"
            box.run(f"cat >>{CLUSTER_KEYS}", stdin=get_root_key(f"admin of {name}")[1]).check()
        text = describe_with_keys(nodes)
        nodes.rebuild(text)
        nodes["pve2"].put("/tmp/key", get_root_key("admin of pve2")[0], 0o600)
        nodes["pve2"].put("/usr/sbin/systemctl", LOGIN_TESTING_SYSTEMCTL, 0o755)
        for name in nodes.node:
            nodes.apply(name).expect(0)
        nodes["pve2"].remove("/usr/sbin/systemctl")
        nodes.agree()
        return text, nodes.save()


@pytest.fixture(scope="module")
def formed_cluster() -> Iterator[Nodes]:
    text, saved = get_saved_cluster()
    with Nodes(text, saved=saved) as nodes:
        nodes.agree()
        yield nodes


@pytest.mark.core
@pytest.mark.trap("B26")
def test_a_join_keeps_the_clusters_keys_and_adds_no_undescribed_one(formed_cluster: Nodes) -> None:
    """A join discards the node's /etc/pve, including the file to which its authorized_keys links."""
    for box in formed_cluster.node.values():
        assert can_log_in_with_key(box, get_root_key("admin of pve1")[0])
        assert not can_log_in_with_key(box, get_root_key("admin of pve2")[0])
        assert not box.exists(f"{LINK}.org") and list_leftover_files(box) == []
        assert box.run(f"ls -d {LINK}2").status != 0
    formed_cluster.assert_healthy()


def test_key_login_works_while_pvecm_joins(formed_cluster: Nodes) -> None:
    """At that time /etc/pve is unmounted, including the file to which authorized_keys links."""
    assert formed_cluster["pve2"].read("/root/while-away") == "0\n"


@pytest.mark.weekly
def test_the_key_of_a_newly_described_node_is_added_to_the_members(formed_cluster: Nodes) -> None:
    new, host = (get_root_key(name)[1].strip() for name in ("pve3", "host-pve3"))
    before = formed_cluster.text
    late = f'[[node]]\nname = "pve3"\naddress = "{get_node_address(3)}/24"\nnic = "eth0"\nssh_user_key = "{new}"\nssh_host_keys = ["{host}"]\n'
    formed_cluster.rebuild(f"{before}{late}")
    assert f"{CLUSTER_KEYS} lacks the keys of other nodes" in formed_cluster.verify("pve1").expect(1).failures
    assert formed_cluster.apply("pve2").expect(0).changes >= 1
    assert new in formed_cluster["pve1"].read(CLUSTER_KEYS)
    formed_cluster.apply("pve1").expect(0)
    assert formed_cluster["pve1"].read(CLUSTER_KEYS).count(new) == 1
    for name in formed_cluster.node:
        formed_cluster.verify(name).expect(0)
    # Remove the node that never joined from the files of the others.
    formed_cluster.rebuild(before)
    for name in formed_cluster.node:
        formed_cluster.apply(name, "--take-back").expect(0)


@pytest.mark.weekly
def test_verify_waits_for_quorum_right_after_a_boot(formed_cluster: Nodes) -> None:
    """pmxcfs retries its corosync connection after 5 s. Until then it reports no cluster."""
    box = formed_cluster["pve2"]
    box.setting("quorum-delay", "4")
    box.reboot()
    assert '"version": 0' in box.read("/etc/pve/.members")
    formed_cluster.verify("pve2").expect(0)
    box.setting("quorum-delay", "0.3")


def test_verify_fails_if_the_web_interface_presents_an_old_certificate(formed_cluster: Nodes) -> None:
    """The other nodes expect the new certificate, so they could not connect."""
    box = formed_cluster["pve2"]
    box.run("pvecm updatecerts --force").check()
    failed = formed_cluster.verify("pve2").expect(1)
    assert failed.failures == ["the web interface presents a certificate that the other nodes do not expect"]
    box.run(failed.tap.failures()[0].yaml["help"].partition("Run: ")[2]).check()
    formed_cluster.verify("pve2").expect(0)


@pytest.mark.weekly
def test_a_certificate_from_before_the_join_is_detected_and_replaced(formed_cluster: Nodes) -> None:
    box = formed_cluster["pve2"]
    file = "/etc/pve/local/pve-ssl.pem"
    # A certificate from the CA that the node had before it joined.
    make = "openssl req -batch -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 9"
    make += " -subj '/CN=Proxmox Virtual Environment/O=PVE Cluster Manager CA'"
    box.run(
        f"{make} -keyout /tmp/key -out /tmp/pem && cat /tmp/pem >{file} && cat /tmp/key >/etc/pve/local/pve-ssl.key"
    ).check()
    box.run("systemctl reload pveproxy").check()
    assert f"{file} is missing, or was signed by another cluster" in formed_cluster.verify("pve2").expect(1).failures
    formed_cluster.apply("pve2").expect(0)
    formed_cluster.verify("pve2").expect(0)


@pytest.mark.trap("B25")
@pytest.mark.core
def test_a_reinstalled_first_node_does_not_create_a_second_cluster() -> None:
    """No login is needed to detect this: the member's certificate is not the first one that its CA issued."""
    text, saved = get_saved_cluster()
    with Nodes(text, ["pve2"], saved={"pve2": saved["pve2"]}) as nodes:
        reinstalled = nodes.add("pve1", files={"/etc/hosts": HOSTS}, saved=None)
        private, public = get_root_key("pve1 anew")
        reinstalled.put("/root/.ssh/id_rsa", private, 0o600)
        reinstalled.put("/root/.ssh/id_rsa.pub", public)
        for done in nodes.call("pve1", "plan", "/root/plan", tap=True), nodes.apply("pve1"):
            assert done.status == 78 and has_script_message(get_bail_reason(done), "create.may_exist", names="pve2")
            assert has_script_message(str(done.tap.failures()[0].yaml["help"]), "create.may_exist_do")
        assert reinstalled.calls("pvecm") == [] and not reinstalled.exists("/etc/pve/corosync.conf")
        assert nodes.call("pve2", "apply", "--new-cluster", tap=False).status == 64
        nodes.apply("pve1", "--new-cluster").expect(0)
        assert read_members(reinstalled) == {"pve1": True}
        support.verify(reinstalled).expect(0)
