"""Joining through the API: the member known by its certificate, root's password given once, nothing joined otherwise."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator

import pytest
from sandbox.shells import KINDS

from scripts.join_api_support import BY_API, NOBODY, TRUST, a_pair, adds, fingerprint, join

from . import support
from .join_support import in_round_seconds, listed, under, unlisted, wait
from .nodes import PASSWORD, Nodes, bail, description, login, members, trash
from .support import Run

pytestmark = pytest.mark.sandbox

ASKED = {"Root's password on pve1: ": PASSWORD}
Condition = Callable[[Nodes], Iterator[None]]


@pytest.fixture(scope="module")
def pair() -> Iterator[Nodes]:
    """A pair that is kept as it is by every test that uses it."""
    with a_pair() as nodes:
        yield nodes


@pytest.fixture
def still_a_pair(pair: Nodes) -> Iterator[Nodes]:
    """The pair, seen to be unjoined and sound after the test too."""
    pair["pve2"].forget_calls()
    yield pair
    wait(pair["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
    assert members(pair["pve1"]) == {"pve1": True}
    assert not pair["pve2"].exists("/etc/pve/corosync.conf")


# What it is like where all is well ------------------------------------------------------------------------------------


def test_three_nodes_by_the_terminal_and_by_a_descriptor() -> None:
    """From fresh systems; the third joins through the second, which has another certificate by then."""
    text = description("alt-p11", ["", "", 'joins = "pve2"'], cluster=BY_API)
    with Nodes(text, key=False) as nodes:
        assert login(nodes["pve1"]) == ("prohibit-password", "yes")
        nodes.apply("pve1").expect(0)
        done = nodes.apply("pve2", "--fingerprint", fingerprint(nodes), answers=ASKED)
        assert done.status == 0, str(done)
        assert PASSWORD not in done.stdout
        join(nodes, "pve3", member="pve2").expect(0)
        nodes.agree()
        for name in nodes.node:
            assert login(nodes[name])[0] == "prohibit-password"
            nodes.verify(name).expect(0)
            assert nodes.apply(name).expect(0).changes == 0
            assert trash(nodes[name]) == []
        assert [words[2:] for words in adds(nodes["pve3"])] == [
            ["10.0.0.252", "--fingerprint", fingerprint(nodes, "pve2"), "--link0", "10.0.0.253"]
        ]


ODD = "-n %41&+=\\n\\\\'\"$(x)`x`#~*? \t\u043f\u00e9\ufffd\\ "
"""A password of all that shells, percent encoding and JSON make something of."""


def test_every_letter_of_a_password_arrives_from_every_shell() -> None:
    with Nodes(description("alt-p11", 2, cluster=BY_API), root_password=ODD) as nodes:
        nodes.apply("pve1").expect(0)
        with under(clock_off, nodes):  # so that it ends right after the login
            for shell in KINDS[1:]:
                stopped = join(nodes, "pve2", password=ODD, shell=shell)
                assert stopped.status == 1 and "the clock of this node differs" in bail(stopped), str(stopped)
        join(nodes, "pve2", password=ODD).expect(0)
        nodes.agree()


# The certificate ------------------------------------------------------------------------------------------------------

OWN_CERTIFICATE = """
cd /etc/pve/local
openssl req -batch -new -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=pve1.example.org -days 9 \
    -keyout /tmp/own.key -out /tmp/own.pem 2>/dev/null
