"""What a change of a description means: every key of the format, nodes, tables, and what is no change."""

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
from helpers.diff_support import compared, told
from scripts.acme_support import ACCOUNT, BY_DNS, BY_HTTP, PLUGIN
from scripts.disks_support import format_pool_table

from pvegen import __version__, catalogue, targets
from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.report.changes import DiffReport, format_diff_markdown, format_diff_text
from pvegen.review import variants as vary
from pvegen.review.baseline import Baseline
from pvegen.review.compare import RISKS, Change, Comparison, Effect
from pvegen.shell.steps import load_step_metadata

# Of all targets this one has all of its keys.
RICH = (workstation.ROOT / "tests" / "golden" / "rich.toml").read_text("utf-8").replace('"alt-p11"', '"pve-9"')
OF_CLUSTER = (workstation.ROOT / "tests" / "fixtures" / "descriptions" / "whole_cluster.toml").read_text("utf-8")
OF_CLUSTER = OF_CLUSTER.replace('name = "prometheus"\n', 'name = "prometheus"\nprivsep = true\n')
WITH_POOLS = (
    workstation.small(target="pve-9", nodes=["pve1"])
    + format_pool_table("zfs", "tank", "ab", raidlevel="mirror", add_storage=False)
    + format_pool_table("lvmthin", "fast", "c", add_storage=False)
    + format_pool_table("directory", "files", "d", add_storage=False)
)
WITH_CEPH = workstation.small(target="pve-9") + (
    '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1", "pve2"]\nmetadata_servers = ["pve1"]\n[[ceph.fs]]\nname = "files"\n'
    '[[ceph.pool]]\nname = "fast"\nsize = 3\nmin_size = 2\npg_autoscale_mode = "warn"\ndevice_class = "ssd"\n'
)
WITH_ACME = (
    workstation.small(target="pve-9", nodes=["pve1"]) + BY_HTTP + "acme.order = false\n" + BY_DNS + ACCOUNT + PLUGIN
)
LOCAL = (workstation.ROOT / "examples" / "mypve.toml").read_text("utf-8")


def model_keys(table: type[Table] = Description) -> set[tuple[str, str]]:
    """Every key of the format that holds a value: its table and its name."""
    found = set()
    for name, key in table.KEYS.items():
        found |= model_keys(key.kind) if isinstance(key.kind, type) else {(table.__name__, name)}
    return found


def table_of(description: Description, path: vary.Path) -> str:
    """The table that a key is in."""
    now: Any = description
    for part in path[:-1]:
        now = now[part] if isinstance(part, int) else getattr(now, part)
    return type(now).__name__


@pytest.fixture(scope="module")
def rich(tmp_path_factory: pytest.TempPathFactory) -> View:
    return workstation.view_of(RICH, tmp_path_factory.mktemp("rich"))


def keys_told(rich: View, own: bool = False, once: bool = False, only: Sequence[str] = ()) -> set[tuple[str, str]]:
    """Each key of each table, changed: the change is named, and where the scripts differ, so are nodes and risk.

    once: takes each key in the first table of its kind alone; own: leaves out the tables that every
    description has, and keys that this one does not state; only: the tables to take, by default all.
    """
    right = {script.node: script.text for script in workstation.rendered(rich)}
    seen = set()
    for leaf in vary.list_leaf_keys(rich.description):
        if own and (
            leaf.path[0] in ("cluster", "network", "time", "ssh", "limits", "node") or leaf.value in (None, ())
        ):
            continue
        table = table_of(rich.description, leaf.path)
        if (once and (table, leaf.path[-1]) in seen) or (only and table not in only):
            continue
        for changed in vary.generate_description_variants(rich.description, leaf):
            seen.add((table, leaf.path[-1]))
            if leaf.path == ("cluster", "target"):
                continue
            view = derive_cluster_settings(changed)
            comparison = compared(rich, view)
            said = told(comparison, rich)
            key = [one for one in comparison.changes if one.key.split(".")[-1] == leaf.path[-1]]
            if leaf.path[-1] in ("name", "parent", "id", "network", "to", "domain") and table not in ("Cluster",):
                # What names a table makes another of it.
                kinds = {one.kind for one in comparison.changes}
                # A node keeps its address, and so is the same one.
                wanted = {"renamed"} if (table, leaf.path[-1]) == ("Node", "name") else {"added", "removed"}
                assert wanted <= kinds or key, (leaf.path, said)
            else:
                assert len(key) == 1 and key[0].kind == "changed", (leaf.path, said)
                assert f"{key[0].key}: " in said
            made = {script.node: script.text for script in workstation.rendered(view)}
            differing = {node for node in made if made[node] != right.get(node)}
            assert differing == set(comparison.run), leaf.path
            effects = {node for one in comparison.changes for effect in one.effects for node in effect.nodes}
            assert differing - set(comparison.added) <= effects, (leaf.path, said)
            assert all(effect.risk != "none" for one in comparison.changes for effect in one.effects)
    return seen


