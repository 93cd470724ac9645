"""An imported description neither gives nor takes access: records of earlier scripts, logins, and groups of realms."""

from __future__ import annotations

import tomllib
from pathlib import Path
from typing import Any

import pytest
from helpers.account_support import make_key
from helpers.import_facts_support import FACTS, extend_facts

from pvegen.commands.import_ import import_description
from pvegen.commands.init import add_schema_line
from pvegen.messages.errors import UserError
from pvegen.probe.description import ImportedDescription, format_description
from pvegen.probe.facts import parse_facts
from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.targets import get_builtin_targets

ANNA, BEN, PROVIDER = map(make_key, ("anna", "ben", "provider"))
CURRENT = "reads records"
LOGINS = (CURRENT, "host-table accounts", "host-table root-keys")
OPENID = [
    f"realm {line}"
    for line in ("openid: sso", "client-id pve", "issuer-url https://login.example.org", "groups-claim groups")
]
LDAP = [f"realm {line}" for line in ("ad: corp", "domain example.org", "server1 10.0.0.9")]


def format_key(key: str, form: str = "plain") -> str:
    return f"{compute_fingerprint(key)} {form} {key}"


def import_nodes(*texts: str, exclusive: bool = False) -> ImportedDescription:
    nodes = [parse_facts("x", text.encode()) for text in texts]
    return format_description(nodes, get_builtin_targets(), exclusive=exclusive)


def import_lines(*lines: str, exclusive: bool = False) -> dict[str, Any]:
    return tomllib.loads(import_nodes(extend_facts(*lines), exclusive=exclusive).text)


def build_member_facts(number: int, *lines: str) -> str:
    corosync = ["totem {", "cluster_name: two", "}", "nodelist {"]
    for one in (1, 2):
        corosync += ["node {", f"name: pve{one}", f"nodeid: {one}", f"ring0_addr: 10.0.0.1{one}", "}"]
    own = FACTS.replace("pve1", f"pve{number}").replace("10.0.0.11", f"10.0.0.1{number}").removesuffix("end\n")
    return own + "\n".join([*(f"corosync {line}" for line in (*corosync, "}")), *lines, "end\n"])


def test_records_are_described_without_the_host_option() -> None:
    found = import_nodes(
        extend_facts(
            *(CURRENT, "store lab", "record password-login disabled", f"record root-keys {format_key(BEN)}"),
            *("record accounts anna", f"record accounts anna/key/{compute_fingerprint(ANNA)}"),
            *("linux-account anna sudo rule", f"linux-account anna key {format_key(ANNA)}"),
            *("record units fail2ban running", "record units dnsmasq masked", "record sysctl vm.swappiness 10"),
            *("record parameter iommu=pt known", "record module-option vfio_pci.ids=10de:1b81 known"),
            *("record module vfio_pci known", "record blacklist nouveau known", "record install sudo install"),
        )
    )
    data = tomllib.loads(found.text)
    assert found.warnings == []
    assert data["ssh"] == {"root_keys": [BEN], "disable_password_login": True}
    assert data["account"] == [{"name": "anna", "sudo": True, "keys": [ANNA]}]
    assert data["service"] == [{"name": "dnsmasq", "state": "masked"}, {"name": "fail2ban"}]
    assert (data["sysctl"], data["packages"]) == ({"vm.swappiness": 10}, {"install": ["sudo"]})
    assert data["kernel"] == {
        "parameters": ["iommu=pt"],
        "modules": ["vfio_pci"],
        "blacklist": ["nouveau"],
        "options": {"vfio_pci": "ids=10de:1b81"},
    }


def test_a_record_of_one_node_is_described_for_that_node_only() -> None:
    records = ["record password-login disabled", "record units fail2ban running", "record sysctl vm.swappiness 1"]
    found = import_nodes(build_member_facts(1, CURRENT), build_member_facts(2, CURRENT, *records))
    data = tomllib.loads(found.text)
    assert data["service"] == [{"name": "fail2ban", "nodes": ["pve2"]}] and found.warnings == []
    assert [node.get("ssh") for node in data["node"]] == [None, {"disable_password_login": True}]
    assert not data.keys() & {"ssh", "sysctl"}


