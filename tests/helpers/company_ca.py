"""A company's own CA, and the certificate of its mirror."""

from __future__ import annotations

import subprocess
import tempfile
from functools import cache
from pathlib import Path
from typing import NamedTuple

_NEW = ("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "30")


class Certificates(NamedTuple):
    """PEM texts. `server` includes its private key."""

    authority: str
    server: str


@cache
def get_certificates(address: str) -> Certificates:
    """Returns a new CA, and its certificate for this IP address."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        _create_certificate(folder, "-subj", "/CN=Company", "-keyout", "ca.key", "-out", "ca.crt")
        issuer = ("-CA", "ca.crt", "-CAkey", "ca.key")
        extensions = ("-addext", f"subjectAltName=IP:{address}", "-addext", "basicConstraints=CA:FALSE")
        server = _create_certificate(folder, "-subj", "/CN=Mirror", "-keyout", "-", *issuer, *extensions)
        return Certificates((folder / "ca.crt").read_text(), server)


def _create_certificate(folder: Path, *options: str) -> str:
    return subprocess.run(["openssl", *_NEW, *options], cwd=folder, capture_output=True, text=True, check=True).stdout
