"""`pvegen diff` names each change that deletes data or changes access, also in the first review."""

import pytest
from helpers import workstation
from helpers.diff_support import compare_views
from helpers.removal_descriptions import ACL, BEN, FIREWALL, SYNCED, load_view

from pvegen.comparison.compare import Comparison
from pvegen.comparison.new_cluster import assess_new_cluster
from pvegen.targets import load_builtin_target

pytestmark = pytest.mark.not_quick

JOB = '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "21:00"\n'
STORAGE = '[[storage]]\nid = "data"\ntype = "dir"\npath = "/srv/data"\ncontent = ["backup"]\n'
POOL = '[[node.zfs]]\nname = "tank"\nraidlevel = "single"\ndevices = ["/dev/disk/by-id/ata-A1"]\n'
HA_RESOURCE = '[[ha.resource]]\nsid = "vm:100"\n'
MATCHER = '[[notifications.matcher]]\nname = "all"\ntarget = ["mail-to-root"]\n'
THIRD_NODE = '[[node]]\nname = "pve3"\naddress = "10.0.0.77/24"\n'


def map_risks(comparison: Comparison) -> dict[str, str]:
    return {change.key: change.risk for change in comparison.changes}


@pytest.mark.parametrize(
    ("table", "old", "new", "risk"),
    [
        (JOB, "keep_last = 7", "keep_last = 1", "prunes_backups"),
        (JOB, "keep_last = 1", "keep_last = 7", "shared"),
        (JOB, "keep_last = 0", "keep_last = 7", "prunes_backups"),
        (JOB, "keep_last = 7", "keep_last = 0", "shared"),
        (JOB + "keep_daily = 1\n", "keep_last = 7", "keep_last = 0", "prunes_backups"),
        (JOB + "keep_last = 1\n", "guests = [100]", "guests = [100, 101]", "backups_begin"),
        (JOB + "keep_last = 1\n", "guests = [100, 101]", "guests = [100]", "fewer_backups"),
        (JOB + "keep_last = 1\n", "exclude = [100, 101]", "exclude = [100]", "backups_begin"),
        (JOB + "keep_last = 1\n", "exclude = [100]", "exclude = [100, 101]", "fewer_backups"),
        (JOB + "keep_last = 4\n", 'days = ["sat"]', "", "prunes_backups"),
        (JOB + "keep_daily = 4\n", 'days = ["sat"]', 'days = ["wed", "sat"]', "prunes_backups"),
        (STORAGE + "keep_last = 4\n" + JOB.replace("local", "data"), 'days = ["sat"]', "", "prunes_backups"),
        (
            STORAGE + "keep_last = 4\n" + JOB.replace("local", "data") + "keep_last = 0\n",
            'days = ["sat"]',
            "",
            "shared",
        ),
        (JOB + "keep_weekly = 4\n", 'days = ["sat"]', "", "shared"),
        (JOB + "keep_last = 4\nremove = false\n", 'days = ["sat"]', "", "shared"),
        (JOB + "keep_last = 4\n", 'days = ["sat"]', 'days = ["sun"]', "shared"),
        (JOB + "keep_last = 4\n", "", 'days = ["sat"]', "fewer_backups"),
        (JOB, "", "enabled = false", "fewer_backups"),
        (JOB, "", 'pool = "web"', "fewer_backups"),
        (JOB, "", 'node = "pve1"', "fewer_backups"),
        (JOB, "", 'exclude_path = ["/var"]', "fewer_backups"),
        (JOB, "", 'mode = "stop"', "guests"),
        (JOB, "", 'comment = "Every night"', "harmless"),
        ("", JOB, JOB.replace("21:00", "22:00"), "shared"),
        ("", JOB, "", "fewer_backups"),
        ("", "", JOB + "keep_last = 1", "backups_begin"),
        (JOB + "keep_last = 7\n", "", JOB.replace("nightly", "second") + "keep_last = 1", "prunes_backups"),
        (STORAGE, "", "disable = true", "fewer_backups"),
        (STORAGE, "", 'nodes = ["pve1"]', "fewer_backups"),
        (STORAGE, 'nodes = ["pve1"]', 'nodes = ["pve1", "pve2"]', "shared"),
        (JOB, "remove = false", "remove = true", "prunes_backups"),
        (JOB, "", 'script = "/usr/local/bin/hook"', "backup_hook"),
        (STORAGE, "", "keep_weekly = 4", "prunes_backups"),
        (STORAGE, "keep_weekly = 4", "keep_weekly = 5", "shared"),
        (BEN, "enable = false", "enable = true", "access"),
        (BEN, "", 'comment = "Ben"', "harmless"),
        (HA_RESOURCE, "", 'comment = "Shop"', "harmless"),
        (HA_RESOURCE, "", 'state = "stopped"', "guests"),
        (MATCHER, "", "disable = true", "notifications"),
        (MATCHER, "", 'comment = "All events"', "harmless"),
        ('[[replication]]\nid = "100-0"\ntarget = "pve2"\n', "", "disable = true", "replication_ends"),
        ("", "", '[qdevice]\naddress = "10.0.0.9"', "quorum"),
        ("[datacenter]\n", "", 'ha_shutdown_policy = "migrate"', "guests"),
        ('[[dataset]]\nname = "tank/a"\n', 'quota = "2G"', 'quota = "1G"', "quota"),
        ('[[dataset]]\nname = "tank/a"\n', 'quota = "1G"', 'quota = "2G"', "dataset"),
        (SYNCED, "", 'sync_removes = ["entry"]', "sync_removes"),
        ("[datacenter]\n", "", 'migration_type = "insecure"', "unencrypted"),
        ("[datacenter]\n", "", 'webauthn_id = "example.org"', "access"),
        ('[[dataset]]\nname = "tank/a"\n', "", 'sync = "disabled"', "unsynced_writes"),
        ("", "", FIREWALL, "firewall_on"),
        (FIREWALL, "enable = false", "enable = true", "firewall_on"),
        (FIREWALL, "", "enable = false", "firewall_off"),
    ],
)
def test_the_risk_of_a_key_depends_on_its_values(table: str, old: str, new: str, risk: str) -> None:
    comparison = compare_views(load_view(table + old), load_view(table + new))
    assert list(map_risks(comparison).values()) == [risk]


