"""Importing node facts: re-encoded, truncated and hostile files, settings without a key, and reasons for refusal."""

from __future__ import annotations

import codecs
import contextlib
import tomllib
from pathlib import Path
from typing import Any

import pytest
from helpers.import_facts_support import FACTS, extend_facts, import_as_toml
from helpers.properties import limit_examples
from hypothesis import given
from hypothesis import strategies as st

from pvegen.commands.import_ import import_description
from pvegen.commands.probe import write_probe_script
from pvegen.describe.writing import commented_toml
from pvegen.messages.errors import UserError
from pvegen.probe import import_message
from pvegen.probe.cluster import import_cluster
from pvegen.probe.description import format_description
from pvegen.probe.facts import BrokenFacts, parse_facts
from pvegen.tables.collections.probe import import_section_config_objects
from pvegen.tables.storage.probe import import_storages
from pvegen.targets import get_builtin_targets


def import_as_dict(*texts: str) -> dict[str, Any]:
    return import_cluster([parse_facts("x", text.encode()) for text in texts], get_builtin_targets())[0]


PLAIN = {
    "format": 3,
    "cluster": {"name": "pve1", "target": "pve-9", "domain": "example.org", "timezone": "Europe/Moscow"},
    "network": {"gateway": "10.0.0.1", "nic": "eno1"},
    "node": [{"name": "pve1", "address": "10.0.0.11/24"}],
}


@pytest.mark.parametrize(
    "data",
    [
        FACTS.encode(),
        FACTS.replace("\n", "\r\n").encode(),
        codecs.BOM_UTF16_LE + FACTS.replace("\n", "\r\n").encode("utf-16-le"),
        codecs.BOM_UTF16_BE + FACTS.encode("utf-16-be"),
        codecs.BOM_UTF8 + FACTS.encode(),
        f"Welcome to the machine room\n\n{FACTS}logout\n".encode(),
        # The user has removed a confidential line.
        FACTS.replace("link eno1 mac 52:54:00:00:00:01\n", "").replace("end\n", "lines 18\nend\n").encode(),
        FACTS.encode() + b"\xff\xfe after its end",
    ],
    ids=[
        "clean",
        "crlf",
        "powershell",
        "utf16be",
        "bom",
        "greeted",
        "less",
        "odd bytes",
    ],
)
def test_facts_import_identically_however_they_were_saved(data: bytes) -> None:
    assert import_cluster([parse_facts("x", data)], get_builtin_targets())[0] == PLAIN


@pytest.mark.parametrize(
    ("data", "reason"),
    [
        (b"", "foreign"),
        (b"format = 3\n", "foreign"),
        (b"pvegen-facts one\nend\n", "foreign"),
        (FACTS.replace("facts 1", "facts 2").encode(), "newer"),
        (FACTS.removesuffix("end\n").encode(), "cut"),
        (FACTS[:200].encode(), "cut"),
        (
            FACTS.replace("pve1.example.org ", "pve1.example.org\n").replace("end\n", "lines 18\nend\n").encode(),
            "wrapped",
        ),
        (FACTS.replace("pve 9.0.10\n", "").encode(), "incomplete"),
        (FACTS.replace("node pve1", "node a b").encode(), "incomplete"),
        (b"x" * (1 << 20) + b"x", "too_large"),
    ],
)
def test_unusable_facts_are_refused_with_the_right_reason(data: bytes, reason: str) -> None:
    with pytest.raises(BrokenFacts) as refused:
        parse_facts("x", data)
    assert refused.value.reason == reason


@pytest.mark.parametrize(
    ("line", "names"),
    [
        ("host 10.66.0.12 pve1.example.org pve1 pve1-storage", "dns"),
        ("host fd00:5::1 pve1.example.org pve1", None),
        ("host 10.66.0.12 nas", None),
    ],
)
def test_extra_hosts_entry_for_a_node_name_is_preserved(line: str, names: str | None) -> None:
    """With names = "hosts", scripts remove entries whose address does not belong to the node."""
    assert import_as_dict(extend_facts(line))["cluster"].get("names") == names
    own = extend_facts(line, "address eno1 10.66.0.12/24 static")
    assert "names" not in import_as_dict(own)["cluster"]


