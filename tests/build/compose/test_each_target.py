"""Builds the same descriptions for every target, and tests golden output, differences and the effect of each fact.

`pytest tests/build/compose/test_each_target.py --renew` regenerates tests/golden.

For the first node of each cluster, tests/golden has the node-specific part of the script, without the shared frame
and runtime. For each further node, it has the lines that differ from the previous node.
"""

from __future__ import annotations

import difflib
import re
from datetime import date, timedelta
from itertools import pairwise
from pathlib import Path
from typing import Any

import pytest
from helpers import workstation

from pvegen import targets
from pvegen.commands.targets import find_differing_os_properties
from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.messages import catalogue
from pvegen.pve.versions import target_lacks_feature
from pvegen.shell import layout, lint
from pvegen.shell.rendered_script import RenderedScript
from pvegen.shell.snippets import read_builtin_file
from pvegen.targets import Target
from pvegen.targets.facts import parse_facts
from pvegen.targets.validation import SHAPE

pytestmark = pytest.mark.not_quick

GOLDEN = workstation.ROOT / "tests" / "golden"
TARGET_NAMES = targets.list_builtin_target_names()
CLUSTERS = {path.stem: path.read_text("utf-8") for path in sorted(GOLDEN.glob("*.toml"))}
LINK = re.compile(r"^\[\[link\]\]\n(?:.+\n)+\n", re.MULTILINE)
WORD = re.compile(r"[a-z_]+")
FUNCTIONS = {
    name
    for path in layout.list_shell_files("runtime", "host", "chapter")
    for name in re.findall(r"^([a-z_]+)\(\) \{$", read_builtin_file(path).decode(), re.MULTILINE)
}
VLAN_AWARE = re.compile(r"^vlan_aware = .*\n", re.MULTILINE)
DEBIAN_ONLY_KEYS = re.compile(r"^(?:proxmox|ceph|security|subscription) = .*\n", re.MULTILINE)
WAKE_ON_LAN = re.compile(r"^wakeonlan = .*\n", re.MULTILINE)
COEFFICIENT = re.compile(r"^token_coefficient = .*\n", re.MULTILINE)


def describe_for_target(cluster: str, name: str) -> str:
    """Returns a cluster's description for a target, without the features that the target lacks."""
    text = CLUSTERS[cluster].replace('target = "alt-p11"', f'target = "{name}"')
    known = targets.load_builtin_target(name)
    if known.corosync["links"] == 1:
        text = LINK.sub("", text)
    if not known.network["vlan_aware"]:
        text = VLAN_AWARE.sub("", text)
    if target_lacks_feature(known, "5.4"):
        text = WAKE_ON_LAN.sub("", text)
    if known.packages["form"] == "rpm":
        text = DEBIAN_ONLY_KEYS.sub("", text)
    return text if known.corosync["token_coefficient_from"] else COEFFICIENT.sub("", text)


@pytest.fixture(scope="session")
def views(tmp_path_factory: pytest.TempPathFactory) -> dict[tuple[str, str], View]:
    folder = tmp_path_factory.mktemp("golden")
    return {
        (c, name): workstation.load_view_from_text(describe_for_target(c, name), folder)
        for c in CLUSTERS
        for name in TARGET_NAMES
    }


def render_target_scripts(view: View, system: Target | None = None) -> list[RenderedScript]:
    system = system or targets.load_builtin_target(view.description.cluster.target)
    return [workstation.get_renderer().render_script(script) for script in plan_node_scripts(view, system)]


def extract_node_part(script: RenderedScript) -> str:
    """Returns the node-specific part of a script, from the node name to the last step."""
    return script.split_head()[2] + script.head[script.head.index("\nnode=") + 1 :]