def test_a_guest_that_moves_to_another_job_keeps_its_backups() -> None:
    jobs = JOB + "guests = {}\n" + JOB.replace("nightly", "second") + "guests = {}\n"
    comparison = compare_views(load_view(jobs.format([100, 101], [102])), load_view(jobs.format([100], [101, 102])))
    assert list(map_risks(comparison).values()) == ["shared", "shared"]


@pytest.mark.parametrize(
    ("path", "keys", "risks"),
    [
        ("/etc/motd", 'content = "Welcome"', {"file"}),
        ("/etc/motd", 'link = "shadow"', {"other_file"}),
        ("/etc/vimrc", 'content = "set number"', {"other_file"}),
        ("/etc/cron.d/snapshots", 'content = "0 3 * * * root true\\n"', {"root_file"}),
        ("/etc/profile.d/a.sh", 'content = "true"', {"root_file"}),
        ("/etc/systemd/system/a.service", 'content = "[Service]"', {"root_file"}),
        ("/usr/local/bin/a", 'content = "#!/bin/sh"\nmode = "0755"', {"program"}),
        ("/etc/a", 'content = "{{ secret.relay }}"\ntemplate = true', {"secret_value"}),
        ("/etc/profile.d/a.sh", 'content = "{{ secret.relay }}"\ntemplate = true', {"root_file", "secret_value"}),
    ],
)
def test_only_a_displayed_file_has_the_lowest_risk(path: str, keys: str, risks: set[str]) -> None:
    [change] = compare_views(load_view(""), load_view(f'[[file]]\npath = "{path}"\n{keys}\n')).changes
    assert {effect.risk for effect in change.effects} - {"harmless"} == risks


def test_the_first_review_names_joins_disks_and_permissions() -> None:
    view = load_view(POOL + BEN + ACL)
    comparison = assess_new_cluster(view, load_builtin_target("pve-9"), workstation.get_renderer())
    risks = map_risks(comparison)
    assert risks["node[pve2].zfs[tank]"] == "formats"
    assert risks["user[ben@pve]"] == "access"
    assert "joins" in {effect.risk for effect in comparison.changes[1].effects}
    assert {one.grant.role for one in comparison.permissions} == {"PVEAdmin", "PVEAuditor"}


def test_the_disks_of_a_new_node_are_named() -> None:
    comparison = compare_views(load_view(""), load_view(THIRD_NODE + POOL))
    assert map_risks(comparison)["node[pve3].zfs[tank]"] == "formats"
