"""Joining through a member whose web interface has an unusual certificate or responds unusually."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from scripts.join_api_parallel_support import start_background_join
from scripts.join_api_support import TRUST, UNKNOWN_FINGERPRINT, join, list_join_calls, read_fingerprint, start_pair
from scripts.join_support import wait
from scripts.nodes import PASSWORD, Nodes, read_members

pytestmark = pytest.mark.sandbox

SIGNED = """
cd /etc/pve/local
openssl req -batch -new -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj '/CN=An authority' -days 9 \\
    -keyout /tmp/ca.key -out /tmp/ca.pem 2>/dev/null
openssl req -batch -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=pve1.example.org \\
    -keyout /tmp/own.key -out /tmp/own.csr 2>/dev/null
printf 'subjectAltName=DNS:pve1.example.org,IP:10.0.0.251\\n' >/tmp/extensions
openssl x509 -req -days 9 -in /tmp/own.csr -CA /tmp/ca.pem -CAkey /tmp/ca.key -CAcreateserial -extfile /tmp/extensions \\
    -out /tmp/own.pem 2>/dev/null
cat /tmp/own.key >pveproxy-ssl.key
cat /tmp/own.pem /tmp/ca.pem >pveproxy-ssl.pem
systemctl restart pveproxy
"""


@pytest.fixture(scope="module")
def pair() -> Iterator[Nodes]:
    """Yields a member and a node that no test joins to it."""
    with start_pair() as nodes:
        yield nodes


@pytest.fixture
def unjoined_pair(pair: Nodes) -> Iterator[Nodes]:
    pair["pve2"].forget_calls()
    yield pair
    assert list_join_calls(pair["pve2"]) == []
    assert read_members(pair["pve1"]) == {"pve1": True}


@pytest.mark.weekly
@pytest.mark.trap("B23")
def test_a_certificate_from_a_trusted_ca_still_requires_its_fingerprint() -> None:
    """A trusted signature does not prove that the certificate belongs to the member."""
    with start_pair() as nodes:
        nodes["pve1"].run(SIGNED).check()
        nodes["pve2"].run(TRUST, stdin=nodes["pve1"].read("/tmp/ca.pem")).check()
        opened = "openssl s_client -connect 10.0.0.251:8006 -verify_ip 10.0.0.251 -verify_return_error </dev/null"
        nodes["pve2"].run(opened).check()
        blind = nodes.apply("pve2", "--password-fd", "0", stdin=f"{PASSWORD}\n").expect(78)
        assert "the fingerprint of pve1's certificate is not known" in blind.failures[0]
        other = join(nodes, "pve2", "--fingerprint", UNKNOWN_FINGERPRINT).expect(78)
        assert "pve1 has a certificate with the fingerprint" in other.failures[0]
        assert list_join_calls(nodes["pve2"]) == []
        join(nodes, "pve2").expect(0)
        # pvecm gets the fingerprint too, so it does not prompt.
        assert list_join_calls(nodes["pve2"])[0][3:5] == ["--fingerprint", read_fingerprint(nodes)]
        nodes.agree()


SILENT = """
systemctl stop pveproxy
setsid python3 -c '
import socket
with socket.create_server(("", 8006)) as server:
    held = []
    while True:
        held.append(server.accept())
' >/dev/null 2>&1 &
echo $! >/tmp/silent.pid
until ss -H -l -t -n | grep -q :8006; do sleep 0.05; done
"""


@pytest.mark.weekly
def test_an_open_but_silent_port_is_reported_as_not_responding(unjoined_pair: Nodes) -> None:
    known = read_fingerprint(unjoined_pair)
    unjoined_pair["pve1"].run(SILENT).check()
    try:
        refused = join(unjoined_pair, "pve2", "--fingerprint", known).expect(78)
        assert refused.failures == ["join: the web interface of member pve1 does not respond"]
    finally:
        ended = 'read -r pid </tmp/silent.pid; kill "$pid"; while [ -d "/proc/$pid" ]; do sleep 0.05; done'
        unjoined_pair["pve1"].run(f"{ended}; systemctl start pveproxy").check()


RENEW = """#!/bin/sh
if [ "$1" = add ]; then
    touch /tmp/asked
    until [ -e /tmp/renewed ]; do sleep 0.05; done
fi
exec /usr/bin/pvecm "$@"
"""


@pytest.mark.trap("B23")
@pytest.mark.weekly
def test_a_certificate_renewed_just_before_pvecm_stops_the_join_cleanly() -> None:
    """pvecm rejects the fingerprint, changes nothing and exits with 0. The node joins with the new fingerprint."""
    with start_pair() as nodes:
        known = read_fingerprint(nodes)
        renew = "pvecm updatecerts --force && systemctl restart pveproxy"
        nodes["pve2"].put("/usr/sbin/pvecm", RENEW, 0o755)
        thread, ended = start_background_join(nodes, "pve2", known)
        wait(nodes["pve2"], "[ -e /tmp/asked ]", 60)
        nodes["pve1"].run(renew).check()
        assert read_fingerprint(nodes) != known
        nodes["pve2"].put("/tmp/renewed", "")
        thread.join()
        assert ended[0].status == 1, str(ended[0])
        assert read_members(nodes["pve1"]) == {"pve1": True}
        assert not nodes["pve2"].exists("/etc/pve/corosync.conf")
        join(nodes, "pve2").expect(0)
        nodes.agree()


@pytest.mark.weekly
def test_proxy_environment_variables_are_ignored(unjoined_pair: Nodes) -> None:
    """The members are on the local network, and a proxy would receive the request in the member's place."""
    names = ("https_proxy", "HTTPS_PROXY", "all_proxy", "PERL_LWP_ENV_PROXY")
    seen = f"printenv {' '.join(names)} >/tmp/proxy"
    unjoined_pair["pve2"].put("/usr/sbin/perl", f'#!/bin/sh\n{seen}\nexec /usr/bin/perl "$@"\n', 0o755)
    try:
        stopped = join(unjoined_pair, "pve2", password="wrong", env=dict.fromkeys(names, "http://10.0.0.99:3128"))
    finally:
        unjoined_pair["pve2"].remove("/usr/sbin/perl")
    assert "rejected the root password" in stopped.failures[0], str(stopped)
    assert unjoined_pair["pve2"].read("/tmp/proxy") == ""