def test_a_recorded_parameter_replaces_the_running_one() -> None:
    lines = (
        "host-table kernel",
        "kernel-parameter iommu=off",
        "kernel-parameter nosmt",
        "record parameter iommu=pt known",
    )
    assert import_lines(*lines)["kernel"] == {"parameters": ["nosmt", "iommu=pt"]}


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("lines", "named"),
    [
        (["record units fail2ban"], "fail2ban"),
        (["record units ssh masked"], "service ssh"),
        (["record sysctl net.ipv4.tcp_fastopen_key"], "tcp_fastopen_key"),
        (["record parameter iscsi_password"], "iscsi_password"),
        (["record accounts anna", "linux-account anna expired with-access"], "account anna"),
        ([f"record root-keys {format_key(ANNA, 'options')}"], compute_fingerprint(ANNA)),
        (["record future-step thing"], "thing"),
    ],
)
def test_a_record_that_cannot_be_described_is_warned_of_first(
    lines: list[str], named: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "facts").write_text(extend_facts(CURRENT, *lines), "utf-8")
    assert import_description([tmp_path / "facts"], (), tmp_path / "cluster.toml", targets=None) == 0
    for text in (capsys.readouterr().err, (tmp_path / "cluster.toml").read_text("utf-8")):
        first, second = text.removeprefix(add_schema_line("")).splitlines()[:2]
        assert "WARNING" in first and named in second and "pve1" in second


def test_the_files_and_repositories_of_an_earlier_description_are_excepted() -> None:
    records = (
        "files /etc/motd",
        "files /etc/my notes",
        "apt-files /etc/apt/auth.conf.d/a:b",
        "repositories /etc/apt/sources.list.d/pvegen-repository-vendor.sources",
        "repositories /etc/apt/keyrings/pvegen-repository-vendor.asc",
        "repositories /etc/apt/keyrings",
        "acme-ca /usr/local/share/ca-certificates/pvegen-acme-default.crt",
    )
    imported = import_nodes(extend_facts(CURRENT, *(f"record {record}" for record in records)))
    assert imported.warnings == []
    assert tomllib.loads(imported.text)["exclusive"]["except"] == [
        "acme-ca/default",
        "file/etc/apt/auth.conf.d/a*b",
        "file/etc/motd",
        "file/etc/my*",
        "repository/vendor",
    ]


def test_older_facts_of_a_managed_node_get_a_warning() -> None:
    assert import_nodes(FACTS).warnings == []
    assert import_nodes(extend_facts(CURRENT, "described-as lab")).warnings == []
    assert "pvegen probe" in import_nodes(extend_facts("described-as lab")).warnings[0]


def test_a_standalone_node_keeps_the_name_of_its_store() -> None:
    text = import_nodes(extend_facts(CURRENT, "store lab", "store older", "described-as older")).text
    assert tomllib.loads(text)["cluster"]["name"] == "lab" and "Keep this name" in text
    assert tomllib.loads(text)["cluster"]["commit_scripts"] is False


def test_an_import_lists_the_access_that_it_has_found() -> None:
    data = import_lines(
        *LOGINS, f"root-key {format_key(ANNA)}", "account user:carl@pam:1:0::::::", "account group:a:::"
    )
    assert data["exclusive"] == {"imported": ["user/carl@pam", f"root-key/{compute_fingerprint(ANNA)}"]}
    assert "exclusive" not in import_lines()


def test_imported_logins_are_exclusive_and_skipped_ones_are_excepted() -> None:
    own, limited = make_key("root@pve1"), make_key("backup")
    both = [
        *LOGINS,
        *(f"root-key {format_key(key)}" for key in (ANNA, own)),
        f"root-key {format_key(limited, 'options')}",
    ]
    both += ["linux-account Build$ uid 1001", "linux-account gone expired closed"]
    first = [f"own-root-key {compute_fingerprint(own)}", "linux-account anna uid 1000", "linux-account ben uid 1002"]
    second = [f"node-root-key {compute_fingerprint(PROVIDER)}", "linux-account ben expired with-access"]
    found = import_nodes(build_member_facts(1, *both, *first), build_member_facts(2, *both, *second), exclusive=True)
    data = tomllib.loads(found.text)
    assert data["ssh"] == {"root_keys": [ANNA]}
    assert [(account["name"], account["nodes"]) for account in data["account"]] == [
        ("anna", ["pve1"]),
        ("ben", ["pve1"]),
    ]
    assert data["exclusive"]["tables"][-2:] == ["account", "ssh.root_keys"]
    keys = sorted(f"root-key/{compute_fingerprint(key)}" for key in (limited, PROVIDER))
    assert data["exclusive"]["except"] == ["account/Build*", "account/ben", *keys]


