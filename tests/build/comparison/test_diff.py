"""Tests how `pvegen diff` reports changed keys, nodes and tables, and which edits are not changes."""

from __future__ import annotations

import hashlib
import json
import re
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from helpers import workstation
from helpers.diff_support import compare_views, flatten_effects, format_comparison
from helpers.formats import remove_commit_scripts
from helpers.messages import has_command_message
from scripts.acme_support import ACCOUNT, BY_DNS, BY_HTTP, PLUGIN
from scripts.disks_support import format_pool_table

from pvegen import __version__, targets
from pvegen.comparison import variants as vary
from pvegen.comparison.baseline import Baseline
from pvegen.comparison.change_report import format_diff_markdown, format_diff_text
from pvegen.comparison.compare import Change, Comparison, Effect
from pvegen.comparison.report import DiffReport
from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.messages import catalogue
from pvegen.script.risks import Risk
from pvegen.shell.steps import load_step_metadata
from pvegen.tables.access.model import Realm
from pvegen.tables.access.permissions import list_holders
from pvegen.tables.jobs.model import Backup, Datacenter
from pvegen.tables.storage.model import Storage

pytestmark = pytest.mark.not_quick

# Only pve-9 supports every key of this description.
RICH = (workstation.ROOT / "tests" / "golden" / "rich.toml").read_text("utf-8").replace('"alt-p11"', '"pve-9"')
WITH_CLUSTER_TABLES = (workstation.ROOT / "tests" / "fixtures" / "descriptions" / "whole_cluster.toml").read_text(
    "utf-8"
)
# The keys that the fixture leaves out, by the line that they follow.
FURTHER_KEYS = {
    'name = "prometheus"\n': "privsep = true\n",
    'comment = "The shop"\n': "auto-rebalance = false\n",
    'type = "evpn"\ncontroller = "evpn"\n': (
        'bgp-mode = "internal"\npeer-group-name = "VTEP"\nroute-map-in = "a"\nroute-map-out = "b"\nnodes = ["pve1"]\n'
    ),
    'type = "evpn"\nzone = "evpn"\n': 'secondary-controllers = ["evpn"]\n',
    'type = "simple"\nzone = "simple"\n': "dedicated-vrf = true\n",
    'comment = "To the second room"\n': "skip-freeze-fs = true\n",
    "next_id_upper = 2000\n": "next_id_unique = true\nnext_id_enforce = true\n",
}
for line, keys in FURTHER_KEYS.items():
    WITH_CLUSTER_TABLES = WITH_CLUSTER_TABLES.replace(line, line + keys, 1)