@pytest.mark.ci
@pytest.mark.slow
def test_every_key_of_the_format_is_told_with_its_risk(rich: View, tmp_path: Path) -> None:
    seen = keys_told(rich, once=True) | keys_told(workstation.view_of(OF_CLUSTER, tmp_path), own=True, once=True)
    seen |= keys_told(workstation.view_of(WITH_POOLS, tmp_path), only=("Zfs", "LvmThin", "Directory"))
    seen |= keys_told(workstation.view_of(WITH_CEPH, tmp_path), only=("CephPool", "CephFs"))
    seen |= keys_told(workstation.view_of(WITH_ACME, tmp_path), only=("AcmeAccount", "NodeAcme", "AcmeDomain"))
    # Proxmox VE 9 has no groups for high availability.
    gone = {key for key in model_keys() if key[0] == "HaGroup" or key == ("HaResource", "group")}
    one_value = {("SdnDns", "type"), ("SdnZone", "dhcp")}
    assert model_keys() - seen - gone - one_value == {("Description", "format")}


def test_every_step_and_risk_has_its_words() -> None:
    words = catalogue.load_catalogue().get_message_section("review")
    assert {f"risk_{risk}" for risk in RISKS} - words.keys() == {"risk_none"}
    steps = {
        step.name
        for path in workstation.EXAMPLES
        for view in [workstation.view(path)]
        for script in workstation.plan_node_scripts(view, targets.load_builtin_target(view.description.cluster.target))
        for step in script.steps
    }
    assert steps - load_step_metadata().keys() == set()


# ------------------------------------------------------------ words and risks


@pytest.fixture
def place(tmp_path: Path) -> Path:
    """A folder with a description and what was built of it."""
    return workstation.built(LOCAL, tmp_path)


def change(place: Path, *pairs: tuple[str, str]) -> None:
    path = place / "cluster.toml"
    text = path.read_text("utf-8")
    for old, new in pairs:
        assert old in text
        text = text.replace(old, new)
    path.write_text(text, "utf-8")


def said(place: Path, *arguments: str, status: int = 0) -> str:
    done = workstation.pvegen("diff", *arguments, cwd=place)
    assert (done.returncode, done.stderr) == (status, "")
    return done.stdout


def test_a_nodes_address(place: Path) -> None:
    change(place, ("10.0.0.252/24", "10.0.0.62/24"))
    lines = said(place).splitlines()
    assert 'node[pve2].address: "10.0.0.252/24" → "10.0.0.62/24"' in lines
    assert (
        "  pve2: bridge (network): the link drops for a few seconds, also for guests; the change is rolled back automatically if the new network fails its test"
        in lines
    )
    assert [line for line in lines if line.endswith("harmless")] == [
        "  pve1, pve2: other changes in bridge (network), names (entries in /etc/hosts), mirror (copy in /etc/network/interfaces), "
        "manager (web interface): harmless"
    ]
    assert any(line.startswith("  pve2: join (pvecm add): refused on a cluster member") for line in lines)
    assert lines[-2:] == [
        "Scripts to run, in this order: pve1.sh, pve2.sh",
        "This change requires manual steps, in a fixed order. `pvegen diff --runbook change` writes the procedure.",
    ]


def test_the_call_for_the_runbook_can_be_pasted(place: Path) -> None:
    """Also where only the comment of a pull request is read."""
    commit(place, ["add", "cluster.toml"])
    change(place, ("10.0.0.252/24", "10.0.0.62/24"))
    (place / "a b.toml").write_text((place / "cluster.toml").read_text("utf-8"), "utf-8")
    shown = said(place, "--against", "cluster.toml", "--format", "markdown", "a b.toml")
    assert "--runbook" not in shown
    shown = said(place, "--since", "HEAD", "--format", "markdown")
    call = re.search(r"`(pvegen diff .*)`", shown)
    assert call and call[1] == "pvegen diff --since HEAD --runbook change"
    assert workstation.pvegen(*call[1].split()[1:], cwd=place).returncode == 0
    assert (place / "change" / "CHANGE.md").is_file()