def build_golden_files(view: View) -> dict[str, str]:
    """Returns the first node's node-specific part, and a diff of each further node against the previous one."""
    made = render_target_scripts(view)
    found = {f"{made[0].node}.sh": extract_node_part(made[0])}
    for before, script in pairwise(made):
        lines = difflib.unified_diff(
            extract_node_part(before).splitlines(),
            extract_node_part(script).splitlines(),
            before.node,
            script.node,
            n=1,
            lineterm="",
        )
        found[f"{script.node}.diff"] = "".join(f"{'@@' if line.startswith('@@') else line}\n" for line in lines)
    return found


def assert_golden_files(view: View, folder: Path, renew: bool) -> None:
    files = build_golden_files(view)
    if renew:
        folder.mkdir(parents=True, exist_ok=True)
        for stale in {path.name for path in folder.iterdir()} - files.keys():
            (folder / stale).unlink()
        for file, text in files.items():
            (folder / file).write_text(text, "utf-8")
    assert {path.name: path.read_text("utf-8") for path in folder.iterdir()} == files, (
        "read what changed, and renew it: pytest tests/build/compose/test_each_target.py --renew"
    )


@pytest.mark.parametrize("cluster", CLUSTERS)
@pytest.mark.parametrize("name", TARGET_NAMES)
def test_output_matches_the_golden_files(
    name: str, cluster: str, views: dict[tuple[str, str], View], renew: bool
) -> None:
    assert_golden_files(views[cluster, name], GOLDEN / name / cluster, renew)


def test_there_is_exactly_one_golden_folder_per_target() -> None:
    assert sorted(path.name for path in GOLDEN.iterdir() if path.is_dir()) == sorted(TARGET_NAMES)


# ------------------------------------------------------------ all targets


@pytest.mark.core("alt-p8")
@pytest.mark.core("pve-9")
@pytest.mark.slow
@pytest.mark.parametrize("name", TARGET_NAMES)
def test_scripts_of_every_target_pass_shellcheck(name: str, views: dict[tuple[str, str], View]) -> None:
    assert [str(finding) for finding in lint.lint_scripts(render_target_scripts(views["rich", name]))] == []


@pytest.mark.slow
@pytest.mark.parametrize("name", [pytest.param("alt-p9", marks=pytest.mark.core), "pve-9"])
def test_scripts_of_nodes_that_join_through_the_api_pass_shellcheck(name: str, tmp_path: Path) -> None:
    text = describe_for_target("small", name).replace("[cluster]\n", '[cluster]\njoin = "api"\n', 1)
    found = render_target_scripts(workstation.load_view_from_text(text, tmp_path))
    assert any("\njoin_by_api() {" in script.text for script in found)
    assert [str(finding) for finding in lint.lint_scripts(found)] == []


@pytest.mark.parametrize(("old", "new"), list(pairwise(TARGET_NAMES)))
def test_adjacent_targets_differ_only_by_the_facts_that_targets_diff_lists(
    old: str, new: str, views: dict[tuple[str, str], View]
) -> None:
    """Scripts depend only on facts: with the next target's differing facts, a target produces that target's scripts."""
    both = [
        parse_facts(targets.get_builtin_targets().read_text(name), targets.load_builtin_target(name).data)
        for name in (old, new)
    ]
    differences = find_differing_os_properties(*both)
    assert differences
    for cluster in CLUSTERS:
        view = views[cluster, min(old, new, key=lambda name: targets.load_builtin_target(name).corosync["links"])]
        data = targets.load_builtin_target(old).data
        mixed = {section: dict(table) if isinstance(table, dict) else table for section, table in data.items()}
        for _, fact in differences:
            mixed[fact.section][fact.key] = fact.value
        made = render_target_scripts(view, Target(new, targets.load_builtin_target(new).title, mixed))
        assert [script.text for script in made] == [
            script.text for script in render_target_scripts(view, targets.load_builtin_target(new))
        ]