WITH_POOLS = (
    workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    + format_pool_table("zfs", "tank", "ab", raidlevel="mirror", add_storage=False)
    + format_pool_table("lvmthin", "fast", "c", add_storage=False)
    + format_pool_table("directory", "files", "d", add_storage=False)
    + '[[dataset]]\nname = "tank/media"\n'
)
WITH_CEPH = workstation.describe_small_cluster(target="pve-9") + (
    '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1", "pve2"]\nmetadata_servers = ["pve1"]\n[[ceph.fs]]\nname = "files"\n'
    '[[ceph.pool]]\nname = "fast"\nsize = 3\nmin_size = 2\npg_autoscale_mode = "warn"\ndevice_class = "ssd"\n'
    '[[node.osd]]\ndev = "/dev/disk/by-id/ata-one"\ndb_dev = "/dev/disk/by-id/nvme-db"\nwal_dev = "/dev/disk/by-id/nvme-wal"\n'
    "[ceph.config]\nglobal.osd_scrub_auto_repair = true\nmon.mon_clock_drift_allowed = 0.5\nmgr.mon_target_pg_per_osd = 200\n"
    'osd.osd_mclock_profile = "balanced"\nmds.mds_cache_memory_limit = "8GiB"\n'
)
WITH_OPTIONS = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]) + (
    '[datacenter]\ntag_style_shape = "full"\n[[realm]]\nname = "corp"\ntype = "ad"\nmode = "ldap"\ndomain = "example.org"\n'
    'server1 = "10.0.0.9"\nsslversion = "tlsv1_3"\n[[backup]]\nid = "job"\nstorage = "pbs"\ntime = "02:00"\nionice = 8\n'
    '[[storage]]\nid = "pbs"\ntype = "pbs"\nserver = "10.0.0.9"\ndatastore = "main"\nusername = "pve@pbs"\n'
    "encrypt = true\nmax_protected_backups = 9\n"
)
WITH_ACME = (
    workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    + BY_HTTP
    + "acme.order = false\n"
    + BY_DNS
    + ACCOUNT
    + PLUGIN
)
WITH_EXCLUSIVE = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]) + (
    '[[user]]\nname = "ci@pve"\nneeds_password = false\n[exclusive]\ntables = ["user"]\nexcept = ["user/a@pve"]\n'
)
WITH_FILES = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]) + (
    '[[file]]\npath = "/etc/motd"\ncontent = "a"\n'
)
WITH_STORAGES = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"]) + (
    '[[storage]]\nid = "images"\ntype = "dir"\npath = "/srv/images"\ncontent = ["iso"]\n'
    f'[[storage.download]]\nurl = "http://10.0.0.9/a.iso"\nfilename = "b.iso"\nsha256 = "{"a" * 64}"\n'
    '[[storage]]\nid = "san"\ntype = "zfs"\nportal = "10.0.0.9"\ntarget = "iqn.2004-05.org.example:disks"\n'
    'pool = "tank"\niscsiprovider = "iet"\nblocksize = "16k"\n'
    '[[storage]]\nid = "array"\ntype = "nvmeof"\nportals = ["10.0.0.9"]\nsubsysnqn = "nqn.2014-08.org.example:a"\n'
    '[[sdn.zone]]\nzone = "red"\ntype = "simple"\ndedicated_vrf = true\nroute = ["prefix=10.2.0.0/16,iface=web"]\n'
)
WITH_PACKAGES = workstation.describe_small_cluster(target="alt-p11", nodes=["pve1"]) + (
    '[[packages.repository]]\nname = "own"\nurl = "http://10.0.0.9/own"\nsigner = "p11"\n'
)
WITH_HOST_TABLES = workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]) + (
    '[sysctl]\n"vm.swappiness" = 10\n[[account]]\nname = "anna"\n[[service]]\nname = "fail2ban"\n'
    '[[linux_group]]\nname = "developers"\n'
    '[[step]]\nname = "own"\nscript = "own.sh"\nvalues = { limit = 1 }\n'
    '[firewall]\nmanagement = ["10.0.5.0/24"]\nalias = [{ name = "one", cidr = "10.0.0.20" }]\n'
    'ipset = [{ name = "some", cidr = ["10.0.0.21"] }]\ngroup = [{ name = "web" }]\n'
    'rule = [{ type = "in", action = "ACCEPT", proto = "tcp" }]\n'
)
HOST_TABLES = (
    "Description",
    "Account",
    "LinuxGroup",
    "Service",
    "SiteStep",
    "FirewallAlias",
    "FirewallIpset",
    "FirewallGroup",
    "FirewallRule",
)
MYPVE = (workstation.ROOT / "examples" / "mypve.toml").read_text("utf-8")


def list_model_keys(table: type[Table] = Description) -> set[tuple[str, str]]:
    """Returns the table and name of every key in the format that holds a value."""
    found = set()
    for name, key in table.KEYS.items():
        found |= list_model_keys(key.kind) if isinstance(key.kind, type) else {(table.__name__, name)}
    return found


def get_table_name(description: Description, path: vary.Path) -> str:
    """Returns the name of the table that contains a key."""
    now: Any = description
    for part in path[:-1]:
        now = now[part] if isinstance(part, int) else getattr(now, part)
    return type(now).__name__


@pytest.fixture(scope="module")
def rich(tmp_path_factory: pytest.TempPathFactory) -> View:
    return workstation.load_view_from_text(RICH, tmp_path_factory.mktemp("rich"))


