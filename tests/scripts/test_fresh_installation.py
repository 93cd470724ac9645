"""Nodes as a real installation leaves them: pve-cluster and pveproxy have run, and root's authorized_keys are in /etc/pve."""

from __future__ import annotations

import functools
from collections.abc import Iterator

import pytest
from sandbox import Sandbox, Saved, made_once
from sandbox.fixtures import HOSTS

from scripts import support
from scripts.nodes import Nodes, address, bail, description, members, root_key, trash

pytestmark = pytest.mark.sandbox

LINK = "/root/.ssh/authorized_keys"
CLUSTER_KEYS = "/etc/pve/priv/authorized_keys"
TRUST = '[ssh]\ntrust = "keys"'


def installed(text: str, **options: object) -> Nodes:
    """Nodes whose names were right before PVE was installed, as it asks for."""
    return Nodes(text, files={"/etc/hosts": HOSTS}, **options)  # type: ignore[arg-type]


def keys_in(nodes: Nodes) -> str:
    """The description with the keys that the nodes print."""
    printed = []
    for name in nodes.node:
        nodes.apply(name, "--only", "trust").expect(0)
        printed.append(nodes.call(name, "keys").expect(0).stdout)
    return description("alt-p11", printed, tables=TRUST)


def lets_in(box: Sandbox, key: str) -> bool:
    """Whether root gets in there by this private key."""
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


# pvecm's own calls pass through; the one that brings /etc/pve back is the moment to log in.
WHILE_AWAY = """#!/bin/sh
if [ "$*" = "start pve-cluster" ] && [ ! -e /etc/pve/local ]; then
    ssh -i /tmp/key -o IdentitiesOnly=yes -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null \\
        root@127.0.0.1 true 2>/dev/null
    echo $? >>/root/while-away
fi
exec /usr/bin/systemctl "$@"
"""


@functools.cache
def pair() -> tuple[str, dict[str, Saved]]:
    """A cluster of two by keys, with an administrator's own key on each: its description, and the nodes shut down."""
    return made_once("two fresh nodes joined by keys", _pair)


def _pair() -> tuple[str, dict[str, Saved]]:
    with installed(description("alt-p11", 2, tables=TRUST)) as nodes:
        for name, box in nodes.node.items():
            assert box.run(f"readlink {LINK}").stdout == f"{CLUSTER_KEYS}\n"
            box.run(f"cat >>{CLUSTER_KEYS}", stdin=root_key(f"admin of {name}")[1]).check()
        text = keys_in(nodes)
        nodes.rebuild(text)
        nodes["pve2"].put("/tmp/key", root_key("admin of pve2")[0], 0o600)
        nodes["pve2"].put("/usr/sbin/systemctl", WHILE_AWAY, 0o755)
        for name in nodes.node:
            nodes.apply(name).expect(0)
        nodes["pve2"].remove("/usr/sbin/systemctl")
        nodes.agree()
        return text, nodes.save()


@pytest.fixture(scope="module")
def formed() -> Iterator[Nodes]:
    text, saved = pair()
    with Nodes(text, saved=saved) as nodes:
        nodes.agree()
        yield nodes


@pytest.mark.trap("B26")
@pytest.mark.ci
def test_nobody_who_came_in_by_key_is_shut_out_by_joining(formed: Nodes) -> None:
    """The joining node's /etc/pve is thrown away, and with it the file that its authorized_keys lead to."""
    for box in formed.node.values():
        assert lets_in(box, root_key("admin of pve1")[0]) and lets_in(box, root_key("admin of pve2")[0])
        assert not box.exists(f"{LINK}.org") and trash(box) == []
        assert box.run(f"ls -d {LINK}2").status != 0
    formed.whole()


def test_who_comes_in_by_key_gets_in_while_pvecm_joins(formed: Nodes) -> None:
    """Then /etc/pve is away, and with it the file that authorized_keys lead to."""
    assert formed["pve2"].read("/root/while-away") == "0\n"


