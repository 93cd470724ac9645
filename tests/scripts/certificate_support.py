"""Certificates and keys that the tests generate with openssl, and the command that installs them on a node."""

from __future__ import annotations

import subprocess
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, NamedTuple

from . import support

CUSTOM = "custom_certificate = true\n"
PEM = "/etc/pve/local/pveproxy-ssl.pem"
KEY = "/etc/pve/local/pveproxy-ssl.key"
GIVEN_PEM, GIVEN_KEY = "/root/my chain.pem", "/root/given.key"
EC = ("-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256")
RSA = ("-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048")

# "openssl ca" is the only command of OpenSSL 3.0 that can issue a certificate for any period.
_CA_CONFIG = """
[ca]
default_ca = test
[test]
database = index
new_certs_dir = .
rand_serial = yes
unique_subject = no
policy = any
[any]
commonName = supplied
"""


def run_openssl(*words: str, text: str = "", folder: Path | None = None) -> str:
    return subprocess.run(
        ["openssl", *words], input=text, cwd=folder, capture_output=True, text=True, check=True
    ).stdout


class Pair(NamedTuple):
    """A certificate and its private key, as PEM text."""

    pem: str
    key: str

    @property
    def fingerprint(self) -> str:
        return run_openssl("x509", "-noout", "-fingerprint", "-sha256", text=self.pem).partition("=")[2].strip()

    @property
    def key_line(self) -> str:
        """A line of the key's PEM text that contains private bits, to search for leaks."""
        return self.key.splitlines()[1 if len(self.key) < 500 else -3]


class Authority:
    """A private root CA with one intermediate CA."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        (folder / "ca.conf").write_text(_CA_CONFIG)
        (folder / "index").touch()
        self.root = self._sign("root", None, "basicConstraints=CA:true", EC, (-400, 400))
        self.intermediate = self.issue_intermediate()

    def issue_intermediate(self, days: tuple[int, int] = (-400, 400)) -> Pair:
        return self._sign("intermediate", self.root, "basicConstraints=CA:true", EC, days)

    def issue(
        self,
        name: str = "pve1.example.org",
        days: tuple[int, int] = (-1, 90),
        kind: tuple[str, ...] = EC,
        digest: str = "sha256",
    ) -> Pair:
        """Returns a server certificate from the intermediate CA. DAYS is its validity, relative to now."""
        return self._sign(name, self.intermediate, f"subjectAltName=DNS:{name}", kind, days, digest)

    def add_chain(self, pair: Pair) -> Pair:
        return Pair(pair.pem + self.intermediate.pem, pair.key)

    def _sign(
        self,
        name: str,
        issuer: Pair | None,
        extension: str,
        kind: tuple[str, ...],
        days: tuple[int, int],
        digest: str = "sha256",
    ) -> Pair:
        key = run_openssl("genpkey", *kind)
        files = {"key": key, "extensions": extension, "issuer.key": issuer.key if issuer else key}
        for file, text in (files | {"issuer.pem": issuer.pem if issuer else ""}).items():
            (self._folder / file).write_text(text)
        run_openssl("req", "-new", "-key", "key", "-subj", f"/CN={name}", "-out", "request", folder=self._folder)
        start, end = (f"{datetime.now(UTC) + timedelta(days=count):%Y%m%d%H%M%S}Z" for count in days)
        pem = run_openssl(
            *("ca", "-batch", "-notext", "-config", "ca.conf", "-in", "request", "-extfile", "extensions"),
            *("-keyfile", "issuer.key", *(("-cert", "issuer.pem") if issuer else ("-selfsign",))),
            *("-md", digest, "-startdate", start, "-enddate", end),
            folder=self._folder,
        )
        return Pair(pem, key)


def install(node: Any, pem: str | bytes, key: str | bytes, path: str = support.PLACE, **more: Any) -> support.Run:
    """Puts the two files on a sandbox or lab node, and runs "secret certificate" with them."""
    node.put(GIVEN_PEM, pem)
    node.put(GIVEN_KEY, key)
    return support.run(
        node, "secret", "certificate", "--cert-file", GIVEN_PEM, "--key-file", GIVEN_KEY, path=path, **more
    )


def list_served_certificates(node: Any) -> str:
    """Returns the chain that the node's web interface presents, as PEM text."""
    command = "openssl s_client -showcerts -connect 127.0.0.1:8006 | sed -n '/^-----BEGIN/,/^-----END/p'"
    return str(node.run(command).stdout)


def find_leaks(node: Any, *pairs: Pair) -> list[str]:
    """Returns the files of pvegen, logs and temporary files on the node that contain one of these keys."""
    patterns = "".join(f"{pair.key_line}\n" for pair in pairs)
    folders = "/var/lib/pvegen /var/log /run/pvegen /tmp /var/tmp"
    return list(node.run(f"grep -r -s -l -D skip -F -f - {folders}", stdin=patterns).stdout.split())