def check_changed_keys_are_reported(
    rich: View, own: bool = False, once: bool = False, only: Sequence[str] = ()
) -> set[tuple[str, str]]:
    """Changes each key and checks that diff reports it, with nodes and risk if the scripts differ. Returns the keys.

    `once` changes each key only in the first table of its kind. `own` skips the tables that every description has,
    and keys that this description does not set. `only` lists the tables to change; the default is all.
    """
    right = {script.node: script.text for script in workstation.render_scripts(rich)}
    seen = set()
    for leaf in vary.list_leaf_keys(rich.description):
        if own and (
            leaf.path[0] in ("cluster", "network", "time", "ssh", "limits", "node") or leaf.value in (None, ())
        ):
            continue
        table = get_table_name(rich.description, leaf.path)
        if (once and (table, leaf.path[-1]) in seen) or (only and table not in only):
            continue
        for changed in vary.generate_description_variants(rich.description, leaf):
            seen.add((table, leaf.path[-1]))
            # No other format is built. test_diff_removals.py tests the move from them.
            if leaf.path in (("cluster", "target"), ("format",)):
                continue
            view = derive_cluster_settings(changed)
            comparison = compare_views(rich, view)
            report = format_comparison(comparison, rich)
            key = [one for one in comparison.changes if one.key.split(".")[-1] == leaf.path[-1]]
            identifiers = ("name", "parent", "id", "network", "to", "domain", "user", "sid", "rule", "group", "dev")
            identifiers += ("path",) * (table in ("File", "Acl")) + ("filename",)
            is_sdn_id = leaf.path[0] == "sdn" and leaf.path[-1] == leaf.path[1]
            if (leaf.path[-1] in identifiers or is_sdn_id) and table not in ("Cluster",):
                # Changing the key that identifies a table makes it a different table.
                kinds = {one.kind for one in comparison.changes}
                # A renamed node keeps its address, so it is still the same node.
                wanted = {"renamed"} if (table, leaf.path[-1]) == ("Node", "name") else {"added", "removed"}
                assert wanted <= kinds or key, (leaf.path, report)
            elif table == "Acl" and leaf.path[-1] in ("groups", "users", "tokens"):
                # Each holder has a permission of its own.
                was, now = (set(list_holders(one.description.acl[int(leaf.path[1])])) for one in (rich, view))
                assert {(one.kind, one.name.rpartition(":")[2]) for one in comparison.changes} == {
                    ("added" if holder in now else "removed", holder) for holder in was ^ now
                }
            else:
                count = len(list_holders(rich.description.acl[int(leaf.path[1])])) if table == "Acl" else 1
                assert [one.kind for one in key] == ["changed"] * count, (leaf.path, report)
                # A map has a line for each changed entry.
                assert f"{key[0].name}: " in report or f'{key[0].name}."' in report
            made = {script.node: script.text for script in workstation.render_scripts(view)}
            differing = {node for node in made if made[node] != right.get(node)}
            # A node that loses a step of the site, a Linux group or a dataset has nothing to do.
            is_left = leaf.path[::2] in (("step", "nodes"), ("linux_group", "nodes"), ("dataset", "nodes"))
            assert set(comparison.run) == (set() if is_left else differing), leaf.path
            effects = {node for one in comparison.changes for effect in one.effects for node in effect.nodes}
            assert differing - set(comparison.added) <= effects, (leaf.path, report)
            assert all(effect.risk != "none" for one in comparison.changes for effect in one.effects)
    return seen


@pytest.mark.weekly
@pytest.mark.slow
def test_every_key_of_the_format_is_reported_with_its_risk(rich: View, tmp_path: Path) -> None:
    seen = check_changed_keys_are_reported(rich, once=True) | check_changed_keys_are_reported(
        workstation.load_view_from_text(WITH_CLUSTER_TABLES, tmp_path), own=True, once=True
    )
    seen |= check_changed_keys_are_reported(
        workstation.load_view_from_text(WITH_POOLS, tmp_path), only=("Zfs", "LvmThin", "Directory", "Dataset")
    )
    seen |= check_changed_keys_are_reported(
        workstation.load_view_from_text(WITH_CEPH, tmp_path),
        only=("CephPool", "ErasureCoding", "CephConfig", "CephFs", "Osd"),
    )
    seen |= check_changed_keys_are_reported(workstation.load_view_from_text(WITH_OPTIONS, tmp_path), own=True)
    seen |= check_changed_keys_are_reported(
        workstation.load_view_from_text(WITH_ACME, tmp_path), only=("AcmeAccount", "NodeAcme", "AcmeDomain")
    )
    seen |= check_changed_keys_are_reported(
        workstation.load_view_from_text(WITH_EXCLUSIVE, tmp_path), own=True, only=("User", "Exclusive")
    )
    seen |= check_changed_keys_are_reported(workstation.load_view_from_text(WITH_FILES, tmp_path), only=("File",))
    seen |= check_changed_keys_are_reported(workstation.load_view_from_text(WITH_STORAGES, tmp_path), own=True)
    seen |= check_changed_keys_are_reported(
        workstation.load_view_from_text(WITH_PACKAGES, tmp_path), only=("Repository",)
    )
    (tmp_path / "own.sh").write_text("true\n", "utf-8")
    seen |= check_changed_keys_are_reported(
        workstation.load_view_from_text(WITH_HOST_TABLES, tmp_path), only=HOST_TABLES
    )
    # Proxmox VE 9 has no groups for high availability.
    gone = {key for key in list_model_keys() if key[0] == "HaGroup" or key == ("HaResource", "group")}
    one_value = {("SdnDns", "type"), ("SdnZone", "dhcp")}
    # These are all handled alike, so one key of each table stands for the others.
    declared = {(table.__name__, name) for table in (Storage, Realm, Backup, Datacenter) for name in table.OPTIONS}
    assert {table for table, _ in seen & declared} == {table for table, _ in declared}
    assert ("Datacenter", "unset") in seen
    declared |= {key for key in list_model_keys() if key[1] == "unset"}
    without_effect = {("Description", "include")}
    assert list_model_keys() - seen - gone - one_value - declared == without_effect