@pytest.mark.parametrize("name", TARGET_NAMES)
def test_every_inferred_fact_names_the_check_that_verifies_it(name: str, views: dict[tuple[str, str], View]) -> None:
    """The source of an inferred fact starts with the function that checks it on the node, or with a build error
    code.
    """
    called = {
        word
        for cluster in CLUSTERS
        for one in render_target_scripts(views[cluster, name])
        for word in WORD.findall(extract_node_part(one))
    }
    checks = called & FUNCTIONS | {code for code in catalogue.load_catalogue("en").codes if code.startswith("PVE5")}
    guesses = [
        (fact.name, mark.source.split())
        for fact in parse_facts(targets.get_builtin_targets().read_text(name), targets.load_builtin_target(name).data)
        for mark in fact.marks
        if mark.confidence == "inferred"
    ]
    assert guesses
    assert [(fact, source) for fact, source in guesses if source[:1] == [] or source[0] not in checks] == []


# These facts affect only validation errors, warnings and the installer's answer file.
FACTS_WITHOUT_SCRIPT_EFFECT = {
    "packages.ceph_default",  # for pvegen medium
    "corosync.links", "network.vlan_aware", "network.bond", "network.any_nic", "pve.newest", "pvecm.priority", "pvecm.api",
    # `pvegen targets` and `import` print these.
    "pve.tested", "pve.support_ends",
    # Only ifreload matters among these commands; the snippets of 0.2.0 require all of them.
    "release.commands",
    "packages.ceph", "release.answers_from", "release.answer_keys", "release.pins_nics_from", "ssh.signatures",
}  # fmt: skip


ALTERNATIVE_VALUES = {
    "rpm": "dpkg",
    "dpkg": "rpm",
    "etcnet": "ifupdown2",
    "ifupdown2": "etcnet",
    "brctl": "options",
    "options": "brctl",
}


def make_different_value(value: Any) -> Any:
    """Returns a different value of the same type."""
    if isinstance(value, bool):
        return not value
    if isinstance(value, list):
        return [*value, "99"]
    if isinstance(value, dict):
        return {key: f"{path}x" for key, path in value.items()}
    if isinstance(value, date):
        return value + timedelta(days=1)
    if isinstance(value, int):
        return value + 1
    return ALTERNATIVE_VALUES.get(value, f"{value}x" if value else "1.2.3")


def test_every_fact_affects_a_script(views: dict[tuple[str, str], View], tmp_path: Path) -> None:
    """Changing any fact must change a script of some target. An unused fact does not belong in the target files."""
    left = {f"{section}.{key}" for section, keys in SHAPE.items() for key in keys} - FACTS_WITHOUT_SCRIPT_EFFECT
    acme = 'acme.domains = ["pve3.example.org"]\n[[acme.account]]\nname = "default"\n'
    with_acme = workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-9") + acme, tmp_path)
    for view in [*(views["rich", name] for name in TARGET_NAMES), with_acme]:
        name = view.description.cluster.target
        right = [script.text for script in render_target_scripts(view)]
        for fact in sorted(left):
            section, key = fact.split(".")
            data = targets.load_builtin_target(name).data
            value = data[section][key]
            # corosync is 2 or 3.
            changed = {
                **data,
                section: {**data[section], key: 5 - value if key == "corosync" else make_different_value(value)},
            }
            if [
                script.text
                for script in render_target_scripts(
                    view, Target(name, targets.load_builtin_target(name).title, changed)
                )
            ] != right:
                left.discard(fact)
    assert left == set()


# ------------------------------------------------------------ custom targets

FUTURE_TARGETS = {
    "alt-p12": (
        "alt-p11",
        {
            'title = "ALT p11, Proxmox VE 8.4 and 9,': 'title = "ALT p12, Proxmox VE 10,',
            'series = ["8", "9"]': 'series = ["10"]',
            "released = 2024-11-01": "released = 2027-02-03",
            'config = "/etc/openssh"': 'config = "/etc/newssh"',
            '"pve-lxc-syscalld"]': '"pve-lxc-syscalld", "pve-novelty"]',
        },
        ["'ALT *' '10'", "need_clock 1801612800 # requires a system time after 2027-02-03", "/etc/newssh/sshd_config", " pve-novelty", "ALT p12, Proxmox VE 10"],
        ["/etc/openssh"],
    ),
    "pve-10": (
        "pve-9",
        {
            'title = "Proxmox VE 9 on Debian 13 trixie': 'title = "Proxmox VE 10 on Debian 14 forky',
            'series = ["9"]': 'series = ["10"]',
            'pattern = "13.*"': 'pattern = "14.*"',
            'unit = "ssh" ': 'unit = "sshd.socket" ',
            'link = "--link{}"': 'link = "--knet{}"',
        },
        ["need_release /etc/debian_version '14.*' '10'", "sshd_unit='sshd.socket'", "--knet0 10.20.0.1", "--knet2 "],
        ["--link0"],
    ),
}  # fmt: skip


