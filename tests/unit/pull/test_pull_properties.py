"""Random changes in the clusters of the examples are pulled into every spelling of their descriptions."""

from __future__ import annotations

import copy
import re
import tomllib
from pathlib import Path
from random import Random
from typing import Any

import pytest
from helpers.properties import PROPERTIES_MODE
from helpers.pull_support import TARGETS, list_facts, pull_file
from helpers.toml_spellings import spell_toml
from helpers.workstation import EXAMPLES, HOMELAB, ROOT, load_view, read_tree

from pvegen.describe.model.kinds import ListOf
from pvegen.probe.validation import validate_imported_data
from pvegen.pull.entries import get_table_class, load_rules
from pvegen.pull.report import list_findings

pytestmark = pytest.mark.not_quick

SAMPLES = [ROOT / "tests/fixtures/pull.toml", HOMELAB, *EXAMPLES]
# These keys are secret, are no option or no drift, or decide who owns a user.
FIXED_KEYS = re.compile(
    "unset|url|body|header|state|target|ca|encrypt|keyring|needs_password|autocreate|sync_.*|groups_.*|notification_mode|.*ation_type"
)


def list_tables(data: dict[str, Any], prefix: str = "") -> list[tuple[str, Any, dict[str, Any]]]:
    """Return each table that pull covers, with its dotted name and its array."""
    found = []
    for key, value in data.items():
        for table in value if isinstance(value, list) else [value]:
            if isinstance(table, dict):
                found += [(prefix + key, value, table)] * (prefix + key in load_rules())
                found += list_tables(table, f"{prefix}{key}.")
    return found


def change_something(data: dict[str, Any], random: Random) -> None:
    data.setdefault("datacenter", {})
    name, array, table = random.choice(list_tables(data))
    keys = get_table_class(name).KEYS
    action = random.choice(["set", "set", "shorten", *(["delete", "copy", "move"] if array is not table else [])])
    if name == "realm" or (name == "user" and not table["name"].endswith(("@pam", "@pve"))):
        return
    if action == "set":
        key = random.choice([key for key in keys if not keys[key].many and not FIXED_KEYS.fullmatch(key)])
        value, old = keys[key].parse_example(), table.get(key, [])
        if not (key in ("name", "id", "groups") or (name, key) == ("storage", "type")):
            table[key] = list(dict.fromkeys(old + value)) if isinstance(keys[key].kind, ListOf) else value
    elif action == "shorten":
        for items in (value for value in table.values() if isinstance(value, list) and len(value) > 1):
            items.pop(random.randrange(len(items)))
    elif action == "copy" and name != "notifications.webhook":
        renamed = {key: f"{table[key]}"[0] + f"{table[key]}" for key in ("name", "id", "dport") if key in table}
        array.insert(random.randrange(len(array) + 1), copy.deepcopy(table) | renamed)
    elif action == "move":
        random.shuffle(array)
    elif table.get("id", table.get("name")) not in ("local", "root@pam", "default-matcher", "mail-to-root"):
        array.remove(table)


def make_outside_changes(data: dict[str, Any], random: Random) -> dict[str, Any]:
    """Return the data after several changes, none of which leaves a reference to a missing object."""
    for _ in range(12):
        change_something(changed := copy.deepcopy(data), random)
        if not validate_imported_data(
            changed | {"exclusive": {"tables": ["user", "group", "role", "token"]}}, TARGETS
        ).errors:
            data = changed
    return data


def write_in_any_spelling(data: dict[str, Any], folder: Path, random: Random) -> Path:
    main, shared = copy.deepcopy(data), {}
    for _, _, table in list_tables(main):
        for key in list(table):
            table[key.replace("_", random.choice("_-"))] = table.pop(key)
    for key in ("user", "acl", "storage"):
        if key in main and random.random() < 0.3:
            cut = random.randrange(len(main[key])) + 1
            shared[key], main[key] = main[key][:cut], main[key][cut:]
    if shared:
        main["include"] = ["shared.toml"]
    for name, content in (("shared.toml", shared), ("cluster.toml", main)):
        text = spell_toml(content, random).replace("\n", random.choice(["\n", "\r\n"]))
        (folder / name).write_bytes(text.encode(random.choice(["utf-8", "utf-8-sig", "utf-16"])))
    return folder / "cluster.toml"


def normalize(facts: list[str]) -> list[str]:
    """Leave out the options that only repeat a default."""
    defaults = r"\n.* ((disable|shared|repeat-missed) 0|(enabled|max_re\w+) 1|mode snapshot|schedule \*/15)$"
    return sorted(re.sub(defaults, "", one, flags=re.MULTILINE) for one in facts)


@pytest.mark.parametrize("seed", range(200 if PROPERTIES_MODE else len(SAMPLES) + 3))
def test_pull_changes_no_byte_without_a_change_and_leaves_nothing_to_plan_after_one(seed: int, tmp_path: Path) -> None:
    """The plan is empty if the pulled description's script asks for exactly what the cluster has."""
    random = Random(seed)
    data = tomllib.loads(SAMPLES[seed if seed < len(SAMPLES) else 0].read_text("utf-8"))
    data = {key: value for key, value in data.items() if key not in ("file", "step")}
    path = write_in_any_spelling(data, tmp_path, random)
    applied, written = load_view(path), read_tree(tmp_path)
    then = list_facts(applied)
    pull_file(path, applied, then, then)
    assert read_tree(tmp_path) == written

    now = then
    while now == then:
        now = list_facts(validate_imported_data(make_outside_changes(data, random), TARGETS).view)
    found, proposal = pull_file(path, applied, then, now)
    assert (found.conflicts, proposal.rejected) == ([], [])
    assert normalize(list_facts(load_view(path))) == normalize(now)
    again, _ = pull_file(path, applied, then, now)
    assert (again.changes, again.conflicts) == ([], [])


@pytest.mark.parametrize("seed", range(60 if PROPERTIES_MODE else 3))
def test_damaged_configuration_files_never_give_an_invalid_description(seed: int, tmp_path: Path) -> None:
    random, path = Random(seed), tmp_path / "cluster.toml"
    path.write_bytes(SAMPLES[0].read_bytes())
    applied = load_view(path)
    then = list_facts(applied)
    words = re.split(r"([ :,\n])", "\n".join(then))
    for index in random.sample(range(0, len(words), 2), 25):
        words[index] = random.choice(["", "0", "99999999999", "é\"'\\", "%0A", "<hidden>", random.choice(words)])
    found, proposal = pull_file(path, applied, then, ["".join(words)])
    assert found.changes and list_facts(load_view(path)) == list_facts(proposal.view)
    assert all(line.isprintable() for line in list_findings(found, proposal))
