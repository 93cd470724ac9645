"""The manual's recipes for LDAP and for a backup server, on real Proxmox VE. The backup server is a mock.

pytest tests/lab/access/test_server_recipes.py --renew     updates the output on the pages
"""

from __future__ import annotations

import json
import re
import sys
from contextlib import closing
from pathlib import Path

import pytest
from helpers.account_support import format_table
from helpers.manual import DOCS, read_section, replace_section
from pages.runner import PASSWORD, PageRunner, PageWorkstation, compare
from sandbox.holder import Holder

from lab import backup_server
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.ldap_server import BASE, USER_PASSWORD, LdapLab, change_directory, start_ldap_server

pytestmark = [pytest.mark.lab, pytest.mark.real, pytest.mark.target("pve-9")]

START = """\
format = 3
cluster = { name = "office", target = "pve-9", domain = "example.org" }
node = [{ name = "pve1", address = "10.0.0.251/24" }]
"""
RENEWING_COMMAND = "pytest tests/lab/access/test_server_recipes.py"


class Reader(PageWorkstation):
    """The workstation of someone who has set up the node, and now follows a recipe."""

    def __init__(self, nodes: Lab, folder: Path) -> None:
        super().__init__(folder)
        self.install_pvegen()
        self.put("cluster.toml", START.encode())
        self.nodes = nodes
        nodes.connect_workstation()
        self.connect()
        self.expect(0, "pvegen apply --yes --no-lint")

    def follow(self, page: str) -> str:
        return PageRunner(self, lambda _: self).page(page)

    def expect(self, status: int, command: str) -> str:
        found, output = self.run(command)
        print(f"$ {command}\n{output}")
        assert found == status
        return output

    def list_privileges(self, user: str) -> list[str]:
        """Logs in to the API as a user of the directory, and returns their privileges on /."""
        curl = "curl -fsSk --noproxy '*' https://10.0.0.251:8006/api2/json/access"
        login = json.loads(self.expect(0, f"{curl}/ticket -d username={user} -d password={USER_PASSWORD}"))["data"]
        permissions = json.loads(self.expect(0, f"{curl}/permissions?path=/ -b 'PVEAuthCookie={login['ticket']}'"))
        return list(permissions["data"].get("/", ()))


def test_the_ldap_recipe_leads_to_a_login_and_survives_deletions_by_a_sync(tmp_path: Path, renew: bool) -> None:
    with LdapLab(START) as nodes:
        node, heading = nodes["pve1"], "Log in with LDAP or Active Directory"
        start_ldap_server(node, PASSWORD)
        reader = Reader(nodes, tmp_path)
        shown = reader.follow(read_section("users", heading))
        compare(DOCS / "users.md", replace_section("users", heading, shown), renew, RENEWING_COMMAND)
        assert "Permissions.Modify" in reader.list_privileges("ivan@corp")
        assert reader.list_privileges("olga@corp") == []

        change_directory(node, *(f"dn: {name},{BASE}\nchangetype: delete" for name in ("cn=ops", "uid=olga")))
        node.run("pveum realm sync corp --scope both --remove-vanished 'acl;entry'").check()
        tables = [
            format_table("[[group]]", name="audit"),
            format_table("[[user]]", name="ivan@corp", groups=["audit", "dev-corp"]),
            format_table("[[acl]]", path="/", groups=["audit"], users=["olga@corp"], roles=["PVEAuditor"]),
        ]
        reader.put("cluster.toml", reader.get("cluster.toml") + "".join(tables).encode())
        output = reader.expect(4, "pvegen apply --yes --no-lint")
        assert set(re.findall(r"(\S+/\S+) does not exist", output)) == {
            "group/dev-corp",
            "group/ops-corp",
            "user/olga@corp",
        }
        privileges = reader.list_privileges("ivan@corp")
        assert "Sys.Audit" in privileges and "Permissions.Modify" not in privileges


def test_the_backup_server_recipe_creates_an_active_storage_and_its_job(
    lab: MakeLab, tmp_path: Path, renew: bool
) -> None:
    nodes, heading, certificate = lab(START), "Proxmox Backup Server", tmp_path / "server.pem"
    text, fingerprint = read_section("storage", heading), backup_server.create_certificate(certificate)
    [example] = re.findall(r'fingerprint = "(.*)"', text)
    reader = Reader(nodes, tmp_path)
    nodes["pve1"].put(backup_server.CLIENT_PATH, backup_server.CLIENT, 0o755)
    nodes.switch.ip("address add 10.0.0.8/24 dev sw0")
    server = [sys.executable, "-P", backup_server.__file__, "10.0.0.8", str(certificate)]
    with closing(Holder([*nodes.switch.enter(), *server, "office", "pve@pbs", PASSWORD])):
        shown = reader.follow(text.replace(example, fingerprint))
        assert " active " in nodes["pve1"].run("pvesm status --storage pbs").check().stdout
    assert "storage pbs" in nodes["pve1"].read("/etc/pve/jobs.cfg")
    now = replace_section("storage", heading, shown.replace(fingerprint, example))
    compare(DOCS / "storage.md", now, renew, RENEWING_COMMAND)