AD = ["ad: corp", "domain corp.example.org", "server1 10.0.0.5"]


@pytest.mark.parametrize(
    ("job", "keys"),
    [
        (["scope users", "remove-vanished acl;entry"], {"sync_scope": "users", "sync_removes": ["acl", "entry"]}),
        (["scope both", "remove-vanished none", "enable-new 1"], {"sync_scope": "both"}),
        (["scope both", "enable-new 0"], {"sync_scope": "both", "sync_enable_new": False}),
        (["remove-vanished none"], None),
        (["scope both", "remove-vanished none", "schedule mon 04:00"], None),
    ],
)
def test_realm_sync_job_is_imported_as_realm_keys(job: list[str], keys: dict[str, Any] | None) -> None:
    """The job's ID from the web interface does not matter. A job that scripts would change is only named in a
    comment.
    """
    lines = [f"realm {line}" for line in AD]
    lines += [f"job {line}" for line in ["realm-sync: realmsync-0f", "enabled 1", "realm corp", "schedule 04:00", *job]]
    realm = {"name": "corp", "type": "ad", "domain": "corp.example.org", "server1": "10.0.0.5", "mode": "ldap"}
    text = import_as_toml(extend_facts(*lines))
    assert import_as_dict(extend_facts(*lines))["realm"] == [
        realm if keys is None else realm | {"sync_time": "04:00"} | keys
    ]
    assert ("realm-sync: realmsync-0f" in text) == (keys is None)


@pytest.mark.parametrize(("version", "kept"), [("9.0.10", None), ("8.4.1", 3)])
def test_maxfiles_is_imported_only_for_versions_that_honour_it(version: str, kept: int | None) -> None:
    lines = ["storage dir: data", "storage path /srv", "storage maxfiles 3"]
    text = extend_facts(*lines).replace("pve 9.0.10", f"pve {version}")
    if kept:
        text = text.replace("debian_version 13.1", "debian_version 12.11")
    assert import_as_dict(text)["storage"][0].get("keep_last") == kept
    assert ("maxfiles 3" in import_as_toml(text)) == (kept is None)


def test_table_with_two_errors_is_omitted_only_once() -> None:
    """The first error has already removed the table when the second one is handled."""
    data = ["storage dir: data", "storage path /srv"]
    wrong = ["storage dir: []", "storage content a"]
    assert import_as_dict(extend_facts(*data, *wrong))["storage"] == import_as_dict(extend_facts(*data))["storage"]


@pytest.mark.not_quick
@limit_examples(150)
@given(st.binary(max_size=300), st.integers(0, len(FACTS)), st.integers(0, len(FACTS)))
def test_random_bytes_in_facts_cause_no_crash(data: bytes, start: int, end: int) -> None:
    text = FACTS.encode()
    for one in (data, text[:start] + data + text[end:]):
        with contextlib.suppress(BrokenFacts, UserError):
            commented_toml.dump_commented_toml(*import_cluster([parse_facts("x", one)], get_builtin_targets()))


WORDS = st.sampled_from(["vmbr0", "eno1", "kind", "bond", "vlan", "bridge", "master", "mtu", "nics", "id", "parent", "-",
                         "10.0.0.11/24", "::1/0", "default", "node {", "name: a", "}", "x" * 300, "\x1b[2J", '"', "0",
                         "user:a:b", "acl:1:/", "pool:", "vzdump: a", "schedule 1:00", "migration: x,y=", "%", "ldap: x", "root", "vzdump", "--storage",
                         "[IPSET management]", "[OPTIONS]", "enable: 1"])  # fmt: skip
KEYS = st.sampled_from(
    [
        "link",
        "address",
        "route",
        "configured",
        "host",
        "corosync",
        "storage",
        "time-server",
        "release",
        "realm",
        "job",
        "cron",
        "firewall",
        "option",
        "account",
    ]
)