@pytest.mark.weekly
@pytest.mark.slow
@pytest.mark.parametrize("name", FUTURE_TARGETS)
def test_a_new_target_needs_only_one_new_file(name: str, tmp_path: Path) -> None:
    """Follows docs/reference/targets.md: copy a similar target's file, change its facts, write a description and run pvegen."""
    neighbour, changes, shown, gone = FUTURE_TARGETS[name]
    text = targets.get_builtin_targets().read_text(neighbour)
    for old, new in changes.items():
        assert text.count(old) == 1, old
        text = text.replace(old, new)
    (tmp_path / "mine").mkdir()
    (tmp_path / "mine" / f"{name}.toml").write_text(text, "utf-8")
    (tmp_path / "cluster.toml").write_text(
        describe_for_target("rich", neighbour).replace(f'"{neighbour}"', f'"{name}"'), "utf-8"
    )

    without = workstation.run_pvegen("build", cwd=tmp_path)
    assert without.returncode == 1 and f'error PVE502: Unknown target "{name}"' in without.stderr
    assert workstation.run_pvegen("check", "--targets", "mine", cwd=tmp_path).returncode == 0
    difference = workstation.run_pvegen("targets", "diff", neighbour, name, "--targets", "mine", cwd=tmp_path)
    assert f"\n{len(changes) - 1} of " in difference.stdout, difference.stdout
    built = workstation.run_pvegen("build", "--targets", "mine", cwd=tmp_path)
    # The rich cluster has an address in a VLAN of a bridge's port and an undescribed storage, on purpose.
    assert built.returncode == 0 and set(re.findall(r"PVE\d+", built.stderr)) <= {"PVE927", "PVE951"}, built.stderr
    made = [(tmp_path / "dist" / "rich" / f"pve{number}.sh").read_text("utf-8") for number in (1, 2, 3)]
    for script in made:
        assert [part for part in shown if part not in script] == [] and [part for part in gone if part in script] == []
        assert f"target='{name}'" in script
    assert f'target = "{name}"' in (tmp_path / "dist" / "rich" / "manifest.toml").read_text("utf-8")
    again = workstation.run_pvegen("show", "--targets", "mine", cwd=tmp_path)
    assert again.returncode == 0 and name in again.stdout


def test_a_changed_target_file_is_rebuilt(tmp_path: Path) -> None:
    """No cached result of the previous build is used instead."""
    (tmp_path / "cluster.toml").write_text(workstation.describe_small_cluster(target="pve-10"), "utf-8")
    (tmp_path / "mine").mkdir()
    text = targets.get_builtin_targets().read_text("pve-9")
    for pattern in ("14.*", "14.1*"):
        (tmp_path / "mine" / "pve-10.toml").write_text(text.replace('"13.*"', f'"{pattern}"'), "utf-8")
        built = workstation.run_pvegen("build", "--no-lint", "--targets", "mine", cwd=tmp_path)
        assert built.returncode == 0, built.stderr
        assert f"'{pattern}'" in (tmp_path / "dist" / "small" / "pve1.sh").read_text("utf-8")
    (tmp_path / "mine" / "pve-10.toml").write_text(text.replace('"14.1*"', '"14.2*"'), "utf-8")
    assert workstation.run_pvegen("build", "--check", "--no-lint", "--targets", "mine", cwd=tmp_path).returncode == 4
