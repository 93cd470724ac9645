"""Tests `pvegen run secret` with a real sshd and real scripts, for the secrets that tests/lab does not cover."""

from __future__ import annotations

import hashlib
import json
from pathlib import Path

import pytest

from pvegen.node_output.receipts.parser import load_receipt
from scripts.nodes import Nodes, describe_nodes
from scripts.workstation import SSHWorkstation

pytestmark = [pytest.mark.sandbox, pytest.mark.weekly]

TABLES = """
[[account]]
name = "anna"
needs_password = true

[[file]]
path = "/etc/site.key"
secret = true

[[storage]]
id = "pbs"
type = "pbs"
server = "10.0.0.8"
datastore = "main"
username = "pve@pbs"
encrypt = true
"""
KEY = json.dumps({"kdf": None, "data": "S0VZMQ==", "fingerprint": ":".join(["ab"] * 32)})
BINARY = bytes(range(256)) + b"\r\n\n"


def test_a_file_an_account_password_and_an_encryption_key_are_set(tmp_path: Path) -> None:
    with Nodes(describe_nodes("pve-9", 1, tables=TABLES), key=False) as nodes:
        workstation, box = SSHWorkstation(nodes, tmp_path), nodes["pve1"]
        box.put("/usr/bin/proxmox-backup-client", "#!/bin/sh\n", 0o755)
        assert workstation.pvegen("run", "apply").returncode == 4
        (tmp_path / "site.key").write_bytes(BINARY)
        inputs = {"account/anna": "Sekret12\n", "file/etc/site.key": "", "storage-key/pbs": KEY}
        missing = workstation.pvegen("run", "secret").stderr.splitlines()[1:]
        assert [line.split()[-1] for line in missing] == [*inputs, "storage/pbs"]
        assert load_receipt(tmp_path / "receipts/mypve/pve1.receipt").missing_secrets == [*inputs, "storage/pbs"]
        for name, given in inputs.items():
            done = workstation.pvegen("run", "secret", name, *([] if given else ["--file", "site.key"]), given=given)
            assert done.returncode == 0, done.stderr
        assert box.run("sha256sum </etc/site.key").stdout.split()[0] == hashlib.sha256(BINARY).hexdigest()
        assert json.loads(box.read("/etc/pve/priv/storage/pbs.enc.pending")) == json.loads(KEY)
        assert box.run("grep '^anna:[$]' /etc/shadow").status == 0