def test_many_nodes_are_counted() -> None:
    effects = [Effect("names", "harmless", [f"pve{number}" for number in range(1, 41)])]
    one = Change("changed", "cluster.domain", "a", "b", effects)
    shown = format_diff_text(DiffReport(Baseline("old", None), "new", Comparison([one], [], [], [])), colour=False)
    assert "pve11, pve12 and 28 more: names (entries in /etc/hosts): harmless" in shown


def test_the_clusters_name(place: Path) -> None:
    change(place, ('name = "mypve"', 'name = "yours"'))
    shown = said(place)
    assert 'cluster.name: "mypve" → "yours"' in shown
    assert "pve1: create (pvecm create): refused: this cannot be changed on a running cluster" in shown


def test_another_target(place: Path) -> None:
    """A later release of the same system is a way with steps; another system is none."""
    change(place, ('target = "alt-p8"', 'target = "pve-8"'))
    shown = said(place)
    assert "pve1, pve2: host (host requirements): refused: this cannot be changed on a running cluster" in shown
    assert workstation.pvegen("build", "--no-lint", cwd=place).returncode == 0
    change(place, ('target = "pve-8"', 'target = "pve-9"'))
    shown = said(place)
    assert "pve1, pve2: host (host requirements): the nodes must be upgraded first, one at a time" in shown
    assert "refused" not in shown and "`pvegen diff --runbook change` writes the procedure" in shown


def test_the_token_coefficient(place: Path) -> None:
    """pvecm takes it when it creates a cluster; of a running one verify says where it is another."""
    change(place, ('target = "alt-p8"', 'target = "pve-9"\ntoken_coefficient = 200'))
    assert workstation.pvegen("build", "--no-lint", cwd=place).returncode == 0
    change(place, ("token_coefficient = 200", "token_coefficient = 650"))
    told = "set only when the cluster is created; on a running cluster, apply and verify report a different value"
    assert f"  pve1: create (pvecm create): {told}" in said(place)
    change(place, ("token_coefficient = 650", ""))
    assert "  pve1: create (pvecm create): affects only nodes that have not joined yet" in said(place)


def test_what_is_described_no_longer_stays_in_the_cluster(place: Path) -> None:
    """Nobody is to believe that a right is gone because its table is."""
    group = '[[group]]\nname = "{0}"\n[[acl]]\npath = "/"\ngroups = ["{0}"]\nroles = ["PVEAdmin", "PVEAuditor"]\n'
    other = place / "other.toml"
    text = (place / "cluster.toml").read_text("utf-8") + group.format("admins")
    other.write_text(text + group.format("guests"), "utf-8")
    (place / "cluster.toml").write_text(text, "utf-8")
    stays = "  pve1: access (users and permissions): left unchanged: no script removes it"
    lines = said(place, "--against", "other.toml").splitlines()
    assert [line for line in lines if "]: removed" in line] == ["group[guests]: removed", "acl[/ guests]: removed"]
    assert len([line for line in lines if line.startswith(stays)]) == 2
    # A role that somebody has no longer on a path is taken away.
    change(place, ('"PVEAdmin", ', ""))
    assert "changed for the whole cluster" in said(place, "--against", "other.toml")


def test_a_key_that_is_taken_out_stays_as_it_is(place: Path) -> None:
    (place / "other.toml").write_text((place / "cluster.toml").read_text("utf-8") + '[time]\nservers = ["10.0.0.9"]\n')
    change(place, ('timezone = "Europe/Moscow"\n', ""))
    whole = json.loads(said(place, "--against", "other.toml", "--format", "json"))
    assert {change["key"]: change["risk"] for change in whole["changes"]} == {
        "cluster.timezone": "left", "time.servers": "left"
    }  # fmt: skip
    assert whole["run"] == []
    assert "left unchanged: no script removes it" in said(place, "--against", "other.toml")