def test_every_risk_has_a_message_and_every_step_has_metadata() -> None:
    words = catalogue.load_catalogue().get_message_section("review")
    assert {f"risk_{risk}" for risk in Risk} - words.keys() == {"risk_none"}
    steps = {
        step.name
        for path in workstation.EXAMPLES
        for view in [workstation.load_view(path)]
        for script in workstation.plan_node_scripts(view, targets.load_builtin_target(view.description.cluster.target))
        for step in script.steps
    }
    assert steps - load_step_metadata().keys() == set()


# ------------------------------------------------------------ messages and risks


@pytest.fixture
def project(tmp_path: Path) -> Path:
    """Returns a folder with a description and its build."""
    return workstation.write_build(MYPVE, tmp_path)


def edit_description(project: Path, *pairs: tuple[str, str]) -> None:
    path = project / "cluster.toml"
    text = path.read_text("utf-8")
    for old, new in pairs:
        assert old in text
        text = text.replace(old, new)
    path.write_text(text, "utf-8")


def run_diff(project: Path, *arguments: str, status: int = 0) -> str:
    done = workstation.run_pvegen("diff", *arguments, cwd=project)
    assert (done.returncode, done.stderr) == (status, "")
    return done.stdout


def test_a_changed_node_address_is_reported_with_its_effects(project: Path) -> None:
    edit_description(project, ("10.0.0.252/24", "10.0.0.62/24"))
    lines = run_diff(project).splitlines()
    change = '    node[pve2].address: "10.0.0.252/24" → "10.0.0.62/24"'
    assert lines[2].startswith("Risk: needs manual steps on a cluster member")
    assert lines[3:5] == ["  pve2: join (pvecm add)", change]
    assert lines[6].startswith("Risk: the link drops")
    assert lines[7:9] == ["  pve2: bridge (network)", change]
    assert "Risk: harmless" not in lines
    assert lines[-2:] == [
        "Scripts to run, in this order: pve1.sh, pve2.sh",
        "This change requires manual steps, in a fixed order. `pvegen diff --runbook change` writes the procedure.",
    ]


def test_the_suggested_runbook_command_works_as_printed(project: Path) -> None:
    """The Markdown output has it too, for readers who see only the pull request comment."""
    create_repository(project, ["add", "cluster.toml"])
    edit_description(project, ("10.0.0.252/24", "10.0.0.62/24"))
    (project / "a b.toml").write_text((project / "cluster.toml").read_text("utf-8"), "utf-8")
    shown = run_diff(project, "--against", "cluster.toml", "--format", "markdown", "a b.toml")
    assert "--runbook" not in shown
    shown = run_diff(project, "--since", "HEAD", "--format", "markdown")
    call = re.search(r"`(pvegen diff .*)`", shown)
    assert call and call[1] == "pvegen diff --since HEAD --runbook change"
    assert workstation.run_pvegen(*call[1].split()[1:], cwd=project).returncode == 0
    assert (project / "change" / "CHANGE.md").is_file()


def test_a_long_list_of_nodes_is_truncated_with_a_count() -> None:
    effects = [Effect("names", "harmless", [f"pve{number}" for number in range(1, 41)])]
    one = Change("changed", "cluster.domain", "a", "b", effects)
    shown = format_diff_text(DiffReport(Baseline("old", None), "new", Comparison([one], [], [], [])), colour=False)
    assert "pve11, pve12 and 28 more: names (entries in /etc/hosts)\n" in shown


def test_a_changed_cluster_name_is_reported_as_refused(project: Path) -> None:
    edit_description(project, ('name = "mypve"', 'name = "yours"'))
    shown = run_diff(project)
    assert 'cluster.name: "mypve" → "yours"' in shown
    assert re.search(r"pve1.*create \(pvecm create\).*: refused: this cannot be changed", flatten_effects(shown))


def test_a_later_release_is_an_upgrade_and_another_distribution_is_refused(project: Path) -> None:
    edit_description(project, ('target = "alt-p8"', 'target = "pve-8"'))
    shown = run_diff(project)
    assert re.search(r"pve1, pve2: host \(.*: refused: this cannot be changed", flatten_effects(shown))
    assert workstation.run_pvegen("build", "--no-lint", cwd=project).returncode == 0
    edit_description(project, ('target = "pve-8"', 'target = "pve-9"'))
    shown = run_diff(project)
    assert re.search(r"pve1, pve2: host \(.*: the nodes must be upgraded first", flatten_effects(shown))
    assert "refused" not in shown and "`pvegen diff --runbook change` writes the procedure" in shown


