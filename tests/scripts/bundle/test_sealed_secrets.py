"""Sealed secrets reach the nodes through the launcher, and appear nowhere but in their own places."""

from __future__ import annotations

import base64
import re
from pathlib import Path

import pytest
from helpers.account_support import declare_account, format_table
from helpers.library_support import write_files

from scripts.medium import ALL_NODES, MOUNT, Medium
from scripts.nodes import Nodes, describe_plain_nodes

pytestmark = pytest.mark.sandbox

SECRETS = {
    "user/eve@pve": "Eve's pa$$word\n",
    "account/bob": "bob-password\n",
    "realm/sso": "key-of-the-client\n",
    "status.cfg/influx": "token-for-influx\n",
    "file/etc/site-secret": "s3cr3t-token\n\n",
}
TABLES = (
    format_table("[[user]]", name="eve@pve")
    + format_table("[[file]]", path="/etc/site-secret", secret=True)
    + declare_account("bob", needs_password=True)
    + format_table("[[realm]]", name="sso", type="openid", issuer_url="https://sso.example.org", client_id="pve")
    + format_table(
        "[[metrics.server]]",
        id="influx",
        type="influxdb",
        server="10.0.0.5",
        port=8086,
        influxdbproto="http",
        disable=True,
    )
)
KEY_PROMPT = "each secret instead"


def seal_folder(medium: Medium, secrets: dict[str, str]) -> str:
    """Puts a sealed file with these secrets on the stick, and returns its key."""
    write_files(medium.folder / "secrets", secrets)
    with medium.open_terminal("bundle", "--seal-from", "secrets") as terminal:
        assert terminal.finish() == 0
    medium.console.put(f"{MOUNT}/mypve.sealed", (medium.folder / "mypve.sealed").read_bytes())
    return terminal.lines[-1].removeprefix("  mypve: ")


def test_one_key_sets_all_secrets_and_only_a_higher_version_replaces_one(tmp_path: Path) -> None:
    text = describe_plain_nodes("pve-9", 1, tables=TABLES)
    with Nodes(text) as nodes:
        node = nodes["pve1"]
        medium = Medium(node, tmp_path)
        text += format_table("[bundle]", signers=[medium.signer])
        medium.carry(text)
        key = seal_folder(medium, SECRETS)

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
        places = node.run(search, stdin="\n".join(markers).encode()).stdout.split()
        assert sorted(places) == [
            "/etc/pve/domains.cfg", "/etc/pve/priv/metricserver/influx.pw", "/etc/site-secret",
            "/var/lib/pve-cluster/config.db",
        ]  # fmt: skip

        node.remove("/etc/site-secret")
        node.run("sed -i 's/^bob:/bob:!/' /etc/shadow").check()
        shadow = node.read("/etc/shadow")
        answers: dict[str, str | None] = {KEY_PROMPT: key, "Password or key": ""}
        output = medium.run(4, f"pvegen-bundle {MOUNT}/mypve.tar apply --yes", answers)
        assert re.findall(r"(\S+): set from the sealed file", output) == ["file/etc/site-secret"]
        assert "Password or key of account/bob" in output and node.read("/etc/shadow") == shadow

        # The folder has three new values, and the description raises the versions of two.
        medium.carry(text + '[secret_versions]\n"file/etc/site-secret" = 2\n"realm/sso" = 2\n')
        passwords = node.read("/etc/pve/priv/shadow.cfg")
        node.run("sed -i 's/^bob:!/bob:/' /etc/shadow").check()
        key = seal_folder(medium, {"file/etc/site-secret": "new\n", "realm/sso": "new-key\n", "user/eve@pve": "x" * 8})
        launch = f"pvegen-bundle {MOUNT}/mypve.tar apply --yes"
        output = medium.run(0, launch, {KEY_PROMPT: key})
        assert sorted(re.findall(r"(\S+): set from the sealed file", output)) == ["file/etc/site-secret", "realm/sso"]
        assert node.read("/etc/site-secret") == "new\n" and "new-key" in node.read("/etc/pve/domains.cfg")
        assert "user/eve@pve" in output and node.read("/etc/pve/priv/shadow.cfg") == passwords
        assert "sealed" not in medium.run(0, launch)