@pytest.mark.parametrize("lines", [[CURRENT, "record accounts anna"], ["host-table accounts", "host-table root-keys"]])
def test_logins_are_not_exclusive_unless_a_current_probe_has_listed_them_all(lines: list[str]) -> None:
    data = import_lines(*lines, "linux-account anna uid 1000", exclusive=True)
    assert data["account"] and not {"account", "ssh.root_keys"} & set(data["exclusive"]["tables"])


def test_root_keys_are_not_exclusive_if_that_would_leave_no_login() -> None:
    data = import_lines(*LOGINS, "record password-login disabled", exclusive=True)
    assert data["ssh"] == {"disable_password_login": True} and data["exclusive"]["tables"][-1] == "account"


@pytest.mark.parametrize(
    ("line", "named"),
    [
        ("kernel-unsupported softdep mpt3sas in /etc/modprobe.d/vfio.conf", "softdep mpt3sas"),
        ("kernel-inactive intel_iommu", "intel_iommu"),
        ("kernel-unnamed 7", ": 7."),
        ("sysctl-inactive vm.nr_hugepages", "vm.nr_hugepages"),
        ("root-key-unseen authorizedkeyscommand", "authorizedkeyscommand"),
        ("linux-account anna sudoers /etc/sudoers.d/ops", "/etc/sudoers.d/ops"),
        ("linux-account anna group Domain_Admins", "Domain_Admins"),
        ("linux-account anna expires later", "expiry date"),
        (f"linux-account anna shared {format_key(BEN)}", compute_fingerprint(BEN)),
    ],
)
def test_a_skipped_host_setting_is_named_in_a_comment(line: str, named: str) -> None:
    lines = import_nodes(extend_facts(line)).text.splitlines()
    assert [one[0] for one in lines if named in one] == ["#"]


@pytest.mark.parametrize("exclusive", [False, True])
@pytest.mark.parametrize(("realm", "name"), [(OPENID, "sso"), (LDAP, "corp")], ids=["openid", "manual sync"])
def test_a_group_that_a_realm_fills_is_no_membership(realm: list[str], name: str, exclusive: bool) -> None:
    lines = [f"account user:ben@{name}:1:0::::", f"account group:admins-{name}:ben@{name}::", "account group:ops:::"]
    data = import_lines(*realm, *lines, f"account acl:1:/vms:ben@{name}:PVEAuditor:", exclusive=exclusive)
    assert data["user"] == [{"name": f"ben@{name}"}]
    # The node cannot tell that a realm without a sync job fills the group.
    expected = ["member/admins-corp:*"] if exclusive and name == "corp" else None
    assert data.get("exclusive", {}).get("except") == expected


@pytest.mark.parametrize("overwrites", [0, 1])
def test_a_local_group_is_excepted_if_logins_replace_all_groups(overwrites: int) -> None:
    lines = [
        *OPENID,
        f"realm groups-overwrite {overwrites}",
        "account user:ben@sso:1:0::::",
        "account group:ops:ben@sso::",
    ]
    assert import_lines(*lines)["user"] == [{"name": "ben@sso"}]
    data = import_lines(*lines, exclusive=True)
    found = (data["user"][0].get("groups"), data["exclusive"].get("except"))
    assert found == ((None, ["member/ops:ben@sso"]) if overwrites else (["ops"], None))


def test_a_property_that_the_directory_sets_is_not_imported() -> None:
    lines = [*LDAP, "realm sync_attributes expire=shadowExpire", "account user:eva@corp:0:4070908800::::"]
    assert import_lines(*lines, exclusive=True)["user"] == [{"name": "eva@corp", "enable": False}]


def test_a_name_with_a_quote_is_excepted_by_a_pattern() -> None:
    data = import_lines("account user:o'neil@pve:1:0::::", "account acl:1:/:o'neil@pve:PVEAuditor:", exclusive=True)
    assert data["exclusive"]["except"] == ["acl//:o*neil@pve:PVEAuditor", "user/o*neil@pve"]


def test_nothing_is_written_if_a_required_setting_is_invalid(tmp_path: Path) -> None:
    (tmp_path / "facts").write_text(FACTS.replace("10.0.0.11/24", "10.0.0.11/0"), "utf-8")
    with pytest.raises(UserError, match=r"node\.address: 10\.0\.0\.11/0 .*PVE317"):
        import_description([tmp_path / "facts"], (), tmp_path / "cluster.toml", targets=None)
    assert not (tmp_path / "cluster.toml").exists()