def test_a_changed_token_coefficient_applies_only_at_cluster_creation(project: Path) -> None:
    """pvecm sets it when it creates a cluster. On a running cluster, verify reports a different value."""
    edit_description(project, ('target = "alt-p8"', 'target = "pve-9"\ntoken_coefficient = 200'))
    assert workstation.run_pvegen("build", "--no-lint", cwd=project).returncode == 0
    edit_description(project, ("token_coefficient = 200", "token_coefficient = 650"))
    message = "set only when the cluster is created; on a running cluster, apply and verify report a different value"
    assert f"  pve1: create (pvecm create): {message}" in flatten_effects(run_diff(project))
    edit_description(project, ("token_coefficient = 650", ""))
    assert "  pve1: create (pvecm create): the node scripts apply it only to nodes that have not" in flatten_effects(
        run_diff(project)
    )


def test_deleted_groups_and_acls_are_reported_as_removals(project: Path) -> None:
    group = '[[group]]\nname = "{0}"\n[[acl]]\npath = "/"\ngroups = ["{0}"]\nroles = ["PVEAdmin", "PVEAuditor"]\n'
    other = project / "other.toml"
    text = (project / "cluster.toml").read_text("utf-8") + group.format("admins")
    other.write_text(text + group.format("guests"), "utf-8")
    (project / "cluster.toml").write_text(text, "utf-8")
    shown = run_diff(project, "--against", "other.toml")
    assert set(re.findall(r"(\S+): no longer described", shown)) == {"group/guests", "acl//:@guests"}
    assert flatten_effects(shown).startswith("  pve1: exclusive (the removal of users, storages and other objects)")
    assert "the group guests loses PVEAdmin on /" in shown
    assert "left unchanged" not in shown
    # A role that is removed from a described ACL is revoked.
    edit_description(project, ('"PVEAdmin", ', ""))
    assert "who can log in to Proxmox VE" in run_diff(project, "--against", "other.toml")


def test_a_deleted_time_table_is_not_reported_as_left_unchanged(project: Path) -> None:
    time = '[time]\nservers = ["10.0.0.9"]\ndisable_other_servers = true\n'
    (project / "other.toml").write_text((project / "cluster.toml").read_text("utf-8") + time)
    report = json.loads(run_diff(project, "--against", "other.toml", "--format", "json"))
    assert report["run"] and report["dropped"] == []
    assert "left" not in {change["risk"] for change in report["changes"]}


def test_a_removed_key_is_reported_as_left_unchanged(project: Path) -> None:
    text = (project / "cluster.toml").read_text("utf-8") + '[time]\nservers = ["10.0.0.9"]\n'
    (project / "other.toml").write_text(text + "disable_other_servers = true\n")
    (project / "cluster.toml").write_text(text)
    edit_description(project, ('timezone = "Europe/Moscow"\n', ""))
    report = json.loads(run_diff(project, "--against", "other.toml", "--format", "json"))
    assert {change["key"]: change["risk"] for change in report["changes"]} == {
        "cluster.timezone": "left", "time.disable_other_servers": "left"
    }  # fmt: skip
    assert report["run"] == []
    assert "left unchanged: no script removes it" in run_diff(project, "--against", "other.toml")


def test_a_deleted_web_table_is_reported_as_left_unchanged(project: Path) -> None:
    """The nodes keep their access list, so a reviewer must not expect the web interface to open."""
    text = (project / "cluster.toml").read_text("utf-8")
    (project / "other.toml").write_text(text + '[web]\nallow = ["10.0.0.0/24"]\n')
    report = json.loads(run_diff(project, "--against", "other.toml", "--format", "json"))
    assert {change["key"]: change["risk"] for change in report["changes"]} == {"web.allow": "left"}
    assert report["run"] == []


def test_a_changed_limit_is_harmless(project: Path) -> None:
    edit_description(project, ("[network]", "[limits]\njoin = 700\n\n[network]"))
    report = json.loads(run_diff(project, "--format", "json"))
    assert report["risk"] == "harmless" and report["run"] == ["pve1", "pve2"]
    assert [(one["key"], one["old"], one["new"]) for one in report["changes"]] == [("limits.join", 600, 700)]


def test_a_second_node_makes_both_nodes_members_irreversibly(tmp_path: Path) -> None:
    for name, nodes in {"old.toml": ["pve1"], "cluster.toml": ["pve1", "pve2"]}.items():
        (tmp_path / name).write_text(workstation.describe_small_cluster(target="pve-9", nodes=nodes), "utf-8")
    report = json.loads(run_diff(tmp_path, "--against", "old.toml", "--format", "json"))
    effects = [effect for change in report["changes"] for effect in change["effects"] if effect["risk"] == "joins"]
    assert report["risk"] == "joins"
    assert [(effect["step"], effect["nodes"]) for effect in effects] == [("create", ["pve1"]), ("join", ["pve2"])]


