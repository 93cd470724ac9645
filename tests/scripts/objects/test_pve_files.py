"""Tests that /etc/pve content from the web interface, earlier versions or manual edits is not lost or changed."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.probe.script import build_probe_script
from pvegen.targets import get_builtin_targets
from scripts import support
from scripts.applied_nodes import make_applied_node
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox
PROBE = build_probe_script()


def import_description(box: Sandbox) -> str:
    done = box.run(PROBE).check()
    return commented_toml.dump_commented_toml(
        *import_cluster([parse_facts("pve1", done.stdout.encode())], get_builtin_targets())
    )


def install_script(box: Sandbox, text: str) -> None:
    box.put("/root/pve1.sh", support.build(text)["pve1"], 0o755)
    box.forget_calls()


ONE = support.ONE.format(target="pve-9")


def check_imported_description(box: Sandbox, step: str) -> support.Run:
    install_script(box, import_description(box))
    return support.run(box, "check", "--only", step)


def test_an_acl_entry_whose_role_cannot_be_described_is_kept(make: Make) -> None:
    box = make_applied_node(make, ONE)
    box.put(
        "/etc/pve/user.cfg",
        "user:root@pam:1:0::::::\nuser:anna@pam:1:0::::::\n\n\n\nrole:TerraformProv:VM.Allocate,VM.Audit,VM.Monitor:\n\n"
        "acl:0:/:anna@pam:TerraformProv:\nacl:1:/:anna@pam:PVEAuditor:\n",
    )
    assert "acldel" not in check_imported_description(box, "access").stdout


def test_root_exists_without_user_cfg_and_may_be_disabled_manually(make: Make) -> None:
    box = make_applied_node(make, ONE)
    box.run("rm -f /etc/pve/user.cfg").check()
    root = '[[user]]\nname = "root@pam"\n'
    install_script(box, f"{ONE}{root}enable = true\n")
    assert support.run(box, "check", "--only", "access").expect(0).changes == 0
    install_script(box, f'{ONE}{root}email = "ops@example.org"\n')
    support.apply(box, "--only", "access").expect(0)
    assert "user:root@pam:1:0:::ops@example.org:" in box.read("/etc/pve/user.cfg")

    box.run("pveum usermod root@pam --enable 0 --expire 2000000000").check()
    support.run(box, "verify", "--only", "access").expect(0)
    assert check_imported_description(box, "access").expect(0).changes == 0


def test_an_imported_realm_in_the_pve_6_and_7_format_needs_no_change(make: Make) -> None:
    box = make_applied_node(make, ONE)
    box.put("/etc/pve/domains.cfg", "ad: corp\n\tdomain corp.example.org\n\tserver1 10.0.0.5\n\tsecure 1\n\n")
    assert check_imported_description(box, "access").expect(0).changes == 0


def test_an_imported_metric_server_without_a_name_needs_no_change(make: Make) -> None:
    box = make_applied_node(make, ONE)
    box.put(
        "/etc/pve/status.cfg",
        "influxdb: inf\n\tserver 127.0.0.1\n\tport 8086\n\ngraphite:\n\tserver 127.0.0.2\n\tport 2003\n\n",
    )
    assert check_imported_description(box, "metrics").expect(0).changes == 0


def test_a_trailing_slash_in_a_storage_path_is_not_a_difference(make: Make) -> None:
    box = make_applied_node(make, ONE)
    box.put(
        "/etc/pve/storage.cfg",
        "dir: local\n\tpath /var/lib/vz\n\tcontent iso\n\ndir: backup\n\tpath /mnt/backup/\n\tcontent backup\n\n",
    )
    install_script(box, ONE + '[[storage]]\nid = "backup"\ntype = "dir"\npath = "/mnt/backup"\n')
    assert support.check(box).expect(0).changes == 0


def test_existing_firewall_aliases_and_group_rules_are_not_added_again(make: Make) -> None:
    box = make_applied_node(make, ONE)
    box.put(
        "/etc/pve/firewall/cluster.fw",
        "[OPTIONS]\n\nenable: 1\n\n[ALIASES]\n\noffice 10.0.5.7/24\n\n[IPSET management]\n\n10.0.0.251\ndc/office\n\n"
        "[RULES]\n\nGROUP pvegen-allow -i vmbr0\n\n[group pvegen-allow]\n\nIN ACCEPT -p tcp -dport 9100\n\n",
    )
    install_script(box, ONE + '[firewall]\nmanagement = ["10.0.5.0/24"]\nallow = ["9100/tcp"]\n')
    assert support.run(box, "check", "--only", "firewall").expect(0).changes == 0


HEAD = "# Automatically generated file - do not edit\n\n"
NIGHTLY = "0 21 * * *           root vzdump --quiet 1 --mode snapshot --all 1 --compress lzo --storage local\n"


def test_manually_written_vzdump_cron_lines_are_numbered_and_compared_correctly(make: Make) -> None:
    box = make(support.ONE.format(target="pve-6"))
    support.apply(box).expect(0)
    other = "0 3 * * 1,2           root vzdump 100 --quiet 1 --storage local\n"
    box.put("/etc/pve/vzdump.cron", HEAD + "0 1  * * 6 root vzdump 200 --quiet 1 --storage local\n" + NIGHTLY + other)
    install_script(
        box, support.ONE.format(target="pve-6") + '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "21:00"\n'
    )
    seen = support.run(box, "check", "--only", "backup").stdout + support.run(box, "verify", "--only", "backup").stdout
    # PVE counts the first line, too: 2 is the nightly job.
    assert ":2" not in seen.partition("pvesh delete")[2], seen
    # Once a month is not every night.
    box.put("/etc/pve/vzdump.cron", HEAD + NIGHTLY.replace("0 21 * *", "0 21 1 *"))
    assert support.run(box, "check", "--only", "backup").changes == 1
    assert 'time = "21:00"' not in import_description(box)
