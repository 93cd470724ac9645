"""An imported firewall, merged into the files that it came from, changes no rule and passes verify."""

from __future__ import annotations

import random

import pytest
from helpers.awk_support import FIREWALL_MERGE, run_awk
from helpers.import_facts_support import extend_facts, import_as_toml
from helpers.workstation import load_view_from_text

from pvegen.tables.firewall.plan import plan_firewall_step

OBJECTS = ["[OPTIONS]", "enable: 1", "[ALIASES]", "lan 192.168.7.1/24", "[IPSET management]", "10.0.0.0/24"]
# The model refuses the last three.
MATCHES = [
    "",
    " -source lan",
    " -source 10.1.0.1/24",
    " -p tcp -dport 22",
    " -p tcp -dport auth",
    " -p rsvp",
    " -dest x1",
]


def make_rules(chance: random.Random, *more: str) -> list[str]:
    rules = [f"{way} {action}{match}" for way in ("IN", "OUT") for action in ("ACCEPT", "DROP") for match in MATCHES]
    chosen = chance.choices([*rules, *more * 3], k=chance.randrange(6))
    return [chance.choice(["", "", "", "|"]) + rule for rule in chosen]


@pytest.mark.not_quick
@pytest.mark.parametrize("seed", range(20))
def test_an_import_neither_changes_a_list_nor_leaves_a_rule_that_overrides_it(
    seed: int, tmp_path_factory: pytest.TempPathFactory
) -> None:
    chance = random.Random(seed)
    cluster = [*OBJECTS, "[RULES]", *make_rules(chance, "GROUP web"), "[group web]", *make_rules(chance)]
    host = ["[RULES]", *make_rules(chance, "GROUP web")]
    facts = extend_facts(*(f"firewall {line}" for line in cluster), *(f"host-firewall {line}" for line in host))
    view = load_view_from_text(import_as_toml(facts), tmp_path_factory.mktemp("import"))
    lines = ["@file cluster", *plan_firewall_step(view)["described"]]
    for file, present in (("cluster", cluster), ("node/pve1", host)):
        lines += [f"@manage {file}", f"@file {file}", *(f">{line}" for line in present)]
    records = run_awk(FIREWALL_MERGE, stdin="\n".join(lines) + "\n").splitlines()
    assert [record for record in records if record.startswith(("change", "overrides"))] == [], lines