def test_added_and_removed_nodes_are_reported(project: Path) -> None:
    third = '\n[[node]]\nname = "pve3"\naddress = "10.0.0.253/24"\nnic = "eth0"\n'
    (project / "three.toml").write_text(MYPVE + third, "utf-8")
    shown = run_diff(project, "three.toml")
    assert "node[pve3]: added" in shown and has_command_message(shown, "review", "new_node", node="pve3")
    assert "a join replaces its /etc/pve\n  pve3: join (pvecm add)\n    node[pve3]: added, with address = " in shown
    [change] = json.loads(run_diff(project, "three.toml", "--format", "json"))["changes"]
    for step in ("bridge", "names"):
        assert {"step": step, "risk": "harmless", "nodes": ["pve1", "pve2"]} in change["effects"]
    assert "in this order: pve1.sh, pve2.sh, pve3.sh" in shown
    shown = run_diff(project, "--against", "three.toml")
    assert "node[pve3]: no longer described" in shown and "`pvecm delnode pve3`" in shown
    assert "Risk: harmless" not in shown
    assert json.loads(run_diff(project, "--against", "three.toml", "--format", "json"))["risk"] == "leaves"


def test_a_node_with_a_new_name_is_reported_as_renamed(project: Path) -> None:
    """The node is recognized by its address, and its other differences are reported too."""
    edit_description(project, ('name = "pve2"', 'name = "store2"'))
    shown = run_diff(project)
    assert 'node[pve2]: renamed to "store2"' in shown
    assert "  store2: host (host requirements): runs only on a machine with the new host name." in flatten_effects(
        shown
    )
    assert "A member cannot be renamed" in shown
    assert not any(word in shown for word in ("removed", "added", "no longer described", "run its complete script"))
    assert "in this order: pve1.sh, store2.sh" in shown


def test_a_rename_and_an_address_change_of_another_node_are_reported_separately(project: Path) -> None:
    """A node with both a new name and a new address counts as a different node."""
    edit_description(project, ('name = "pve2"', 'name = "store2"'), ("10.0.0.251/24", "10.0.0.61/24"))
    report = json.loads(run_diff(project, "--format", "json"))
    assert [(one["kind"], one["key"], one["risk"]) for one in report["changes"]] == [
        ("renamed", "node[pve2]", "renamed"), ("changed", "node[pve1].address", "member"),
    ]  # fmt: skip
    assert (report["added"], report["removed"]) == ([], [])
    edit_description(project, ("10.0.0.252/24", "10.0.0.62/24"))
    report = json.loads(run_diff(project, "--format", "json"))
    assert (report["added"], report["removed"]) == (["store2"], ["pve2"])


def test_references_to_a_renamed_node_are_not_separate_changes(project: Path) -> None:
    third = '\n[[node]]\nname = "pve3"\naddress = "10.0.0.253/24"\nnic = "eth0"\njoins = "pve2"\n'
    (project / "old.toml").write_text(MYPVE + third, "utf-8")
    (project / "new.toml").write_text((MYPVE + third).replace('"pve2"', '"store2"'), "utf-8")
    report = json.loads(run_diff(project, "new.toml", "--against", "old.toml", "--format", "json"))
    assert [one["key"] for one in report["changes"]] == ["node[pve2]"]
    assert {"step": "join", "risk": "joining", "nodes": ["pve3"]} in report["changes"][0]["effects"]


def test_a_changed_node_order_is_reported(project: Path) -> None:
    """The first node creates the cluster, although no key says so."""
    first, second = MYPVE.index("[[node]]"), MYPVE.rindex("[[node]]")
    text = MYPVE[:first] + MYPVE[second:].rstrip("\n") + "\n\n" + MYPVE[first:second]
    (project / "cluster.toml").write_text(text, "utf-8")
    shown = run_diff(project)
    assert "the order of nodes or tables changed" in shown and "create (pvecm create)" in shown
    assert "in this order: pve2.sh, pve1.sh" in shown


def test_a_reformatted_description_is_no_change(project: Path) -> None:
    text = re.sub(r"#.*", "", MYPVE).replace('domain = "localdomain"', "").replace("\n\n", "\n")
    text = text.replace("[network]\n", "[network]\nbridge_name = 'vmbr0'   # as ever\n")
    (project / "cluster.toml").write_text(text, "utf-8")
    assert run_diff(project).startswith(
        "cluster.toml and dist/mypve describe the same cluster: nothing changes on any node.\n"
    )
    assert run_diff(project, "--exit-code") != ""


