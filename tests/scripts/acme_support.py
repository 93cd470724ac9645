"""Description tables and certificates for the ACME tests."""

from __future__ import annotations

import subprocess
from pathlib import Path

DIRECTORY = "https://ca.example.org:8443/directory"
ACCOUNT = f'[[acme.account]]\nname = "default"\ndirectory = "{DIRECTORY}"\ncontact = ["ops@example.org"]\n'
PLUGIN = '[[acme.plugin]]\nid = "zone"\napi = "cf"\n'
# It passes the check at build time, but OpenSSL cannot read it.
EXAMPLE_CA = 'ca = "-----BEGIN CERTIFICATE-----MAcwADAAAwEA-----END CERTIFICATE-----"\n'
BY_HTTP = 'acme.domains = ["pve1.example.org"]\n'
BY_DNS = '[[node.acmedomain]]\ndomain = "web.example.org"\nplugin = "zone"\n'


def format_ca(pem: str) -> str:
    """Returns the key `ca` with this certificate."""
    return f'ca = """\n{pem}"""\n'


def make_certificate(folder: Path, name: str = "ca.example.org", days: int = 90) -> tuple[str, str]:
    """Returns a new self-signed certificate and its key. With -1 days it has expired."""
    (folder / "extensions").write_text(f"subjectAltName = DNS:{name}\n")
    for command in (
        f"req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name} -keyout key -out request",
        f"x509 -req -in request -key key -days {days} -extfile extensions -out pem",
    ):
        subprocess.run(["openssl", *command.split()], cwd=folder, capture_output=True, check=True)
    return (folder / "pem").read_text(), (folder / "key").read_text()
