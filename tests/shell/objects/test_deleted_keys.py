"""Deleted keys are unset once, and backup jobs run on every day and for all guests. No command of Proxmox VE runs."""

from __future__ import annotations

import copy
import random
import re
import subprocess
from pathlib import Path

import pytest
from helpers import deleted_keys_support, pve_values, workstation
from helpers.guest_references_support import ENVIRONMENT

pytestmark = pytest.mark.not_quick

Objects = dict[str, dict[str, str]]
STEPS = ("storage", "access", "datacenter", "backup", "ha", "notifications", "mapping", "sdn", "metrics")
SECTION_FILES = {"storage": "storage.cfg", "realm": "domains.cfg", "job": "jobs.cfg"}
USER_CFG_LINES = {
    "user": "user:{id}:1:0:{firstname}:{lastname}:{email}:{comment}::\n",
    "token": "token:{id}:0:0:{comment}:\n",
    "group": "group:{id}::{comment}:\n",
    "pool": "pool:{id}:{comment}:::\n",
}
NIGHTLY = {"type": "vzdump", "schedule": "21:00", "storage": "data", "all": "1", "prune-backups": "keep-last=3"}
# The objects of deleted_keys_support, with some options and parts that no description has.
EXISTING: Objects = {
    "options": {"tag-style": "case-sensitive=1", "mac_prefix": "02:AB:CD"},
    "storage/data": {"type": "dir", "path": "/var/tmp", "content": "backup"},
    "storage/san": {"type": "lvm", "vgname": "san", "content": "images", "disable": "1"},
    "realm/corp": {"type": "ldap", "server1": "127.0.0.1", "base_dn": "dc=example,dc=org", "user_attr": "uid"},
    "group/ops": {},
    "user/anna@pam": {},
    "user/other@pam": {"comment": "Not described"},
    "token/anna@pam!ci": {},
    "pool/web": {},
    "job/nightly": NIGHTLY | {"performance": "pbs-entries-max=9"},
    "notifications.cfg/admins": {"type": "sendmail", "mailto": "ops@example.org"},
    "notifications.cfg/night": {"type": "matcher"},
    "mapping/usb.cfg/stick": {"type": "id", "map": "node=pve1,id=1050:0407"},
}
SEEDED = (
    "datacenter", "storage", "storage lvm", "realm", "group", "user", "token", "pool", "backup",
    "notifications.sendmail", "notifications.matcher", "mapping.usb",
)  # fmt: skip
ANNA = '[[user]]\nname = "anna@pam"\n'
COMMENT = 'comment = "Contractor"\n'
JOB = '[[backup]]\nid = "nightly"\nstorage = "data"\ntime = "21:00"\nkeep_last = 3\n'


