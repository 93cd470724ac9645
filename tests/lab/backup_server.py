"""A mock Proxmox Backup Server and client: enough for the real PVE::Storage::PBSPlugin to activate a storage.

Run as a program, it is the server. It checks the login and lists one datastore (scan_datastores), and stores no backup.
"""

from __future__ import annotations

import hashlib
import json
import ssl
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs

PORT = 8007
TICKET = "mock-ticket"
CLIENT_PATH = "/usr/bin/proxmox-backup-client"
CLIENT = """#!/bin/sh
[ "$1" = status ] || exit 1
echo '{"total": 1073741824, "used": 0, "avail": 1073741824}'
"""
"""Answers the one call of PBSPlugin's `status`."""


def create_certificate(file: Path) -> str:
    """Writes a key and its self-signed certificate to FILE, and returns the fingerprint."""
    words = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=pbs", "-keyout", "-"]
    pem = subprocess.run(words, capture_output=True, text=True, check=True).stdout
    file.write_text(pem)
    return hashlib.sha256(ssl.PEM_cert_to_DER_cert(pem[pem.index(ssl.PEM_HEADER) :])).digest().hex(":").upper()


def serve(address: str, certificate: str, datastore: str, user: str, password: str) -> None:
    """Serves until standard input is closed, as a Holder requires."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            form = parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode())
            is_valid = (form.get("username"), form.get("password")) == ([user], [password])
            self.send_data({"ticket": TICKET, "CSRFPreventionToken": TICKET} if is_valid else None)

        def do_GET(self) -> None:
            self.send_data([{"store": datastore}] if TICKET in self.headers.get("Cookie", "") else None)

        def send_data(self, data: object) -> None:
            body = json.dumps({"data": data}).encode()
            self.send_response_only(200 if data else 401)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    server = ThreadingHTTPServer((address, PORT), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print("ready", flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    serve(*sys.argv[1:])