def test_a_limit_is_harmless(place: Path) -> None:
    change(place, ("[network]", "[limits]\njoin = 700\n\n[network]"))
    whole = json.loads(said(place, "--format", "json"))
    assert whole["risk"] == "harmless" and whole["run"] == ["pve1", "pve2"]
    assert [(one["key"], one["old"], one["new"]) for one in whole["changes"]] == [("limits.join", 600, 700)]


def test_a_node_more_and_a_node_less(place: Path) -> None:
    third = '\n[[node]]\nname = "pve3"\naddress = "10.0.0.253/24"\nnic = "eth0"\n'
    (place / "three.toml").write_text(LOCAL + third, "utf-8")
    shown = said(place, "three.toml")
    assert "node[pve3]: added" in shown and "pve3: new node; run its complete script. No script can remove it" in shown
    assert "pve1, pve2: bridge (network), names (entries in /etc/hosts)" in shown
    assert "in this order: pve1.sh, pve2.sh, pve3.sh" in shown
    shown = said(place, "--against", "three.toml")
    assert "node[pve3]: removed" in shown and "`pvecm delnode pve3`" in shown


def test_a_node_of_another_name_is_the_same_node(place: Path) -> None:
    """It is told by its address, and what else differs of it is told beside."""
    change(place, ('name = "pve2"', 'name = "store2"'))
    shown = said(place)
    assert 'node[pve2]: renamed to "store2"' in shown
    assert "  store2: host (host requirements): runs only on a machine with the new host name." in shown
    assert "A member cannot be renamed" in shown and "names (entries in /etc/hosts)" in shown
    assert not any(word in shown for word in ("removed", "added", "no longer described", "run its complete script"))
    assert "in this order: pve1.sh, store2.sh" in shown


def test_a_node_renamed_and_another_address_of_the_first(place: Path) -> None:
    """Each is told by itself; a node with another name and another address is another node."""
    change(place, ('name = "pve2"', 'name = "store2"'), ("10.0.0.251/24", "10.0.0.61/24"))
    whole = json.loads(said(place, "--format", "json"))
    assert [(one["kind"], one["key"], one["risk"]) for one in whole["changes"]] == [
        ("renamed", "node[pve2]", "renamed"), ("changed", "node[pve1].address", "member"),
    ]  # fmt: skip
    assert (whole["added"], whole["removed"]) == ([], [])
    change(place, ("10.0.0.252/24", "10.0.0.62/24"))
    whole = json.loads(said(place, "--format", "json"))
    assert (whole["added"], whole["removed"]) == (["store2"], ["pve2"])


def test_a_member_of_another_name_is_joined_by_that(place: Path) -> None:
    """What refers to the renamed node is no change of its own."""
    third = '\n[[node]]\nname = "pve3"\naddress = "10.0.0.253/24"\nnic = "eth0"\njoins = "pve2"\n'
    (place / "old.toml").write_text(LOCAL + third, "utf-8")
    (place / "new.toml").write_text((LOCAL + third).replace('"pve2"', '"store2"'), "utf-8")
    whole = json.loads(said(place, "new.toml", "--against", "old.toml", "--format", "json"))
    assert [one["key"] for one in whole["changes"]] == ["node[pve2]"]
    assert {"step": "join", "risk": "joining", "nodes": ["pve3"]} in whole["changes"][0]["effects"]


def test_nodes_in_another_order(place: Path) -> None:
    """The first one creates the cluster; no key of any table says so."""
    first, second = LOCAL.index("[[node]]"), LOCAL.rindex("[[node]]")
    text = LOCAL[:first] + LOCAL[second:].rstrip("\n") + "\n\n" + LOCAL[first:second]
    (place / "cluster.toml").write_text(text, "utf-8")
    shown = said(place)
    assert "the order of nodes or tables changed" in shown and "create (pvecm create)" in shown
    assert "in this order: pve2.sh, pve1.sh" in shown


def test_a_description_written_otherwise_is_no_change(place: Path) -> None:
    text = re.sub(r"#.*", "", LOCAL).replace('domain = "localdomain"', "").replace("\n\n", "\n")
    text = text.replace("[network]\n", "[network]\nbridge_name = 'vmbr0'   # as ever\n")
    (place / "cluster.toml").write_text(text, "utf-8")
    assert said(place).startswith(
        "cluster.toml and dist/mypve describe the same cluster: nothing changes on any node.\n"
    )
    assert said(place, "--exit-code") != ""