cat /tmp/own.pem >pveproxy-ssl.pem
"""


def test_the_administrators_own_certificate() -> None:
    """What the script prints is what the web interface shows: where they differ for now, it says so."""
    with a_pair() as nodes:
        first = nodes["pve1"]
        stale = fingerprint(nodes)
        first.run(OWN_CERTIFICATE).check()
        # Without its key pveproxy does not take it.
        assert fingerprint(nodes) == stale
        first.run("cat /tmp/own.key >/etc/pve/local/pveproxy-ssl.key").check()
        unsure = nodes.call("pve1", "fingerprint")
        assert unsure.status == 1 and "systemctl restart pveproxy" in unsure.stderr and stale in unsure.stderr
        assert unsure.stdout == ""
        first.run("systemctl restart pveproxy").check()
        own = fingerprint(nodes)
        assert own != stale
        refused = join(nodes, "pve2", "--fingerprint", stale).expect(78)
        assert f"pve1 has a certificate with the fingerprint {own}, expected {stale}" in refused.failures[0]
        assert adds(nodes["pve2"]) == []
        join(nodes, "pve2", "--fingerprint", own).expect(0)
        nodes.agree()


def test_a_fingerprint_without_the_web_interface_is_that_of_the_file(still_a_pair: Nodes) -> None:
    known = fingerprint(still_a_pair)
    still_a_pair["pve1"].run("systemctl stop pveproxy").check()
    try:
        assert fingerprint(still_a_pair) == known
    finally:
        still_a_pair["pve1"].run("systemctl start pveproxy").check()


# Every reason not to join ---------------------------------------------------------------------------------------------


@pytest.mark.trap("B23")
def test_no_fingerprint_is_no_join(still_a_pair: Nodes) -> None:
    refused = still_a_pair.apply("pve2", "--password-fd", "0", stdin=f"{PASSWORD}\n").expect(78)
    assert "the fingerprint of pve1's certificate is not known" in refused.failures[0]
    assert "sh pve1.sh fingerprint" in refused.stdout
    waiting = still_a_pair.call("pve2", "check").expect(2)
    assert "pvecm add 10.0.0.251 --fingerprint FINGERPRINT --link0 10.0.0.252" in waiting.stdout
    assert adds(still_a_pair["pve2"]) == []


@pytest.mark.ci
@pytest.mark.trap("B23")
def test_another_certificate_is_refused_before_a_password_is_asked_for(still_a_pair: Nodes) -> None:
    refused = still_a_pair.apply("pve2", "--fingerprint", NOBODY.lower(), answers=ASKED)
    assert refused.status == 78
    assert NOBODY in refused.stdout and fingerprint(still_a_pair) in refused.stdout
    assert "Root's password" not in refused.stdout
    assert adds(still_a_pair["pve2"]) == []


def test_the_option_and_the_description_have_to_agree(still_a_pair: Nodes) -> None:
    text = still_a_pair.text
    still_a_pair.rebuild(description("alt-p11", [f'fingerprint = "{NOBODY}"', ""], cluster=BY_API))
    try:
        refused = join(still_a_pair, "pve2").expect(78)
        assert f"the description has the fingerprint {NOBODY} for pve1" in refused.failures[0]
    finally:
        still_a_pair.rebuild(text)
    assert adds(still_a_pair["pve2"]) == []


@pytest.mark.parametrize(
    ("option", "values"),
    [
        (
            "--fingerprint",
            [NOBODY[:-3], NOBODY.replace(":", ""), f"SHA256 Fingerprint={NOBODY}", f"{NOBODY}\n{NOBODY}"],
        ),
        ("--password-fd", ["2", "8", "secret"]),
    ],
)
def test_options_that_are_none(still_a_pair: Nodes, option: str, values: list[str]) -> None:
    for words in ([option], *([option, value] for value in values)):
        wrong = still_a_pair.apply("pve2", *words, tap=False)
        assert wrong.status == 64 and f"Unknown, repeated or invalid argument: {option}\n" in wrong.stderr, str(wrong)
        assert "secret" not in wrong.stderr.partition("\n")[0]


@pytest.mark.ci
@pytest.mark.trap("K4")
def test_a_wrong_password(still_a_pair: Nodes) -> None:
    before = support.picture(still_a_pair["pve2"], skip=[support.LOG])
    stopped = join(still_a_pair, "pve2", password="wrong")
    assert stopped.status == 1
    assert bail(stopped).endswith("pve1 rejected the root password")
    assert support.untouched(before, support.picture(still_a_pair["pve2"], skip=[support.LOG])) == []
    assert adds(still_a_pair["pve2"]) == []


def proxy_down(nodes: Nodes) -> Iterator[None]:
    nodes["pve1"].run("systemctl stop pveproxy").check()
    yield
    nodes["pve1"].run("systemctl start pveproxy").check()


def waits_for_a_ghost(nodes: Nodes) -> Iterator[None]:
    listed(nodes["pve1"], "ghost", "10.0.0.99")
    wait(nodes["pve1"], "grep -q '\"quorate\": 0' /etc/pve/.members")
    yield
    unlisted(nodes["pve1"], "ghost")


def setting(name: str, value: str) -> Condition:
    """A setting of the member's stand-ins is another one."""

    def condition(nodes: Nodes) -> Iterator[None]:
        before = nodes["pve1"].system.settings.get(name, "")
        nodes["pve1"].setting(name, value)
        yield
        nodes["pve1"].setting(name, before)

    return condition