def test_the_key_of_a_node_that_comes_later_reaches_the_members(formed: Nodes) -> None:
    new, host = (root_key(name)[1].strip() for name in ("pve3", "host-pve3"))
    before = formed.text
    late = f'[[node]]\nname = "pve3"\naddress = "{address(3)}/24"\nnic = "eth0"\nssh_user_key = "{new}"\nssh_host_keys = ["{host}"]\n'
    formed.rebuild(f"{before}{late}")
    assert f"{CLUSTER_KEYS} lacks the keys of other nodes" in formed.verify("pve1").expect(1).failures
    assert formed.apply("pve2").expect(0).changes >= 1
    assert new in formed["pve1"].read(CLUSTER_KEYS)
    formed.apply("pve1").expect(0)
    assert formed["pve1"].read(CLUSTER_KEYS).count(new) == 1
    for name in formed.node:
        formed.verify(name).expect(0)
    # The node that never came is in no file of the others any more.
    formed.rebuild(before)
    for name in formed.node:
        formed.apply(name, "--take-back").expect(0)


def test_a_look_right_after_a_boot_waits_for_what_comes_by_itself(formed: Nodes) -> None:
    """Pmxcfs looks for corosync again after 5 s: until then it knows of no cluster."""
    box = formed["pve2"]
    box.setting("quorum-delay", "4")
    box.reboot()
    assert '"version": 0' in box.read("/etc/pve/.members")
    formed.verify("pve2").expect(0)
    box.setting("quorum-delay", "0.3")


def test_a_web_interface_that_shows_an_old_certificate_is_seen(formed: Nodes) -> None:
    """The others know it by the new one, and could not reach it."""
    box = formed["pve2"]
    box.run("pvecm updatecerts --force").check()
    failed = formed.verify("pve2").expect(1)
    assert failed.failures == ["the web interface presents a certificate that the other nodes do not expect"]
    box.run(failed.tap.failures()[0].yaml["help"].partition("Run: ")[2]).check()
    formed.verify("pve2").expect(0)


def test_a_certificate_that_a_join_left_behind_is_seen_and_replaced(formed: Nodes) -> None:
    box = formed["pve2"]
    file = "/etc/pve/local/pve-ssl.pem"
    # Of the authority that the node had by itself.
    make = "openssl req -batch -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 9"
    make += " -subj '/CN=Proxmox Virtual Environment/O=PVE Cluster Manager CA'"
    box.run(
        f"{make} -keyout /tmp/key -out /tmp/pem && cat /tmp/pem >{file} && cat /tmp/key >/etc/pve/local/pve-ssl.key"
    ).check()
    box.run("systemctl reload pveproxy").check()
    assert f"{file} is missing, or was signed by another cluster" in formed.verify("pve2").expect(1).failures
    formed.apply("pve2").expect(0)
    formed.verify("pve2").expect(0)


@pytest.mark.trap("B25")
@pytest.mark.ci
def test_a_first_node_that_was_set_up_anew_makes_no_second_cluster() -> None:
    """Without a login: the certificate that the member shows is not the first of its authority."""
    text, saved = pair()
    with Nodes(text, ["pve2"], saved={"pve2": saved["pve2"]}) as nodes:
        anew = nodes.add("pve1", files={"/etc/hosts": HOSTS}, saved=None)
        private, public = root_key("pve1 anew")
        anew.put("/root/.ssh/id_rsa", private, 0o600)
        anew.put("/root/.ssh/id_rsa.pub", public)
        done = nodes.apply("pve1")
        assert done.status == 1 and "already in a cluster: pve2" in bail(done), done
        assert "run on a member: pvecm delnode pve1" in str(done.tap.failures()[0].yaml["help"])
        assert anew.calls("pvecm") == [] and not anew.exists("/etc/pve/corosync.conf")
        assert nodes.call("pve2", "apply", "--new-cluster", tap=False).status == 64
        nodes.apply("pve1", "--new-cluster").expect(0)
        assert members(anew) == {"pve1": True}
        support.verify(anew).expect(0)