@pytest.mark.parametrize("version", ["0.1.0", "0.2.0"])
def test_defaults_recorded_in_released_manifests_are_no_change(tmp_path: Path, version: str) -> None:
    folder = tmp_path / "dist" / "trio"
    folder.mkdir(parents=True)
    manifest = (workstation.ROOT / f"tests/fixtures/manifest-{version}.toml").read_text("utf-8")
    (folder / "manifest.toml").write_text(manifest, "utf-8")
    for number in (1, 2, 3):
        (folder / f"pve{number}.sh").touch()
    trio = (workstation.ROOT / "examples" / "trio.toml").read_text("utf-8")
    # The only table and key that those releases did not know.
    assert "\n[watch]\n" in trio
    trio = remove_commit_scripts(trio.replace("\n[watch]\n", "\n"))
    (tmp_path / "cluster.toml").write_text(trio, "utf-8")
    assert "format: 1 → 3" in run_diff(tmp_path)
    assert [change["key"] for change in json.loads(run_diff(tmp_path, "--format", "json"))["changes"]] == ["format"]
    edit_description(tmp_path, ('mode = "802.3ad"', 'mode = "802.3ad"\nmiimon = 200'))
    assert "miimon: 100 → 200" in run_diff(tmp_path)


def test_a_different_runtime_is_reported_separately_from_description_changes(project: Path) -> None:
    """Scripts that differ only in the pvegen version do not change the cluster and do not need to be run."""
    script, manifest = project / "dist/mypve/pve2.sh", project / "dist/mypve/manifest.toml"
    old = script.read_bytes()
    new = workstation.replace_version(old, "0.0.9")
    script.write_bytes(new)
    text = manifest.read_text("utf-8").replace(f'pvegen = "{__version__}"', 'pvegen = "0.0.9"')
    manifest.write_text(text.replace(hashlib.sha256(old).hexdigest(), hashlib.sha256(new).hexdigest()), "utf-8")
    shown = run_diff(project)
    assert "describe the same cluster" in shown and not has_command_message(shown, "review", "own_changed")
    assert has_command_message(shown, "review", "other_pvegen", version="0.0.9", this=__version__)
    report = json.loads(run_diff(project, "--format", "json"))
    assert (report["hands_changed"], report["chapters_changed"]) == (False, [])
    assert (report["built_otherwise"], report["own_parts_changed"]) == (["pve2.sh"], [])
    assert report["runtime_changed"] is True
    edit_description(project, ("Europe/Moscow", "Europe/Oslo"))
    shown = run_diff(project)
    assert 'cluster.timezone: "Europe/Moscow" → "Europe/Oslo"' in shown and "built by pvegen 0.0.9" in shown


@pytest.mark.parametrize(
    ("line", "changes_state", "chapters"),
    [("same() {", False, []), ("set_unit() {", True, []), ("call_admit() {", False, ["admission"])],
)
def test_changes_to_state_changing_code_are_distinguished_from_read_only_code(
    project: Path, line: str, changes_state: bool, chapters: list[str]
) -> None:
    path = project / "dist/mypve/pve1.sh"
    path.write_text(path.read_text("utf-8").replace(f"\n{line}\n", f"\n{line}\n    :\n"), "utf-8")
    assert "The shared code has changed." in run_diff(project)
    report = json.loads(run_diff(project, "--format", "json"))
    assert (report["hands_changed"], report["chapters_changed"], report["own_parts_changed"]) == (
        changes_state,
        chapters,
        [],
    )


def test_changed_node_specific_code_is_distinguished_from_a_changed_runtime(project: Path) -> None:
    path = project / "dist/mypve/pve2.sh"
    path.write_text(path.read_text("utf-8").replace("\nstep_host() {", "\n# more\nstep_host() {"), "utf-8")
    shown = run_diff(project)
    assert "The node-specific code has changed in: pve2.sh" in shown and "runtime" not in shown
    assert json.loads(run_diff(project, "--format", "json"))["runtime_changed"] is False


def create_repository(project: Path, *first: list[str]) -> None:
    """Creates a git repository, runs these git commands in it, and makes one commit."""
    git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"]
    for words in (["init", "-q"], *first, ["commit", "-q", "--allow-empty", "-m", "first"]):
        subprocess.run([*git, *words], cwd=project, check=True)


def test_since_compares_with_a_git_revision(project: Path) -> None:
    create_repository(project, ["add", "cluster.toml"])
    edit_description(project, ("Europe/Moscow", "Europe/Oslo"))
    assert "Changes from HEAD:cluster.toml to cluster.toml:" in run_diff(
        project, "--since", "HEAD", "--exit-code", status=4
    )
    done = workstation.run_pvegen("diff", "--since", "nowhere", cwd=project)
    assert done.returncode == 1 and "git cannot find nowhere:cluster.toml" in done.stderr
    done = workstation.run_pvegen("diff", "--since", "--output=stray", cwd=project)
    assert done.returncode == 1 and not (project / "stray").exists()