def clock_off(nodes: Nodes) -> Iterator[None]:
    nodes["pve2"].put("/usr/sbin/date", "#!/bin/sh\nexec /usr/bin/date -d '-5 minutes' \"$@\"\n", 0o755)
    yield
    nodes["pve2"].remove("/usr/sbin/date")


def same_host_key(nodes: Nodes) -> Iterator[None]:
    path = f"{nodes['pve1'].system.settings['ssh-dir']}/ssh_host_ed25519_key.pub"
    own = nodes["pve2"].read(path)
    nodes["pve2"].put(path, nodes["pve1"].read(path))
    yield
    nodes["pve2"].put(path, own)


CONDITIONS: dict[str, tuple[Condition, int, str]] = {
    "proxy_down": (proxy_down, 78, "the web interface of member pve1 does not respond"),
    "without_quorum": (waits_for_a_ghost, 1, "pve1 has no quorum"),
    "second_factor": (setting("second-factor", "totp"), 1, "root on pve1 uses two-factor authentication"),
    "clock_off": (clock_off, 1, "the clock of this node differs by 300 s from that of pve1"),
    "same_host_key": (
        same_host_key,
        1,
        "the same machine ID or SSH host key as pve1",
    ),
}


@pytest.mark.parametrize("name", CONDITIONS)
def test_nothing_is_joined(still_a_pair: Nodes, name: str) -> None:
    nodes = still_a_pair
    condition, status, said = CONDITIONS[name]
    known = fingerprint(nodes)
    made = condition(nodes)
    next(made)
    try:
        refused = join(nodes, "pve2", "--fingerprint", known).expect(status)
        assert any(said in in_round_seconds(text) for text in refused.failures), str(refused)
        assert adds(nodes["pve2"]) == []
    finally:
        next(made, None)


def test_a_pve_cluster_before_the_api(still_a_pair: Nodes) -> None:
    box = still_a_pair["pve2"]
    box.run("cp /usr/bin/rpm /tmp/rpm").check()
    box.put(
        "/usr/sbin/rpm",
        '#!/bin/sh\ncase $* in *VERSION*pve-cluster) echo installed pve-cluster 5.0.20 ;; *) exec /usr/bin/rpm "$@" ;; esac\n',
        0o755,
    )
    try:
        refused = join(still_a_pair, "pve2").expect(78)
        assert any("joining through the API" in text and "5.0.20" in text for text in refused.failures), str(refused)
        assert 'join = "ssh"' in refused.stdout
    finally:
        box.remove("/usr/sbin/rpm")


def test_the_member_is_in_no_cluster_or_in_another() -> None:
    """A node alone has a web interface, too."""
    with Nodes(description("alt-p11", 2, cluster=BY_API)) as nodes:
        alone = nodes["pve1"]
        alone.run("systemctl start pve-cluster; echo 10.0.0.251 pve1.example.org pve1 >>/etc/hosts").check()
        alone.run("systemctl start pve-cluster; pvecm updatecerts; systemctl restart pveproxy").check()
        known = alone.run("openssl x509 -in /etc/pve/local/pve-ssl.pem -noout -fingerprint -sha256").stdout
        assert nodes.call("pve1", "fingerprint").status == 1
        words = ("--fingerprint", known.partition("=")[2].strip())
        for command in ("true", "pvecm create otherpve --link0 10.0.0.251"):
            alone.run(command).check()
            stopped = join(nodes, "pve2", *words)
            assert stopped.status == 1 and "pve1 is not in cluster mypve" in bail(stopped), str(stopped)
        assert adds(nodes["pve2"]) == []


# The password ---------------------------------------------------------------------------------------------------------

# Between the look at the certificate and the login the script is held up for as long as the test needs.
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
def test_a_machine_that_comes_in_between_gets_no_password() -> None:
    """Not even with a certificate that this system would trust."""
    with a_pair() as nodes:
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
        assert ended[0].status == 1 and "pve1 issued no authentication ticket" in bail(ended[0]), str(ended[0])
        assert "password" not in nodes["pve1"].read("/tmp/received")
        assert "POST" not in nodes["pve1"].read("/tmp/received")
        assert adds(nodes["pve2"]) == []
