"""Importing a node that a script already manages: the new script undoes only what the import has warned of."""

from __future__ import annotations

import pytest
from helpers.account_support import declare_account, make_key
from sandbox import Sandbox

from pvegen.probe.description import ImportedDescription, format_description
from pvegen.probe.facts import parse_facts
from pvegen.probe.script import build_probe_script
from pvegen.targets import get_builtin_targets
from scripts import support

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

ANNA, BEN, OTHER = map(make_key, ("anna", "ben", "other"))
DESCRIPTION = f"""format = 3
[cluster]
name = "lab"
target = "pve-9"
domain = "example.org"
names = "dns"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
[ssh]
root_keys = ["{BEN}"]
disable_password_login = true
[[service]]
name = "ksmtuned"
state = "masked"
[[file]]
path = "/etc/motd"
content = "Managed"
{declare_account("anna", keys=[ANNA], sudo=True, groups=["adm"])}
"""


def import_node(box: Sandbox, *host_tables: str) -> ImportedDescription:
    facts = parse_facts(
        "pve1", box.run("sh -s", stdin=build_probe_script(host_tables), timeout=300).check().stdout.encode()
    )
    found = format_description([facts], get_builtin_targets(), with_network=False, exclusive=bool(host_tables))
    box.put(support.PLACE, support.build(found.text)["pve1"])
    return found


def test_an_import_keeps_the_logins_services_and_files() -> None:
    hosts = "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n"
    with Sandbox("pve-9", "pve1", files={"/etc/hosts": hosts}) as box:
        box.run("systemctl start pve-cluster pveproxy; pvecm updatecerts --force")
        box.run("echo 'sudo 1.9.16' >>/var/lib/standin/packages; useradd -m eve").check()
        box.put(support.PLACE, support.build(DESCRIPTION)["pve1"])
        support.run(box, "apply").expect(0)
        found = import_node(box)
        assert found.warnings == [] and '"file/etc/motd"' in found.text and '"eve"' not in found.text
        support.run(box, "check").expect(0)

        # These logins cannot be described, and a plan must not remove them.
        box.run(f"echo '{OTHER}' >/root/.ssh/authorized_keys2 && usermod -e 2001-01-01 -G sudo eve").check()
        import_node(box, "accounts", "root-keys")
        for step in ("accounts", "root-keys"):
            support.run(box, "check", "--only", step).expect(0)