@pytest.mark.not_quick
@limit_examples(150)
@given(st.lists(st.tuples(KEYS, st.lists(WORDS, max_size=4)), max_size=12))
def test_random_fact_lines_give_safe_output_or_a_refusal(lines: list[tuple[str, list[str]]]) -> None:
    """The output is valid TOML and contains no terminal escape sequences."""
    import tomllib

    try:
        text = import_as_toml(extend_facts(*(f"{key} {' '.join(words)}" for key, words in lines)))
    except UserError:
        return
    assert tomllib.loads(text)["format"] == 3 and "\x1b" not in text


def test_settings_without_a_key_become_comments_in_their_node_table() -> None:
    more = [
        "address bond0 10.0.0.12/24 static",
        "route default 10.0.0.9 eno1 0",
        "link wg0 kind other",
        "link br-lan kind bridge",
    ]
    more += ["link bond0 kind bond"]
    text = import_as_toml(extend_facts(*more))
    node = text.partition("[[node]]")[2]
    assert (
        "# Left unchanged: bond bond0: nics needs at least 1 item.\n# bond0 also has the address 10.0.0.12/24.\n"
        in node
    )
    assert "# Route that cannot be described: default via 10.0.0.9 on eno1\n" in node
    assert "# wg0 (other) is not described.\n# br-lan (bridge) is not described.\n" in node
    assert "# eno1: 52:54:00:00:00:01, e1000e, link up\n" in node


def test_storages_are_imported_with_pve_option_names() -> None:
    lines = [
        "dir: local", "path /var/lib/vz", "content iso,vztmpl,backup",
        "nfs: backup", "path /mnt/pve/backup", "server 10.0.0.9", "export /srv/pve", "content backup",
        "prune-backups keep-daily=7,keep-last=3", "nodes pve1,pve2", "disable",
        "glusterfs: old", "volume a",
    ]  # fmt: skip
    found, others = import_storages(lines, get_builtin_targets().load("pve-9"))
    assert others == ["glusterfs: old"]
    assert [one.table for one in found] == [
        {
            "id": "backup", "type": "nfs", "server": "10.0.0.9", "export": "/srv/pve", "content": ["backup"],
            "keep_daily": 7, "keep_last": 3, "nodes": ["pve1", "pve2"], "disable": True,
        }
    ]  # fmt: skip


def build_corosync_lines(*names: str, name: str = "mypve") -> list[str]:
    nodes = [
        line for number, one in enumerate(names, 1) for line in ("node {", f"name: {one}", f"nodeid: {number}", "}")
    ]
    return [f"corosync {line}" for line in ("nodelist {", *nodes, "}", "totem {", f"cluster_name: {name}", "}")]


def build_node_facts(number: int, *lines: str) -> str:
    return extend_facts(*lines).replace("pve1", f"pve{number}").replace("10.0.0.11", f"10.0.0.1{number}")