class Cluster:
    """The objects of a cluster, which the commands of its first node's script change."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.pve = folder, folder / "pve"
        self.objects = copy.deepcopy(EXISTING)
        self.output = ""
        (self.pve / "mapping").mkdir(parents=True)
        (self.pve / "local").symlink_to("nodes/pve1")

    def run(self, tables: str, call: str, variables: str = "") -> list[list[str]]:
        """Run the steps, and return the object, the marks and the words of each change."""
        self._write_files()
        head = workstation.describe_small_cluster(target="pve-9")
        script = workstation.render_scripts(pve_values.load_view(head + tables))[0].text
        shared = script.partition("\nset -u\n")[2].rpartition('main "$@"')[0].replace("/etc/pve", str(self.pve))
        steps = [f"step={name}; step_{name}; record_applied_keys" for name in STEPS if f"step_{name}()" in script]
        commands = f"""
            export LC_ALL=C\n{shared}{ENVIRONMENT}
            need_version() {{ true; }}
            expect_storages() {{ true; }}
            want_rights() {{ true; }}
            differs() {{ shift 7; printf '%s\\t' RUN "$thing" "$change_marks" "$@"; echo; }}
            state_dir={self.folder} digest=new call={call} phase=want {variables}
            set -u
            {"; ".join([*steps, "true"])}
            if [ "$call" = apply ]; then forget_undescribed_keys; fi"""
        done = subprocess.run(["sh"], input=commands, cwd=self.folder, capture_output=True, text=True, check=False)
        assert done.stderr == ""
        self.output = done.stdout
        return [line.split("\t")[1:-1] for line in done.stdout.splitlines() if line.startswith("RUN\t")]

    def apply(self, tables: str) -> None:
        """Make the changes that a plan has, after which apply must find none."""
        for name, _, *words in self.run(tables, "check", "is_planning=yes"):
            self._change(name, words)
        assert self.run(tables, "apply") == []

    def read_record(self) -> list[str]:
        """Return the lines of the record without the checksums, of which each key must have one."""
        record = self.pve / "pvegen-described"
        lines = record.read_text().strip().splitlines() if record.exists() else []
        keys = [line for line in lines if not line.startswith("value ")]
        assert [line.split()[1:3] for line in lines if line not in keys] == [line.split()[1:] for line in keys]
        return keys

    def _change(self, name: str, words: list[str]) -> None:
        options = self.objects[name]
        for number in (number for number, word in enumerate(words) if word.startswith("--")):
            option, value = words[number].removeprefix("--"), words[number + 1]
            if option == "delete":
                assert name.partition("/")[0] not in USER_CFG_LINES and f"--{value}" not in words
                del options[value]
            elif value:
                options[option] = value
            else:
                assert name.partition("/")[0] in USER_CFG_LINES
                del options[option]

    def _write_files(self) -> None:
        files = dict.fromkeys(["user.cfg", *SECTION_FILES.values()], "")
        for name, options in self.objects.items():
            kind, _, object_id = name.rpartition("/")
            if name == "options":
                lines = (f"#{value}" if key == "description" else f"{key}: {value}" for key, value in options.items())
                files["datacenter.cfg"] = "\n".join(lines) + "\n"
            elif kind in USER_CFG_LINES:
                fields = dict.fromkeys(("firstname", "lastname", "email", "comment"), "") | options
                files["user.cfg"] += USER_CFG_LINES[kind].format(id=object_id, **fields)
            else:
                file = SECTION_FILES.get(kind, kind)
                body = "".join(f"\t{key} {value}\n" for key, value in options.items() if key != "type")
                files[file] = files.get(file, "") + f"{options['type']}: {object_id}\n{body}\n"
        for file, text in files.items():
            (self.pve / file).write_text(text, "utf-8")


def choose_keys(chance: random.Random, keys: list[tuple[str, str]]) -> list[tuple[str, str]]:
    """Return some of the keys, so that the description stays valid."""
    chosen = [key for key in keys if chance.random() < 0.6]
    location = {("datacenter", "location_latitude"), ("datacenter", "location_longitude")}
    return chosen if location <= set(chosen) else [key for key in chosen if not key[1].startswith("location")]


@pytest.mark.parametrize("seed", range(3))
def test_keys_that_are_added_and_deleted_leave_the_configuration_as_it_was(tmp_path: Path, seed: int) -> None:
    chance, cluster = random.Random(seed), Cluster(tmp_path)
    known = [key for key in deleted_keys_support.list_resettable_keys() if key[0] in SEEDED]
    added = choose_keys(chance, known) if seed else known
    cluster.apply(deleted_keys_support.format_tables(added, SEEDED))
    assert cluster.objects != EXISTING and cluster.read_record()
    # apply finds no change afterwards, so the remaining keys and parts keep their values.
    cluster.apply(deleted_keys_support.format_tables(choose_keys(chance, added), SEEDED))
    cluster.apply(deleted_keys_support.format_tables((), SEEDED))
    assert cluster.objects == EXISTING
    assert cluster.read_record() == ["key notifications.cfg/admins mailto", "key token/anna@pam!ci privsep"]


def test_a_key_is_unset_only_once(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.apply(ANNA + COMMENT)
    assert cluster.read_record() == ["key user/anna@pam comment"]
    cluster.apply(ANNA)
    cluster.objects["user/anna@pam"]["comment"] = "Manual"
    assert cluster.run(ANNA, "check") == []


def test_a_value_that_somebody_else_has_changed_stays_and_is_named_once(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.apply('[datacenter]\ndescription = "Rack 4"\nbwlimit_move = 1\nbwlimit_clone = 2\n')
    cluster.objects["options"] |= {"description": "Rack 5", "bwlimit": "move=1,clone=3"}
    cluster.apply("")
    assert cluster.objects["options"] == EXISTING["options"] | {"description": "Rack 5", "bwlimit": "clone=3"}
    assert sorted(re.findall(r"(\S+) of \[datacenter\]", cluster.output)) == ["bwlimit.clone", "description"]
    assert cluster.run("", "check") == [] and "[datacenter]" not in cluster.output


def test_a_key_without_a_checksum_is_unset(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    (cluster.pve / "pvegen-described").write_text("key user/anna@pam comment\n")
    cluster.objects["user/anna@pam"]["comment"] = "Any"
    cluster.apply(ANNA)
    assert cluster.objects == EXISTING


def test_a_key_that_is_not_on_the_list_stays(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.apply(JOB + "keep_monthly = 6\nrepeat_missed = true\n")
    assert cluster.run(JOB, "check") == [] and cluster.read_record() == []


def test_a_key_that_was_unset_manually_leaves_the_record(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.apply(ANNA + COMMENT)
    cluster.objects["user/anna@pam"] = {}
    cluster.apply(ANNA)
    assert cluster.read_record() == []


@pytest.mark.parametrize("user", ["anna@pam", "root@pam"])
def test_only_a_complete_run_drops_the_keys_of_an_undescribed_object(tmp_path: Path, user: str) -> None:
    cluster, group = Cluster(tmp_path), '[[group]]\nname = "ops"\n'
    cluster.objects[f"user/{user}"] = {}
    cluster.apply(f'[[user]]\nname = "{user}"\n{COMMENT}')
    cluster.run(group, "apply", "only=access")
    assert cluster.read_record() == [f"key user/{user} comment"]
    cluster.apply(group)
    assert cluster.read_record() == [] and cluster.objects[f"user/{user}"] == {"comment": "Contractor"}


def test_a_key_is_recorded_neither_by_a_failed_change_nor_by_an_older_script(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    assert cluster.run(ANNA + COMMENT, "apply") != []
    cluster.objects["user/anna@pam"]["comment"] = "Contractor"
    (tmp_path / "builds").write_text("new\nnewer\n")
    assert cluster.run(ANNA + COMMENT, "apply") == [] and cluster.read_record() == []


def test_a_time_without_days_means_every_day(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.objects["job/nightly"]["schedule"] = "sun 21:00"
    cluster.apply(JOB)
    assert cluster.objects["job/nightly"]["schedule"] == "21:00"


@pytest.mark.parametrize("selection", [{"vmid": "100,101"}, {"pool": "web", "all": "0"}])
def test_only_a_plan_widens_a_job_to_all_guests(tmp_path: Path, selection: dict[str, str]) -> None:
    cluster = Cluster(tmp_path)
    cluster.objects["job/nightly"] = {key: value for key, value in NIGHTLY.items() if key != "all"} | selection
    (cluster.pve / "nodes/pve1/qemu-server").mkdir(parents=True)
    (cluster.pve / "nodes/pve1/qemu-server/900.conf").touch()
    job = JOB + "exclude = [900]\n"
    for call, report in (("check", "# TODO by plan"), ("apply", "# TODO by plan"), ("verify", "id: backup.selection")):
        assert cluster.run(job, call) == [] and report in cluster.output
    assert [marks for _, marks, *_ in cluster.run(job, "check", "is_planning=yes")] == [" irreversible"]
    cluster.apply(job)
    assert cluster.objects["job/nightly"] == NIGHTLY | {"exclude": "900"}


ROLE = '[[acl]]\npath = "/"\ntokens = ["anna@pam!ci"]\nroles = ["PVEAuditor"]\n'
TOKEN = ROLE + '[[token]]\nuser = "anna@pam"\nname = "ci"\n'
ESXI = '[[storage]]\nid = "old"\ntype = "esxi"\nserver = "10.0.0.9"\nusername = "root"\n'
OPENID = '[[realm]]\nname = "sso"\ntype = "openid"\nissuer_url = "https://login.example.org"\nclient_id = "pve"\n'
INFLUX = (
    '[[metrics.server]]\nid = "graphs"\ntype = "influxdb"\nserver = "10.0.0.9"\nport = 8086\ninfluxdbproto = "https"\n'
)
TELEMETRY = '[[metrics.server]]\nid = "graphs"\ntype = "opentelemetry"\nserver = "10.0.0.9"\nport = 4318\n'
# For each key: its table, an unsafe value, and the arguments that reset it.
RESETS = {
    "storage.skip_cert_verification": (ESXI, "true", "--skip-cert-verification 0"),
    "realm.autocreate": (OPENID, "true", "--autocreate 0"),
    "realm.audiences": (OPENID, '["other"]', "--delete audiences"),
    "token.privsep": (ANNA + TOKEN, "false", "--privsep 1"),
    "datacenter.migration_type": ("[datacenter]\n", '"insecure"', "--migration type=secure"),
    "datacenter.replication_type": ("[datacenter]\n", '"insecure"', "--replication type=secure"),
    "backup.enabled": (JOB, "false", "--enabled 1"),
    "backup.exclude_path": (JOB, '["/srv"]', "--delete exclude-path"),
    "backup.node": (JOB, '"pve1"', "--delete node"),
    "metrics.server.verify-certificate": (INFLUX, "false", "--verify-certificate 1"),
    "metrics.server.otel-verify-ssl": (TELEMETRY, "false", "--otel-verify-ssl 1"),
}
NEW_OBJECTS: Objects = {
    "storage/old": {"type": "esxi", "server": "10.0.0.9", "username": "root"},
    "realm/sso": {"type": "openid", "issuer-url": "https://login.example.org", "client-id": "pve"},
}


@pytest.mark.parametrize("key", RESETS)
def test_only_a_plan_returns_a_deleted_key_to_its_safer_default(tmp_path: Path, key: str) -> None:
    table, value, arguments = RESETS[key]
    cluster = Cluster(tmp_path)
    cluster.objects |= copy.deepcopy(NEW_OBJECTS)
    (cluster.pve / "priv/storage").mkdir(parents=True)
    (cluster.pve / "priv/storage/old.pw").write_text("password")
    server_type = "influxdb" if table == INFLUX else "opentelemetry"
    cluster.objects["status.cfg/graphs"] = {"type": server_type, "server": "10.0.0.9"}
    cluster.apply(f"{table}{key.rpartition('.')[2]} = {value}\n")

    assert cluster.run(table, "apply") == [] and "# TODO by plan" in cluster.output
    assert cluster.run(table, "verify") == [] and "# id: thing.not_reset" in cluster.output
    [[_, _, *words]] = cluster.run(table, "check", "is_planning=yes")
    assert arguments in " ".join(words)


def test_a_reset_keeps_the_other_parts_of_its_option_and_happens_once(tmp_path: Path) -> None:
    cluster, network = Cluster(tmp_path), '[datacenter]\nmigration_network = "10.0.0.0/24"\n'
    cluster.apply(network + 'migration_type = "insecure"\n')
    cluster.apply(network)
    assert set(cluster.objects["options"]["migration"].split(",")) == {"type=secure", "network=10.0.0.0/24"}
    cluster.objects["options"]["migration"] = "type=insecure,network=10.0.0.0/24"
    assert cluster.run(network, "check", "is_planning=yes") == []


def test_a_safe_undescribed_or_foreign_value_is_not_reset(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    cluster.apply(ANNA + TOKEN + JOB + "enabled = true\n")
    assert cluster.run(ANNA + TOKEN + JOB, "check", "is_planning=yes") == [] and "# warning" not in cluster.output
    cluster.objects["job/nightly"]["enabled"] = "0"
    assert cluster.run(ANNA + TOKEN + JOB, "check", "is_planning=yes") == [] and "# warning" in cluster.output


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