def test_since_works_in_a_git_hook(project: Path) -> None:
    """git gives a hook the repository path relative to the top folder, but pvegen runs git in a subfolder."""
    (project / "site").mkdir()
    (project / "cluster.toml").rename(project / "site" / "cluster.toml")
    create_repository(project, ["add", "site"])
    edit_description(project / "site", ("Europe/Moscow", "Europe/Oslo"))
    hook = {"GIT_DIR": ".git", "GIT_INDEX_FILE": ".git/index"}
    done = workstation.run_pvegen("diff", "--since", "HEAD", "site/cluster.toml", cwd=project, env=hook)
    assert (done.returncode, done.stderr) == (0, "") and "Europe/Oslo" in done.stdout


def test_a_description_missing_from_the_revision_is_reported_as_new(project: Path) -> None:
    """This is the case in the pull request that adds the description."""
    create_repository(project)
    shown = run_diff(project, "--since", "HEAD", "--exit-code", status=4)
    assert shown.startswith("cluster.toml is new: there is no HEAD:cluster.toml.\n\n") and "PVE903" in shown
    assert has_command_message(shown, "review", "new_node", node="pve1")
    assert has_command_message(shown, "review", "new_node", node="pve2")
    assert shown.endswith("Scripts to run, in this order: pve1.sh, pve2.sh\n")
    assert run_diff(project, "--since", "HEAD", "--format", "markdown").startswith("cluster.toml is new: ")
    assert json.loads(run_diff(project, "--since", "HEAD", "--format", "json"))["added"] == ["pve1", "pve2"]


@pytest.mark.parametrize(("named", "within"), [("dist/mypve", "."), (".", "dist/mypve")])
def test_dist_accepts_the_folder_of_a_single_cluster(project: Path, named: str, within: str) -> None:
    done = workstation.run_pvegen("diff", "--dist", named, str(project / "cluster.toml"), cwd=project / within)
    assert (done.returncode, done.stderr) == (0, "") and "nothing changes on any node" in done.stdout


def test_a_missing_build_is_reported_with_a_hint_to_build_first(project: Path) -> None:
    done = workstation.run_pvegen("diff", "--dist", "nowhere", cwd=project)
    assert (
        done.returncode == 1 and "nowhere/ contains no build to compare with. Run `pvegen build` first" in done.stderr
    )


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("\n[stated]\n", "\n[stated_not]\n", "did not record the description"),
        ('timezone = "Europe/Moscow"', 'timezone = "Europe/Oslo"', "was edited"),
        ("[stated.ssh]", "[stated.ssh]\nnew_key = 1", "this pvegen cannot read the description"),
        ("format = 1\npvegen", "format = 2\npvegen", "is not a valid manifest"),
    ],
)
def test_an_unusable_manifest_is_reported(project: Path, old: str, new: str, message: str) -> None:
    manifest = project / "dist/mypve/manifest.toml"
    text = manifest.read_text("utf-8")
    assert old in text
    text = text.replace("[stated", "[stated_not") if "stated_not" in new else text.replace(old, new)
    manifest.write_text(text, "utf-8")
    done = workstation.run_pvegen("diff", cwd=project)
    assert (done.returncode, done.stdout) == (1, "") and message in done.stderr, done.stderr


def test_since_and_against_are_mutually_exclusive(project: Path) -> None:
    done = workstation.run_pvegen("diff", "--since", "HEAD", "--against", "x.toml", cwd=project)
    assert done.returncode == 2 and "give one of them" in done.stderr


def test_markdown_output_is_escaped_and_colour_is_optional(rich: View) -> None:
    leaf = next(leaf for leaf in vary.list_leaf_keys(rich.description) if leaf.path == ("network", "gateway"))
    changed = derive_cluster_settings(next(iter(vary.generate_description_variants(rich.description, leaf))))
    one = DiffReport(Baseline("a_b", rich), "c*d", compare_views(rich, changed))
    shown = format_diff_markdown(one)
    assert shown.startswith("Changes from a\\_b to c\\*d:\n\n**Risk: ")
    assert "\n  - `network.gateway`: " in shown and shown.endswith("\n")
    assert "\x1b[1;31m" in format_diff_text(one, colour=True) and "\x1b" not in format_diff_text(one, colour=False)


@pytest.mark.parametrize("risk", [*Risk][1:])
def test_every_risk_has_a_terminal_colour(risk: str) -> None:
    change = Change("changed", "cluster.domain", "a", "b", [Effect("names", risk, ["pve1"])])
    report = DiffReport(Baseline("old", None), "new", Comparison([change], [], [], []))
    assert "\x1b[" in format_diff_text(report, colour=True)