def test_import_refuses_files_that_do_not_form_one_cluster(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    paths = {}
    for name, text in {
        "one": extend_facts(*build_corosync_lines("pve1", "pve2")),
        "two": build_node_facts(2, *build_corosync_lines("pve1", "pve2")).replace("name: pve2\n", "name: pve1\n", 1),
        "other": build_node_facts(3, *build_corosync_lines("pve3", name="else")),
        "again": extend_facts(*build_corosync_lines("pve1", "pve2")),
        "single": build_node_facts(4),
        "second-single": build_node_facts(5),
        "broken": "x",
        "user": FACTS.replace("user 0", "user 1000"),
    }.items():
        paths[name] = tmp_path / name
        paths[name].write_text(text)

    def get_refusal(*names: str) -> str:
        with pytest.raises(UserError) as why:
            import_description([paths.get(name, tmp_path / name) for name in names], [], None, targets=None)
        return str(why.value)

    assert "cluster mypve are missing: pve2" in get_refusal("one")
    assert "several clusters: else, mypve" in get_refusal("one", "other")
    assert "no cluster: pve4, pve5." in get_refusal("single", "second-single")
    assert "no cluster: pve4." in get_refusal("other", "single")
    assert "both contain the facts of pve1" in get_refusal("one", "again")
    assert "contains no node facts" in get_refusal("broken", "nowhere") and "nowhere: No such file" in get_refusal(
        "broken", "nowhere"
    )
    assert import_description([paths["user"]], [], None, targets=None) == 0
    assert "not run as root" in capsys.readouterr().err
    with pytest.raises(UserError, match="already exists"):
        import_description([paths["one"]], [], paths["two"], targets=None)


def test_probe_script_has_unix_line_endings(tmp_path: Path, capfdbinary: pytest.CaptureFixture[bytes]) -> None:
    assert write_probe_script(tmp_path / "probe.sh") == write_probe_script(None) == 0
    text = (tmp_path / "probe.sh").read_bytes()
    assert text.startswith(b"#!/bin/sh\n") and b"\r" not in text and capfdbinary.readouterr().out == text


def test_users_permissions_options_and_backup_jobs_are_imported() -> None:
    lines = [
        "account user:root@pam:1:0:::::", "account user:anna@corp:0:1798675200:Анна:::100%25 %3A", "account token:anna@corp!ci:0:0:Builds",
        "account group:admins:anna@corp,root@pam:Run%3A all", "account role:Ops:VM.Audit,VM.Console", "account pool:web:Shop:100,101:data",
        "account acl:0:/vms:@admins,anna@corp,anna@corp!ci:Ops,PVEAuditor", "realm pam: pam", "realm comment x", "realm ldap: corp",
        "realm base_dn dc=x", "realm user_attr uid", "realm server1 10.0.0.5", "realm secure 1", "option migration: secure,network=10.0.0.0/24",
        "option crs: ha=static,ha-auto-rebalance=1,ha-auto-rebalance-margin=5,newer=1", "option language: de", "job vzdump: nightly", "job schedule sat 05:30", "job mode stop", "job enabled 0",
        "job storage local", "job vmid 101,100", "job compress zstd", "job prune-backups keep-daily=7", "job realm-sync: corp", "job schedule 6:00",
    ]  # fmt: skip
    made = import_as_dict(extend_facts(*lines))
    assert made["user"] == [
        {
            "name": "anna@corp",
            "expire": "2026-12-31",
            "firstname": "Анна",
            "comment": "100% :",
            "enable": False,
            "groups": ["admins"],
        }
    ]
    assert made["token"] == [{"user": "anna@corp", "name": "ci", "comment": "Builds", "privsep": False}]
    assert made["group"] == [{"name": "admins", "comment": "Run: all"}]
    assert made["role"] == [{"name": "Ops", "privileges": ["VM.Audit", "VM.Console"]}]
    assert made["pool"] == [{"name": "web", "comment": "Shop", "storages": ["data"]}]
    assert made["acl"] == [
        {
            "path": "/vms", "roles": ["Ops", "PVEAuditor"], "groups": ["admins"], "users": ["anna@corp"],
            "tokens": ["anna@corp!ci"], "propagate": False,
        }
    ]  # fmt: skip
    realm = {
        "name": "corp",
        "type": "ldap",
        "base_dn": "dc=x",
        "user_attr": "uid",
        "server1": "10.0.0.5",
        "mode": "ldaps",
        "verify": False,
    }
    assert made["realm"] == [realm]
    assert made["datacenter"] == {
        "migration_type": "secure",
        "migration_network": "10.0.0.0/24",
        "language": "de",
        "crs_ha": "static",
        "crs_ha_auto_rebalance": True,
        "crs_ha_auto_rebalance_margin": 5,
    }
    assert made["backup"] == [
        {
            "id": "nightly", "time": "05:30", "days": ["sat"], "enabled": False, "storage": "local", "mode": "stop",
            "compress": "zstd", "guests": [101, 100], "keep_daily": 7,
        }
    ]  # fmt: skip
    text = import_as_toml(extend_facts(*lines))
    assert "# Left unchanged: realm-sync: corp 6:00\n" in text and "[datacenter]\n# crs: newer=1\n" in text


def test_synced_users_and_groups_are_imported_only_if_referenced() -> None:
    """A realm sync creates hundreds of users and groups, and keeps their names up to date itself."""
    lines = [
        "realm ad: corp",
        "realm domain corp.example.org",
        "realm server1 10.0.0.5",
        "realm sync-defaults-options scope=both",
    ]
    lines += [f"account user:u{number}@corp:1:0:A:B:::" for number in range(500)]
    lines += [
        "account group:all-corp:u1@corp,u2@corp:",
        "account group:ops-corp:u3@corp:",
        "account group:admins:u4@corp:",
    ]
    lines += [
        "account token:u5@corp!ci:0:0::",
        "account acl:1:/vms:u2@corp,@ops-corp,@admins:PVEAuditor:",
        "account user:eva@pve:1:0:Eva::::",
    ]
    facts = extend_facts(*lines)
    made = import_as_dict(facts)
    assert made["user"] == [
        {"name": "u2@corp"}, {"name": "u4@corp"}, {"name": "u5@corp"}, {"name": "eva@pve", "firstname": "Eva"}
    ]  # fmt: skip
    assert [group["name"] for group in made["group"]] == ["ops-corp", "admins"]
    text = import_as_toml(facts)
    # The key would also take u4 out of each group to which a later sync adds it.
    assert 'Member of the groups admins.\nname = "u4@corp"' in text
    assert "\n# Users of corp that no ACL, token or local group refers to, and that are not imported: 497.\n" in text
    assert (
        "\n# Synced groups that no ACL refers to, and that are not imported: 1.\n" in text
        and "# Member of the groups all-corp.\n" in text
    )


def test_undescribed_interface_options_are_named_in_a_comment() -> None:
    text = import_as_toml(
        extend_facts(
            "configured vmbr0 further hwaddress",
            "configured lo further up",
            "configured vmbr0 further up",
            "configured lo further up",
        )
    )
    also = "also has these settings, which are left unchanged:"
    assert f"# vmbr0 {also} hwaddress, up\n# lo {also} up\n" in text


def build_pve_6_facts(*lines: str) -> str:
    old = {"pve 9.0.10": "pve 6.4.15", "debian_version 13.1": "debian_version 10.13"}
    text = extend_facts(*lines)
    for new, value in old.items():
        text = text.replace(new, value)
    return text


VZDUMP_OPTIONS = "--all 1 --mode snapshot --compress lzo --storage local --prune-backups keep-last=3"


@pytest.mark.parametrize(
    ("line", "keys", "comment"),
    [
        (f"0 21 * * * root vzdump --quiet 1 {VZDUMP_OPTIONS}", {"time": "21:00"}, ""),
        (f"5 7 * * 1,7 root #vzdump {VZDUMP_OPTIONS} --mailto ops@example.org",
         {"time": "07:05", "days": ["mon", "sun"], "enabled": False, "mailto": "ops@example.org"}, ""),
        (f"5 7 * * 6 root vzdump 101 100 {VZDUMP_OPTIONS[8:]}", {"time": "07:05", "days": ["sat"], "guests": [101, 100]}, ""),
        (f"0 21 * * 1-5 root vzdump {VZDUMP_OPTIONS}", {"time": "21:00", "days": ["mon", "tue", "wed", "thu", "fri"]}, ""),
        (f"0 21 * * * root vzdump {VZDUMP_OPTIONS.replace('prune-backups keep-last=3', 'maxfiles 3')}", {"time": "21:00"}, ""),
        (f"0 21 * * * root vzdump {VZDUMP_OPTIONS} --stop 1", {"time": "21:00"}, "stop 1"),
        (f"0 21 * * * root vzdump {VZDUMP_OPTIONS} --exclude '9'", {"time": "21:00"}, "exclude = [9]: 9 is out of range for exclude."),
        # Without its guests, the job would be one for all guests.
        (f"0 21 * * * root vzdump 9 {VZDUMP_OPTIONS[8:]}", None, "Left unchanged: backup job1: 9 is out of range for guests."),
        (f"0 21 * * * root vzdump {VZDUMP_OPTIONS[8:]}", None, "Left unchanged: vzdump: 21:00"),
        # No key can express these schedules.
        (f"0 21 * * 5-1 root vzdump {VZDUMP_OPTIONS}", None, "Left unchanged: vzdump: 5-1 21:00"),
        (f"*/15 2 * * * root vzdump {VZDUMP_OPTIONS}", None, "Left unchanged: vzdump: 2:*/15"),
        ("x root vzdump", None, "Left unchanged: vzdump: - root:0x"),
    ],
)  # fmt: skip
def test_vzdump_cron_jobs_are_imported(line: str, keys: dict[str, Any] | None, comment: str) -> None:
    facts = build_pve_6_facts(f"cron {line}")
    rest = {"id": "job1", "mode": "snapshot", "compress": "lzo", "storage": "local", "keep_last": 3}
    assert import_as_dict(facts).get("backup") == (None if keys is None else [rest | keys])
    assert f"\n# {comment}\n" in import_as_toml(facts) if comment else "Left unchanged" not in import_as_toml(facts)


@pytest.mark.parametrize(
    ("schedule", "days"),
    [
        ("21:00", None),
        ("mon..fri 21:00", ["mon", "tue", "wed", "thu", "fri"]),
        ("sat,mon..tue 21:00", ["sat", "mon", "tue"]),
    ],
)
def test_backup_job_is_imported_without_added_defaults(schedule: str, days: list[str] | None) -> None:
    """The web interface omits default values."""
    lines = [f"job schedule {schedule}", "job storage local", "job all 1", "job prune-backups keep-last=3"]
    made = import_as_dict(extend_facts("job vzdump: own", *lines))["backup"]
    assert made == [
        {"id": "own", "time": "21:00", "storage": "local", "keep_last": 3} | ({"days": days} if days else {})
    ]


def test_ceph_network_monitors_pools_and_disks_are_imported() -> None:
    """The web interface stores a node's address as the network, and a disk has many names."""
    text = import_as_toml(
        extend_facts(
            "ceph public 10.10.10.11/24", "ceph cluster 10.10.10.11/24", "ceph mon pve1", "ceph mgr pve1",
            "ceph disk /dev/disk/by-id/ata-A1", "ceph disk /dev/disk/by-id/nvme-B2", "ceph pool guests",
        )
    )  # fmt: skip
    data = tomllib.loads(text)
    assert data["ceph"] == {"network": "10.10.10.0/24", "monitors": ["pve1"], "pools": ["guests"]}
    assert data["node"][0]["ceph_disks"] == ["/dev/disk/by-id/ata-A1", "/dev/disk/by-id/nvme-B2"]


def test_qdevice_is_imported() -> None:
    device = [
        "quorum {",
        "device {",
        "model: net",
        "net {",
        "algorithm: ffsplit",
        "host: 10.0.0.9",
        "tls: on",
        "}",
        "votes: 1",
        "}",
        "}",
    ]
    lines = [*build_corosync_lines("pve1", "pve2"), *(f"corosync {line}" for line in device)]
    assert import_as_dict(build_node_facts(1, *lines), build_node_facts(2, *lines))["qdevice"] == {
        "address": "10.0.0.9"
    }


def test_each_corosync_option_without_a_key_is_named_in_a_comment() -> None:
    quorum = ["quorum {", "provider: corosync_votequorum", "two_node: 1", "}"]
    logging = ["logging {", "debug: on", "to_syslog: <hidden>", "logfile: <hidden>", "}"]
    lines = [*build_corosync_lines("pve1", "pve2"), *(f"corosync {line}" for line in (*quorum, *logging))]
    text = import_as_toml(build_node_facts(1, *lines), build_node_facts(2, *lines))
    named = [line.partition("corosync.conf: ")[2] for line in text.splitlines() if "corosync.conf: " in line]
    assert named == ["quorum.two_node: 1", "logging.debug: on", "logging.logfile: <hidden>"]


@pytest.mark.parametrize(("second_zone", "imported"), [("Europe/Moscow", "Europe/Moscow"), ("Asia/Omsk", None)])
def test_the_time_zone_is_imported_only_if_all_nodes_have_it(second_zone: str, imported: str | None) -> None:
    first, second = (build_node_facts(number, *build_corosync_lines("pve1", "pve2")) for number in (1, 2))
    text = import_as_toml(first, second.replace("Europe/Moscow", second_zone))
    assert tomllib.loads(text)["cluster"].get("timezone") == imported
    assert second_zone in text


def test_a_zone_on_a_fabric_is_named_in_a_comment() -> None:
    lines = ["sdn/zones.cfg vxlan: overlay", "sdn/zones.cfg fabric spine"]
    data: dict[str, object] = {}
    notes = import_section_config_objects(lines, data)
    assert data == {} and "SDN zone overlay, which uses the fabric spine" in notes[()][0]


def test_further_hosts_and_disabled_time_servers_are_imported() -> None:
    facts = extend_facts("extra-host 10.0.0.9 nas", "time-server 10.0.0.5", "other-time-servers disabled")
    imported = tomllib.loads(import_as_toml(facts))
    assert imported["network"]["extra_hosts"] == ["10.0.0.9 nas"]
    assert imported["time"] == {"servers": ["10.0.0.5"], "disable_other_servers": True}


@pytest.mark.parametrize(("in_effect", "imported"), [("b.org a.org", ["a.org", "b.org"]), ("a.org", None), ("", None)])
def test_search_domains_are_imported_only_if_they_are_in_effect(in_effect: str, imported: list[str] | None) -> None:
    configured = ("configured vmbr0 dns-nameservers 10.0.0.1", "configured vmbr0 dns-search a.org b.org")
    network = import_as_dict(extend_facts(*configured, f"search-domains {in_effect}"))["network"]
    assert (network["nameservers"], network.get("search")) == (["10.0.0.1"], imported)


@pytest.mark.parametrize("with_network", [True, False])
def test_an_ipv6_only_node_is_refused_with_the_cause(with_network: bool) -> None:
    facts = parse_facts("x", FACTS.replace("10.0.0.", "fd00::").replace("/24", "/64").encode())
    with pytest.raises(UserError) as refusal:
        format_description([facts], get_builtin_targets(), with_network=with_network)
    assert str(refusal.value) == import_message("no_ipv4", nodes="pve1")


@pytest.mark.parametrize("with_network", [True, False])
def test_an_old_address_in_the_hosts_file_is_named(with_network: bool) -> None:
    facts = parse_facts("x", FACTS.replace("host 10.0.0.11", "host 10.0.0.77").encode())
    with pytest.raises(UserError) as refusal:
        format_description([facts], get_builtin_targets(), with_network=with_network)
    assert str(refusal.value) == import_message("old_host_address", node="pve1", old="10.0.0.77", own="10.0.0.11")


def test_no_kind_of_fact_is_cut() -> None:
    count = 12000
    addresses = [f"10.{100 + number // 250}.{number % 250}.9" for number in range(count)]
    lines = []
    for number, address in enumerate(addresses[:1200]):
        lines += [f"link v{number} kind vlan", f"address v{number} {address}/32 static", f"host {address} h{number}"]
        lines.append(f"route {address}/32 10.0.0.1 vmbr0")
    facts = parse_facts("x", extend_facts(*lines, *(f"firewall {address}" for address in addresses)).encode())
    assert facts.lines["firewall"] == addresses
    assert min(map(len, (facts.links, facts.addresses, facts.hosts, facts.routes))) > 1200
