"""Joining through the API: the member is identified by its certificate, and root's password is entered once.

If either fails, the node does not join.
"""

from __future__ import annotations

import re
import threading
from collections.abc import Callable, Iterator

import pytest
from sandbox.shells import KINDS

from scripts import support
from scripts.join_api_support import (
    BY_API,
    TRUST,
    UNKNOWN_FINGERPRINT,
    join,
    list_join_calls,
    read_fingerprint,
    start_pair,
)
from scripts.join_support import (
    apply_condition,
    register_offline_node,
    round_clock_offset,
    unregister_offline_node,
    wait,
)
from scripts.nodes import (
    PASSWORD,
    Nodes,
    describe_plain_nodes,
    list_leftover_files,
    read_members,
    read_root_login_settings,
)
from scripts.support import Run

pytestmark = pytest.mark.sandbox

PASSWORD_ANSWER = {"Root's password on pve1: ": PASSWORD}
Condition = Callable[[Nodes], Iterator[None]]


@pytest.fixture(scope="module")
def pair() -> Iterator[Nodes]:
    """Yields a member and an unjoined node. Every test leaves them unchanged."""
    with start_pair() as nodes:
        yield nodes


@pytest.fixture
def unjoined_pair(pair: Nodes) -> Iterator[Nodes]:
    """Yields the pair, and asserts afterwards that the member is healthy and the other node has not joined."""
    pair["pve2"].forget_calls()
    yield pair
    wait(pair["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
    assert read_members(pair["pve1"]) == {"pve1": True}
    assert not pair["pve2"].exists("/etc/pve/corosync.conf")


# Successful joins -----------------------------------------------------------------------------------------------------


def test_nodes_join_with_a_password_from_a_terminal_or_a_file_descriptor() -> None:
    """The systems are fresh. The third node joins through the second, which has a new certificate by then."""
    text = describe_plain_nodes("alt-p11", ["", "", 'joins = "pve2"'], cluster=BY_API)
    with Nodes(text, key=False) as nodes:
        assert read_root_login_settings(nodes["pve1"]) == ("prohibit-password", "yes")
        nodes.apply("pve1").expect(0)
        done = nodes.apply("pve2", "--fingerprint", read_fingerprint(nodes), answers=PASSWORD_ANSWER)
        assert done.status == 0, str(done)
        assert PASSWORD not in done.stdout
        join(nodes, "pve3", member="pve2").expect(0)
        nodes.agree()
        for name in nodes.node:
            assert read_root_login_settings(nodes[name])[0] == "prohibit-password"
            nodes.verify(name).expect(0)
            assert nodes.apply(name).expect(0).changes == 0
            assert list_leftover_files(nodes[name]) == []
        assert [words[2:] for words in list_join_calls(nodes["pve3"])] == [
            ["10.0.0.252", "--fingerprint", read_fingerprint(nodes, "pve2"), "--link0", "10.0.0.253"]
        ]


ODD_PASSWORD = "-n %41&+=\\n\\\\'\"$(x)`x`#~*? \t\u043f\u00e9\ufffd\\ "
"""A password with all the characters that are special to shells, percent-encoding and JSON."""


@pytest.mark.weekly
def test_a_password_with_special_characters_works_in_every_shell() -> None:
    with Nodes(describe_plain_nodes("alt-p11", 2, cluster=BY_API), root_password=ODD_PASSWORD) as nodes:
        nodes.apply("pve1").expect(0)
        with apply_condition(skew_clock, nodes):  # so that it ends right after the login
            for shell in KINDS[1:]:
                stopped = join(nodes, "pve2", password=ODD_PASSWORD, shell=shell)
                assert stopped.status == 78 and "the clock of this node differs" in stopped.failures[0], str(stopped)
        join(nodes, "pve2", password=ODD_PASSWORD).expect(0)
        nodes.agree()


# The certificate ------------------------------------------------------------------------------------------------------

OWN_CERTIFICATE = """
cd /etc/pve/local
openssl req -batch -new -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=pve1.example.org -days 9 \
    -keyout /tmp/own.key -out /tmp/own.pem 2>/dev/null
cat /tmp/own.pem >pveproxy-ssl.pem
"""


@pytest.mark.weekly
def test_a_join_uses_the_fingerprint_of_a_custom_certificate() -> None:
    """The script prints the fingerprint that the web interface presents. If the file differs from it, the script
    reports that.
    """
    with start_pair() as nodes:
        first = nodes["pve1"]
        stale = read_fingerprint(nodes)
        first.run(OWN_CERTIFICATE).check()
        # Without its key pveproxy does not load it.
        assert read_fingerprint(nodes) == stale
        first.run("cat /tmp/own.key >/etc/pve/local/pveproxy-ssl.key").check()
        unsure = nodes.call("pve1", "fingerprint")
        assert unsure.status == 1 and "systemctl restart pveproxy" in unsure.stderr and stale in unsure.stderr
        assert unsure.stdout == ""
        first.run("systemctl restart pveproxy").check()
        own = read_fingerprint(nodes)
        assert own != stale
        refused = join(nodes, "pve2", "--fingerprint", stale).expect(78)
        assert f"pve1 has a certificate with the fingerprint {own}, expected {stale}" in refused.failures[0]
        assert list_join_calls(nodes["pve2"]) == []
        join(nodes, "pve2", "--fingerprint", own).expect(0)
        nodes.agree()


@pytest.mark.weekly
def test_the_fingerprint_is_read_from_the_file_if_pveproxy_is_stopped(unjoined_pair: Nodes) -> None:
    known = read_fingerprint(unjoined_pair)
    unjoined_pair["pve1"].run("systemctl stop pveproxy").check()
    try:
        assert read_fingerprint(unjoined_pair) == known
    finally:
        unjoined_pair["pve1"].run("systemctl start pveproxy").check()


# Every reason not to join ---------------------------------------------------------------------------------------------


@pytest.mark.trap("B23")
def test_a_join_without_a_fingerprint_is_refused(unjoined_pair: Nodes) -> None:
    refused = unjoined_pair.apply("pve2", "--password-fd", "0", stdin=f"{PASSWORD}\n").expect(78)
    assert "the fingerprint of pve1's certificate is not known" in refused.failures[0]
    assert "sh pve1.sh fingerprint" in refused.stdout
    waiting = unjoined_pair.call("pve2", "check").expect(2)
    assert "pvecm add 10.0.0.251 --fingerprint FINGERPRINT --link0 10.0.0.252" in waiting.stdout
    assert list_join_calls(unjoined_pair["pve2"]) == []


@pytest.mark.core
@pytest.mark.trap("B23")
def test_another_certificate_is_refused_before_a_password_is_asked_for(unjoined_pair: Nodes) -> None:
    refused = unjoined_pair.apply("pve2", "--fingerprint", UNKNOWN_FINGERPRINT.lower(), answers=PASSWORD_ANSWER)
    assert refused.status == 78
    assert UNKNOWN_FINGERPRINT in refused.stdout and read_fingerprint(unjoined_pair) in refused.stdout
    assert "Root's password" not in refused.stdout
    assert list_join_calls(unjoined_pair["pve2"]) == []


def test_a_fingerprint_option_that_contradicts_the_description_is_refused(unjoined_pair: Nodes) -> None:
    text = unjoined_pair.text
    unjoined_pair.rebuild(
        describe_plain_nodes("alt-p11", [f'fingerprint = "{UNKNOWN_FINGERPRINT}"', ""], cluster=BY_API)
    )
    try:
        refused = join(unjoined_pair, "pve2").expect(78)
        assert f"the description has the fingerprint {UNKNOWN_FINGERPRINT} for pve1" in refused.failures[0]
    finally:
        unjoined_pair.rebuild(text)
    assert list_join_calls(unjoined_pair["pve2"]) == []


@pytest.mark.parametrize(
    ("option", "values"),
    [
        (
            "--fingerprint",
            [
                UNKNOWN_FINGERPRINT[:-3],
                UNKNOWN_FINGERPRINT.replace(":", ""),
                f"SHA256 Fingerprint={UNKNOWN_FINGERPRINT}",
                f"{UNKNOWN_FINGERPRINT}\n{UNKNOWN_FINGERPRINT}",
            ],
        ),
        ("--password-fd", ["2", "8", "secret"]),
    ],
)
def test_invalid_option_values_are_usage_errors(unjoined_pair: Nodes, option: str, values: list[str]) -> None:
    for words in ([option], *([option, value] for value in values)):
        wrong = unjoined_pair.apply("pve2", *words, tap=False)
        assert wrong.status == 64 and f"Unknown, repeated or invalid argument: {option}\n" in wrong.stderr, str(wrong)
        assert "secret" not in wrong.stderr.partition("\n")[0]


@pytest.mark.core
@pytest.mark.trap("K4")
def test_a_wrong_password_stops_the_run_without_changes(unjoined_pair: Nodes) -> None:
    before = support.take_snapshot(unjoined_pair["pve2"], skip=[support.LOG])
    stopped = join(unjoined_pair, "pve2", password="wrong")
    assert stopped.status == 78
    assert stopped.failures[0].endswith("pve1 rejected the root password")
    assert support.diff_snapshots(before, support.take_snapshot(unjoined_pair["pve2"], skip=[support.LOG])) == []
    assert list_join_calls(unjoined_pair["pve2"]) == []


def stop_member_pveproxy(nodes: Nodes) -> Iterator[None]:
    nodes["pve1"].run("systemctl stop pveproxy").check()
    yield
    nodes["pve1"].run("systemctl start pveproxy").check()


def break_member_quorum(nodes: Nodes) -> Iterator[None]:
    register_offline_node(nodes["pve1"], "ghost", "10.0.0.99")
    wait(nodes["pve1"], "grep -q '\"quorate\": 0' /etc/pve/.members")
    yield
    unregister_offline_node(nodes["pve1"], "ghost")


def override_setting(name: str, value: str) -> Condition:
    """Returns a condition that changes a setting of the member's mocks."""

    def condition(nodes: Nodes) -> Iterator[None]:
        before = nodes["pve1"].system.settings.get(name, "")
        nodes["pve1"].setting(name, value)
        yield
        nodes["pve1"].setting(name, before)

    return condition


def skew_clock(nodes: Nodes) -> Iterator[None]:
    nodes["pve2"].put("/usr/sbin/date", "#!/bin/sh\nexec /usr/bin/date -d '-5 minutes' \"$@\"\n", 0o755)
    yield
    nodes["pve2"].remove("/usr/sbin/date")


def clone_host_key(nodes: Nodes) -> Iterator[None]:
    path = f"{nodes['pve1'].system.settings['ssh-dir']}/ssh_host_ed25519_key.pub"
    own = nodes["pve2"].read(path)
    nodes["pve2"].put(path, nodes["pve1"].read(path))
    yield
    nodes["pve2"].put(path, own)


CONDITIONS: dict[str, tuple[Condition, str]] = {
    "proxy_down": (stop_member_pveproxy, "the web interface of member pve1 does not respond"),
    "without_quorum": (break_member_quorum, "pve1 has no quorum"),
    "second_factor": (override_setting("second-factor", "totp"), "root on pve1 uses two-factor authentication"),
    "clock_off": (skew_clock, "the clock of this node differs by 300 s from that of pve1"),
    "same_host_key": (
        clone_host_key,
        "the same machine ID or SSH host key as pve1",
    ),
}


@pytest.mark.parametrize("name", CONDITIONS)
def test_a_join_obstacle_is_reported_before_pvecm_runs(unjoined_pair: Nodes, name: str) -> None:
    nodes = unjoined_pair
    condition, message = CONDITIONS[name]
    known = read_fingerprint(nodes)
    made = condition(nodes)
    next(made)
    try:
        refused = join(nodes, "pve2", "--fingerprint", known).expect(78)
        assert any(message in round_clock_offset(text) for text in refused.failures), str(refused)
        assert list_join_calls(nodes["pve2"]) == []
    finally:
        next(made, None)


def test_a_pve_cluster_version_without_the_join_api_is_refused(unjoined_pair: Nodes) -> None:
    box = unjoined_pair["pve2"]
    database = "/var/lib/standin/packages"
    packages = box.read(database)
    box.put(database, re.sub(r"(?m)^pve-cluster .*", "pve-cluster 5.0.20-alt1", packages))
    try:
        refused = join(unjoined_pair, "pve2").expect(78)
        assert any("joining through the API" in text and "5.0.20" in text for text in refused.failures), str(refused)
        assert 'join = "ssh"' in refused.stdout
    finally:
        box.put(database, packages)


@pytest.mark.weekly
def test_the_join_stops_if_the_member_is_standalone_or_in_another_cluster() -> None:
    """A standalone node has a web interface too."""
    with Nodes(describe_plain_nodes("alt-p11", 2, cluster=BY_API)) as nodes:
        alone = nodes["pve1"]
        alone.run("systemctl start pve-cluster; echo 10.0.0.251 pve1.example.org pve1 >>/etc/hosts").check()
        alone.run("systemctl start pve-cluster; pvecm updatecerts; systemctl restart pveproxy").check()
        known = alone.run("openssl x509 -in /etc/pve/local/pve-ssl.pem -noout -fingerprint -sha256").stdout
        assert nodes.call("pve1", "fingerprint").status == 1
        words = ("--fingerprint", known.partition("=")[2].strip())
        for command in ("true", "pvecm create otherpve --link0 10.0.0.251"):
            alone.run(command).check()
            stopped = join(nodes, "pve2", *words)
            assert stopped.status == 78 and "pve1 is not in cluster mypve" in stopped.failures[0], str(stopped)
        assert list_join_calls(nodes["pve2"]) == []


# The password ---------------------------------------------------------------------------------------------------------

# Pauses the script between the certificate check and the login, until the test releases it.
HOLD = '#!/bin/sh\ntouch /tmp/held\nuntil [ -e /tmp/go ]; do sleep 0.05; done\nexec /usr/bin/perl "$@"\n'
SERVE = """
systemctl stop pveproxy
openssl req -batch -new -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout /tmp/key -out /tmp/cert \
    -subj /CN=10.0.0.251 2>/dev/null
mkfifo /tmp/open
setsid openssl s_server -quiet -accept 8006 -key /tmp/key -cert /tmp/cert >/tmp/received 2>&1 <>/tmp/open &
until ss -H -l -t -n | grep -q :8006; do sleep 0.05; done
"""


@pytest.mark.trap("B23")
def test_a_man_in_the_middle_does_not_receive_the_password() -> None:
    """This holds even if the system trusts the impostor's certificate."""
    with start_pair() as nodes:
        nodes["pve2"].put("/usr/sbin/perl", HOLD, 0o755)
        ended: list[Run] = []
        thread = threading.Thread(target=lambda: ended.append(join(nodes, "pve2")))
        thread.start()
        wait(nodes["pve2"], "[ -e /tmp/held ]", 30)
        nodes["pve1"].run(SERVE).check()
        nodes["pve2"].run(TRUST, stdin=nodes["pve1"].read("/tmp/cert")).check()
        opened = "openssl s_client -connect 10.0.0.251:8006 -verify_return_error </dev/null"
        nodes["pve2"].run(opened).check()
        nodes["pve2"].put("/tmp/go", "")
        thread.join()
        assert ended[0].status == 78 and "pve1 issued no authentication ticket" in ended[0].failures[0], str(ended[0])
        assert "password" not in nodes["pve1"].read("/tmp/received")
        assert "POST" not in nodes["pve1"].read("/tmp/received")
        assert list_join_calls(nodes["pve2"]) == []