@pytest.mark.parametrize("version", ["0.1.0", "0.2.0"])
def test_defaults_that_released_manifests_state_are_no_change(tmp_path: Path, version: str) -> None:
    folder = tmp_path / "dist" / "trio"
    folder.mkdir(parents=True)
    manifest = (workstation.ROOT / f"tests/fixtures/manifest-{version}.toml").read_text("utf-8")
    (folder / "manifest.toml").write_text(manifest, "utf-8")
    for number in (1, 2, 3):
        (folder / f"pve{number}.sh").touch()
    trio = (workstation.ROOT / "examples" / "trio.toml").read_text("utf-8")
    # The only table that those releases did not know.
    assert "\n[watch]\n" in trio
    trio = trio.replace("\n[watch]\n", "\n")
    (tmp_path / "cluster.toml").write_text(trio, "utf-8")
    assert "describe the same cluster" in said(tmp_path)
    change(tmp_path, ('mode = "802.3ad"', 'mode = "802.3ad"\nmiimon = 200'))
    assert "miimon: 100 → 200" in said(tmp_path)


def test_another_runtime_is_told_apart(place: Path) -> None:
    """Scripts of the same cluster that this pvegen makes otherwise: no change of the cluster, and no run for it."""
    script, manifest = place / "dist/mypve/pve2.sh", place / "dist/mypve/manifest.toml"
    old = script.read_bytes()
    new = workstation.of_version(old, "0.0.9")
    script.write_bytes(new)
    text = manifest.read_text("utf-8").replace(f'pvegen = "{__version__}"', 'pvegen = "0.0.9"')
    manifest.write_text(text.replace(hashlib.sha256(old).hexdigest(), hashlib.sha256(new).hexdigest()), "utf-8")
    shown = said(place)
    assert (
        "describe the same cluster" in shown
        and "other than the description: pve2.sh. The cause is the pvegen version (built by 0.0.9" in shown
    )
    assert "The shared runtime has changed" in shown and "node-specific code" not in shown
    assert "The runtime code that modifies nodes is unchanged" in shown
    told = json.loads(said(place, "--format", "json"))
    assert (told["hands_changed"], told["chapters_changed"]) == (False, [])
    assert (told["built_otherwise"], told["own_parts_changed"]) == (["pve2.sh"], [])
    assert told["runtime_changed"] is True
    change(place, ("Europe/Moscow", "Europe/Oslo"))
    shown = said(place)
    assert (
        'cluster.timezone: "Europe/Moscow" → "Europe/Oslo"' in shown and "other than the description: pve2.sh" in shown
    )


@pytest.mark.parametrize(
    ("line", "hands", "chapters"),
    [("same() {", False, []), ("set_unit() {", True, []), ("call_admit() {", False, ["admission"])],
)
def test_what_changes_nodes_is_told_from_what_looks_and_speaks(
    place: Path, line: str, hands: bool, chapters: list[str]
) -> None:
    path = place / "dist/mypve/pve1.sh"
    path.write_text(path.read_text("utf-8").replace(f"\n{line}\n", f"\n{line}\n    :\n"), "utf-8")
    told = json.loads(said(place, "--format", "json"))
    assert (told["hands_changed"], told["chapters_changed"], told["own_parts_changed"]) == (hands, chapters, [])


def test_changed_own_parts_are_told_from_a_changed_runtime(place: Path) -> None:
    path = place / "dist/mypve/pve2.sh"
    path.write_text(path.read_text("utf-8").replace("\nstep_host() {", "\n# more\nstep_host() {"), "utf-8")
    shown = said(place)
    assert "The node-specific code has changed in: pve2.sh" in shown and "runtime" not in shown
    assert json.loads(said(place, "--format", "json"))["runtime_changed"] is False


def commit(place: Path, *first: list[str]) -> None:
    """A new repository with one commit, made after these calls of git."""
    git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org", "-c", "commit.gpgsign=false"]
    for words in (["init", "-q"], *first, ["commit", "-q", "--allow-empty", "-m", "first"]):
        subprocess.run([*git, *words], cwd=place, check=True)


