"""A real ACME server for a lab: Debian's pebble, with pebble-challtestsrv as its DNS server.

Both run in the network namespace of the lab's switch, at the gateway's address. Pebble validates every challenge.
"""

import json
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager

import pytest
from sandbox.waiting import wait_until

from .cluster import Lab
from .node import Node

ADDRESS = "10.0.0.1"
DIRECTORY = f"https://{ADDRESS}:14000/dir"
# The ToSURL of pebble's wfe/wfe.go.
TERMS = "data:text/plain,Do%20what%20thou%20wilt"
DNS_MANAGEMENT = f"http://{ADDRESS}:8055"

DNS_API = "myapi"
# A DNS API in the form of acme.sh, for pebble-challtestsrv. It works only if the plugin's data sets LAB_URL.
_DNS_API_SCRIPT = r"""
dns_myapi_add() { curl -f -s -S -d "{\"host\": \"$1.\", \"value\": \"$2\"}" "$LAB_URL/set-txt"; }
dns_myapi_rm() { curl -f -s -S -d "{\"host\": \"$1.\"}" "$LAB_URL/clear-txt"; }
"""

requires_pebble = pytest.mark.skipif(
    not (shutil.which("pebble") and shutil.which("pebble-challtestsrv") and shutil.which("curl")),
    reason="needs Debian's packages pebble and curl",
)

# An old PVE::ACME selects a padding that Crypt::OpenSSL::RSA 0.35 refuses to select, although it still signs with it.
_ADAPT_OLD_CLIENT = """
perl -MCrypt::OpenSSL::RSA -e 'Crypt::OpenSSL::RSA->generate_key(1024)->use_pkcs1_padding' 2>/dev/null ||
    sed -i /use_pkcs1_padding/d /usr/share/perl5/PVE/ACME.pm
"""


def prepare_node(node: Node) -> None:
    """Adds the DNS API for pebble-challtestsrv to a node, and adapts an ACME client that is older than its Debian."""
    node.run("mkdir -p /usr/share/proxmox-acme/dnsapi").check()
    node.put(f"/usr/share/proxmox-acme/dnsapi/dns_{DNS_API}.sh", _DNS_API_SCRIPT)
    node.run(_ADAPT_OLD_CLIENT).check()


class Pebble:
    """The ACME server and its DNS server. `ca` is the PEM certificate that a client of DIRECTORY must trust."""

    def __init__(self, lab: Lab) -> None:
        self._enter = lab.switch.enter()
        self._folder = lab.folder / "pebble"
        self._folder.mkdir()
        self._log = self._folder / "log"
        self._make_certificates()
        self.ca = (self._folder / "ca.pem").read_text()

    def _make_certificates(self) -> None:
        """Creates a CA, and the certificate of the server's HTTPS port."""
        request = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        for name, options in {
            "ca": ["-subj", "/CN=Lab CA"],
            "server": [
                "-subj",
                "/CN=pebble",
                "-CA",
                "ca.pem",
                "-CAkey",
                "ca.key",
                "-addext",
                f"subjectAltName=IP:{ADDRESS}",
            ],
        }.items():
            words = [*request, "-keyout", f"{name}.key", "-out", f"{name}.pem", *options]
            subprocess.run(words, cwd=self._folder, capture_output=True, check=True)

    @contextmanager
    def _run(self, words: Sequence[str], url: str) -> Iterator[None]:
        """Runs a server until the context ends, and waits until it responds at the URL."""
        tied = ["setpriv", "--pdeathsig", "KILL", "env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0"]
        with self._log.open("a") as log:
            server = subprocess.Popen([*self._enter, *tied, *words], cwd=self._folder, stdout=log, stderr=log)
        try:
            wait_until(lambda: self._request(url).returncode == 0, f"{words[0]} responds")
            yield
        finally:
            server.kill()
            server.wait()

    def _request(self, url: str, *options: str) -> subprocess.CompletedProcess[bytes]:
        curl = ["curl", "-s", "--noproxy", "*", "--cacert", "ca.pem", *options, url]
        return subprocess.run([*self._enter, *curl], cwd=self._folder, capture_output=True, check=False)

    @contextmanager
    def serve(self) -> Iterator[None]:
        """Runs both servers. They start without accounts and DNS records."""
        config = {"listenAddress": f"{ADDRESS}:14000", "certificate": "server.pem", "privateKey": "server.key"}
        (self._folder / "config.json").write_text(json.dumps({"pebble": config | {"httpPort": 80, "tlsPort": 443}}))
        unused = [f"-{option}=" for option in ("http01", "https01", "tlsalpn01", "defaultIPv4", "defaultIPv6")]
        dns = ["pebble-challtestsrv", f"-dns01={ADDRESS}:8053", f"-management={ADDRESS}:8055", *unused]
        with ExitStack() as stack:
            stack.enter_context(self._run(dns, DNS_MANAGEMENT))
            stack.enter_context(self._run(["pebble", "-config=config.json", f"-dnsserver={ADDRESS}:8053"], DIRECTORY))
            yield

    def add_address(self, name: str, address: str) -> None:
        """Adds an A record."""
        record = json.dumps({"host": name, "addresses": [address]})
        self._request(f"{DNS_MANAGEMENT}/add-a", "-f", "-d", record).check_returncode()

    def add_alias(self, name: str, target: str) -> None:
        """Adds a CNAME record."""
        record = json.dumps({"host": name, "target": target})
        self._request(f"{DNS_MANAGEMENT}/set-cname", "-f", "-d", record).check_returncode()

    def count_requests(self, path: str = "/") -> int:
        """Returns how many requests to this path, or below it, the ACME server has logged."""
        return sum(f" {path}" in line and "-> calling handler" in line for line in self._log.read_text().splitlines())
