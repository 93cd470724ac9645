"""Sealed secrets reach the nodes through the launcher, and appear nowhere but in their own places."""

from __future__ import annotations

import base64
import os
import re
import sys
from pathlib import Path

import pytest
from helpers.account_support import declare_account, format_table
from helpers.library_support import write_files
from helpers.terminal import Terminal

from scripts.medium import ALL_NODES, MOUNT, Medium
from scripts.nodes import Nodes, describe_plain_nodes
from scripts.support import ROOT

pytestmark = pytest.mark.sandbox

SECRETS = {
    "user/eve@pve": "Eve's pa$$word\n",
    "account/bob": "bob-password\n",
    "file/etc/site-secret": "s3cr3t-token\n\n",
}
TABLES = (
    format_table("[[user]]", name="eve@pve")
    + format_table("[[file]]", path="/etc/site-secret", secret=True)
    + declare_account("bob", needs_password=True)
)
KEY_PROMPT = "each secret instead"


def test_one_key_sets_all_secrets_and_none_is_replaced(tmp_path: Path) -> None:
    text = describe_plain_nodes("pve-9", 1, tables=TABLES)
    with Nodes(text) as nodes:
        node = nodes["pve1"]
        medium = Medium(node, tmp_path)
        medium.carry(text + format_table("[bundle]", signers=[medium.signer]))
        write_files(tmp_path / "secrets", SECRETS)
        command = [sys.executable, "-m", "pvegen", "bundle", "--seal-from", "secrets"]
        with Terminal(command, tmp_path, {**os.environ, "PYTHONPATH": str(ROOT)}) as terminal:
            assert terminal.finish() == 0
        key = terminal.lines[-1].removeprefix("  mypve: ")
        node.put(f"{MOUNT}/mypve.sealed", (tmp_path / "mypve.sealed").read_bytes())

        output = medium.run(0, f"{ALL_NODES} apply --yes", {KEY_PROMPT: key.lower()})
        assert output.count(KEY_PROMPT) == 1 and "Password or key" not in output
        assert sorted(re.findall(r"(\S+): set from the sealed file", output)) == sorted(SECRETS)
        assert node.read("/etc/site-secret") == SECRETS["file/etc/site-secret"]
        assert "\nbob:$" in node.read("/etc/shadow") and node.read("/etc/pve/priv/shadow.cfg").startswith("eve:")

        markers = [key, key.lower(), key.replace("-", "")]
        for value in SECRETS.values():
            markers += [value.strip(), base64.b64encode(value.encode()).decode()]
        assert [marker for marker in markers if marker in output] == []
        search = f"grep -r -l -D skip -F -f - /etc /root /run /tmp /var {MOUNT}"
        assert node.run(search, stdin="\n".join(markers).encode()).stdout == "/etc/site-secret\n"

        node.remove("/etc/site-secret")
        node.run("sed -i 's/^bob:/bob:!/' /etc/shadow").check()
        shadow = node.read("/etc/shadow")
        answers: dict[str, str | None] = {KEY_PROMPT: key, "Password or key": ""}
        output = medium.run(4, f"pvegen-bundle {MOUNT}/mypve.tar apply --yes", answers)
        assert re.findall(r"(\S+): set from the sealed file", output) == ["file/etc/site-secret"]
        assert "Password or key of account/bob" in output and node.read("/etc/shadow") == shadow