def test_against_a_revision_of_git(place: Path) -> None:
    commit(place, ["add", "cluster.toml"])
    change(place, ("Europe/Moscow", "Europe/Oslo"))
    assert "Changes from HEAD:cluster.toml to cluster.toml:" in said(place, "--since", "HEAD", "--exit-code", status=4)
    done = workstation.pvegen("diff", "--since", "nowhere", cwd=place)
    assert done.returncode == 1 and "git cannot find nowhere:cluster.toml" in done.stderr
    done = workstation.pvegen("diff", "--since", "--output=stray", cwd=place)
    assert done.returncode == 1 and not (place / "stray").exists()


def test_in_a_hook_it_is_the_same(place: Path) -> None:
    """git tells a hook where the repository is, by a path from its top, and ours is called below that."""
    (place / "site").mkdir()
    (place / "cluster.toml").rename(place / "site" / "cluster.toml")
    commit(place, ["add", "site"])
    change(place / "site", ("Europe/Moscow", "Europe/Oslo"))
    hook = {"GIT_DIR": ".git", "GIT_INDEX_FILE": ".git/index"}
    done = workstation.pvegen("diff", "--since", "HEAD", "site/cluster.toml", cwd=place, env=hook)
    assert (done.returncode, done.stderr) == (0, "") and "Europe/Oslo" in done.stdout


def test_a_cluster_that_a_revision_does_not_have_is_new(place: Path) -> None:
    """As in the pull request that brings its description."""
    commit(place)
    assert said(place, "--since", "HEAD", "--exit-code", status=4) == (
        "cluster.toml is new: there is no HEAD:cluster.toml.\n\n"
        "pve1: new node; run its complete script. No script can remove it from the cluster again.\n"
        "pve2: new node; run its complete script. No script can remove it from the cluster again.\n"
        "Scripts to run, in this order: pve1.sh, pve2.sh\n"
    )
    assert said(place, "--since", "HEAD", "--format", "markdown").startswith("cluster.toml is new: ")
    assert json.loads(said(place, "--since", "HEAD", "--format", "json"))["added"] == ["pve1", "pve2"]


@pytest.mark.parametrize(("named", "within"), [("dist/mypve", "."), (".", "dist/mypve")])
def test_the_folder_of_one_cluster_can_be_named_too(place: Path, named: str, within: str) -> None:
    done = workstation.pvegen("diff", "--dist", named, str(place / "cluster.toml"), cwd=place / within)
    assert (done.returncode, done.stderr) == (0, "") and "nothing changes on any node" in done.stdout


def test_without_a_build_it_says_what_else_there_is_to_compare_with(place: Path) -> None:
    done = workstation.pvegen("diff", "--dist", "nowhere", cwd=place)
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
def test_a_manifest_that_cannot_be_used_is_told(place: Path, old: str, new: str, message: str) -> None:
    manifest = place / "dist/mypve/manifest.toml"
    text = manifest.read_text("utf-8")
    assert old in text
    text = text.replace("[stated", "[stated_not") if "stated_not" in new else text.replace(old, new)
    manifest.write_text(text, "utf-8")
    done = workstation.pvegen("diff", cwd=place)
    assert (done.returncode, done.stdout) == (1, "") and message in done.stderr, done.stderr


def test_one_thing_to_compare_with(place: Path) -> None:
    done = workstation.pvegen("diff", "--since", "HEAD", "--against", "x.toml", cwd=place)
    assert done.returncode == 2 and "give one of them" in done.stderr


def test_markdown_and_colours(rich: View) -> None:
    leaf = next(leaf for leaf in vary.list_leaf_keys(rich.description) if leaf.path == ("network", "gateway"))
    changed = derive_cluster_settings(next(iter(vary.generate_description_variants(rich.description, leaf))))
    one = DiffReport(Baseline("a_b", rich), "c*d", compared(rich, changed))
    shown = format_diff_markdown(one)
    assert shown.startswith("Changes from a\\_b to c\\*d:\n\n- **network.gateway: ")
    assert "\n  - " in shown and shown.endswith("\n")
    assert "\x1b[1;31m" in format_diff_text(one, colour=True) and "\x1b" not in format_diff_text(one, colour=False)


@pytest.mark.parametrize("risk", RISKS[1:])
def test_every_risk_has_a_terminal_colour(risk: str) -> None:
    change = Change("changed", "cluster.domain", "a", "b", [Effect("names", risk, ["pve1"])])
    report = DiffReport(Baseline("old", None), "new", Comparison([change], [], [], []))
    assert "\x1b[" in format_diff_text(report, colour=True)
