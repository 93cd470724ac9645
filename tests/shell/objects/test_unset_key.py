"""The key `unset` deletes options, and the guards judge what then takes effect. No command of Proxmox VE runs."""

from __future__ import annotations

from pathlib import Path

import pytest
from shell.objects.test_deleted_keys import ANNA, JOB, TOKEN, Cluster

pytestmark = pytest.mark.not_quick

DATACENTER = "[datacenter]\n"
BARE_JOB = JOB.replace("keep_last = 3\n", "")
DATA = '[[storage]]\nid = "data"\ntype = "dir"\npath = "/var/tmp"\n'
REALM = '[[realm]]\nname = "pam"\ntype = "pam"\n'
NETWORK = "network=10.0.0.0/24"


@pytest.mark.parametrize(
    ("table", "keys", "name", "before", "after"),
    [
        (JOB, '"script", "compress"', "job/nightly", {"script": "/bin/hook", "compress": "zstd"}, {}),
        (JOB, '"enabled"', "job/nightly", {"enabled": "0"}, {"enabled": "1"}),
        (JOB, '"fleecing_storage"', "job/nightly", {"fleecing": "1,storage=local"}, {}),
        (JOB, '"keep_monthly"', "job/nightly", {"prune-backups": "keep-last=3,keep-monthly=6"}, {"prune-backups": "keep-last=3"}),
        (BARE_JOB, '"keep_last"', "job/nightly", {"prune-backups": "keep-daily=0,keep-last=3"}, {}),
        (BARE_JOB, '"keep_last"', "job/nightly", {"prune-backups": "keep-all=1"}, {}),
        (BARE_JOB, '"keep-last"', "job/nightly", {"prune-backups": "keep-daily=2,keep-last=3"}, {"prune-backups": "keep-daily=2"}),
        (DATA, '"content", "nodes"', "storage/data", {"content": "iso", "nodes": "pve1"}, {"content": "images,rootdir"}),
        (DATACENTER, '"migration_network"', "options", {"migration": f"insecure,{NETWORK}"}, {"migration": "type=insecure"}),
        (DATACENTER, '"migration_type"', "options", {"migration": f"insecure,{NETWORK}"}, {"migration": f"{NETWORK},type=secure"}),
        (DATACENTER, '"migration_type", "migration_network"', "options", {"migration": f"insecure,{NETWORK}"}, {}),
        (DATACENTER, '"location_latitude"', "options", {"location": "latitude=1,longitude=2,name=Site"}, {}),
        (DATACENTER, '"crs_ha_auto_rebalance"', "options", {"crs": "ha=static,ha-auto-rebalance=1,ha-auto-rebalance-margin=5"}, {"crs": "ha=static"}),
        (ANNA, '"email"', "user/anna@pam", {"email": "anna@example.org"}, {}),
    ],
)  # fmt: skip
def test_an_unset_option_is_deleted_and_the_others_stay(
    tmp_path: Path, table: str, keys: str, name: str, before: dict[str, str], after: dict[str, str]
) -> None:
    cluster = Cluster(tmp_path)
    others = {option: value for option, value in cluster.objects[name].items() if option not in before}
    cluster.objects[name] |= before
    cluster.apply(f"{table}unset = [{keys}]\n")
    assert cluster.objects[name] == others | after


def test_a_field_that_always_exists_gets_its_default(tmp_path: Path) -> None:
    [[_, _, *words]] = Cluster(tmp_path).run(ANNA + TOKEN + 'unset = ["privsep", "expire"]\n', "apply")
    assert words[-2:] == ["--privsep", "1"]


def test_the_restored_comment_of_a_built_in_realm_is_no_difference(tmp_path: Path) -> None:
    cluster, table = Cluster(tmp_path), REALM + 'unset = ["comment"]\n'
    cluster.objects["realm/pam"] = {"type": "pam", "comment": "Linux PAM standard authentication"}
    assert cluster.run(table, "check") == []
    cluster.objects["realm/pam"]["comment"] = "Ours"
    assert cluster.run(table, "check")[0][-2:] == ["--delete", "comment"]


def test_an_unset_key_needs_no_plan_and_leaves_the_record(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.apply(JOB + 'comment = "Ours"\nexclude_path = ["/srv"]\n')
    cluster.objects["job/nightly"]["comment"] = "Theirs"
    table = JOB + 'unset = ["comment", "exclude_path"]\n'
    [[_, marks, *words]] = cluster.run(table, "apply")
    assert (marks, words[-4:]) == ("", ["--delete", "comment", "--delete", "exclude-path"])
    assert "TODO by plan" not in cluster.output and "# warning" not in cluster.output
    cluster.apply(table)
    assert cluster.read_record() == []


def test_a_deleted_key_with_a_foreign_value_gets_the_line_that_unsets_it(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.apply(JOB + "performance_max_workers = 4\n")
    cluster.objects["job/nightly"]["performance"] = "max-workers=8"
    cluster.run(JOB, "check")
    assert 'unset = ["performance_max_workers"]' in cluster.output


@pytest.mark.parametrize("inherited", ["", "/bin/other"])
def test_an_unset_hook_is_judged_by_the_inherited_one(tmp_path: Path, inherited: str) -> None:
    cluster, table = Cluster(tmp_path), JOB + 'unset = ["script"]\n'
    default_hook = f"; print_default_hook() {{ printf '%s' '{inherited}'; }}"
    cluster.apply(JOB + 'script = "/bin/sh"\n')
    cluster.run(JOB, "verify")
    assert "id: stated.unsafe" in cluster.output and 'unset = ["script"]' in cluster.output
    cluster.run(table, "check", default_hook)
    assert ("id: stated.unsafe" in cluster.output) == bool(inherited)
