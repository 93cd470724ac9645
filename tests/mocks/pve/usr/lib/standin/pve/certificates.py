"""The directories, keys and certificates that `pvecm updatecerts` creates in /etc/pve.

The real pvecm backdates certificates by one day with `faketime yesterday`, and does not start without faketime. The
mock does not check whether the sandbox has faketime.
"""

import fcntl
import os
import subprocess
import sys
from pathlib import Path

from . import scale
from .settings import nodename, replace

PVE = Path("/etc/pve")
SERIAL = PVE / "priv/pve-root-ca.srl"
SCRATCH = "/run/standin"
"""The real program keeps its keys in /etc/pve. Tests would report the mock's copies in /tmp as a leak."""


def _openssl(*words: str, stdin: str = "") -> str:
    """Shows the program's messages only if it fails (run_silent_cmd in PVE::Cluster::Setup)."""
    done = subprocess.run(["openssl", *words], input=stdin, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.stderr.write(done.stderr)
    done.check_returncode()
    return done.stdout


def _write_if_missing(path: Path, text: str) -> None:
    if not path.exists():
        replace(path, text)


def _generate_key(kind: tuple[str, str] = scale.CERTIFICATE_KEY) -> str:
    algorithm, option = kind
    return _openssl("genpkey", "-algorithm", algorithm, "-pkeyopt", option)


def _create_ca() -> None:
    key = PVE / "priv/pve-root-ca.key"
    if key.exists() and (PVE / "pve-root-ca.pem").exists():
        return
    import tempfile  # like uuid, slow to import and rarely needed
    from uuid import uuid4

    text = _generate_key(scale.AUTHORITY_KEY)
    # PVE/Cluster/Setup.pm: gen_pveca_cert
    subject = f"/CN=Proxmox Virtual Environment/OU={uuid4()}/O=PVE Cluster Manager CA"
    with tempfile.NamedTemporaryFile("w", dir=SCRATCH) as file:
        file.write(text)
        file.flush()
        certificate = _openssl("req", "-batch", "-new", "-x509", "-days", "3650", "-key", file.name, "-subj", subject)
    _write_if_missing(key, text)
    _write_if_missing(PVE / "pve-root-ca.pem", certificate)


def _create_node_certificate(*, force: bool) -> None:
    folder = PVE / "nodes" / nodename()
    if (folder / "pve-ssl.pem").exists() and not force:
        return
    import tempfile  # slow to import and rarely needed

    text = _generate_key()
    with tempfile.TemporaryDirectory(dir=SCRATCH) as scratch:
        for name, content in (
            ("key", text),
            ("ca.key", (PVE / "priv/pve-root-ca.key").read_text()),
            ("ca.pem", (PVE / "pve-root-ca.pem").read_text()),
            ("extensions", f"subjectAltName=DNS:{nodename()},DNS:localhost,IP:127.0.0.1\n"),
        ):
            Path(scratch, name).write_text(content)
        subject = f"/OU=PVE Cluster Node/O=Proxmox Virtual Environment/CN={nodename()}"
        request = _openssl("req", "-batch", "-new", "-key", f"{scratch}/key", "-subj", subject)
        # The serial number increases by one with each certificate (gen_pve_ssl_cert).
        serial = int(SERIAL.read_text(), 16) + 1 if SERIAL.exists() else 1
        words = ["x509", "-req", "-days", "730", "-CA", f"{scratch}/ca.pem", "-CAkey", f"{scratch}/ca.key"]
        words += ["-set_serial", str(serial), "-extfile", f"{scratch}/extensions"]
        certificate = _openssl(*words, stdin=request)
        replace(SERIAL, f"{serial:016X}\n")
    for path, content in ((folder / "pve-ssl.key", text), (folder / "pve-ssl.pem", certificate)):
        replace(path, content)


def update(*, force: bool = False) -> None:
    """Creates the missing files in /etc/pve. With force, it also renews this node's certificate.

    Calls are serialized. Two concurrent calls could otherwise leave the key of one CA and the certificate of
    another.
    """
    with open("/run/standin/certificates", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        _update(force=force)


def _update(*, force: bool) -> None:
    own = PVE / "nodes" / nodename()
    for folder in (PVE / "priv", PVE / "nodes", own, own / "priv", own / "qemu-server", own / "lxc", own / "openvz"):
        if not folder.is_dir():
            folder.mkdir()
    _create_ca()
    for private, public in (("priv/authkey.key", "authkey.pub"),):
        if not (PVE / private).exists():
            text = _generate_key()
            _write_if_missing(PVE / private, text)
            _write_if_missing(PVE / public, _openssl("pkey", "-pubout", stdin=text))
    if not (PVE / "pve-www.key").exists():
        _write_if_missing(PVE / "pve-www.key", _generate_key())
    _create_node_certificate(force=force)


def fingerprint(certificate: str) -> str:
    """Returns the SHA-256 fingerprint of a PEM certificate, as 32 hexadecimal pairs joined by ':'."""
    shown = _openssl("x509", "-noout", "-fingerprint", "-sha256", stdin=certificate)
    return shown.partition("=")[2].strip()


def copy_proxy_certificate() -> None:
    """Copies the key and certificate to files that only pveproxy (root here) can read. A custom certificate wins."""
    import shutil  # slow to import and rarely needed

    Path("/run/standin/pveproxy").mkdir(parents=True, exist_ok=True)
    folder = PVE / "nodes" / nodename()
    kind = "pveproxy-ssl" if (folder / "pveproxy-ssl.pem").exists() else "pve-ssl"
    for ending in ("key", "pem"):
        shutil.copyfile(folder / f"{kind}.{ending}", f"/run/standin/pveproxy/pve-ssl.{ending}")
        os.chmod(f"/run/standin/pveproxy/pve-ssl.{ending}", 0o600)
