"""Tests of the generator itself. A node depends only on its specification, and that depends only on the seed."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from . import interfaces
from .compare import Violation, load_rules
from .needless_refusals import RULE, check_refusal
from .node import Node
from .parts import Interfaces, load_parts
from .shrink import shrink_node
from .state import FINDERS
from .trial_result import TrialResult
from .words import SYSTEMS, NodeSpec, generate_spec, hash_to_fraction, load_additions, parse_spec


def test_seed_gives_the_same_number_in_every_python_version() -> None:
    """Every choice for a node depends on this number."""
    assert hash_to_fraction(1, "mtu") == pytest.approx(0.451019655)


def test_generated_nodes_do_not_depend_on_the_hash_seed() -> None:
    """Another process with different hashes generates the same files."""
    program = "from nodes.node import Node; from nodes.words import generate_spec\n"
    program += "for node in map(Node, map(generate_spec, range(30))):\n"
    program += "    print(node.words, [(path, text) for path, text in node.files.items() if isinstance(text, str)])"
    path = {**os.environ, "PYTHONPATH": os.pathsep.join(path for path in sys.path if path)}
    made = {
        subprocess.run(
            [sys.executable, "-c", program], env={**path, "PYTHONHASHSEED": number}, capture_output=True, check=True
        ).stdout
        for number in ("1", "2")
    }
    assert len(made) == 1


def test_node_spec_round_trips_through_its_text() -> None:
    for seed in range(200):
        words = generate_spec(seed)
        assert parse_spec(str(words)) == words


def test_seeds_cover_every_form_system_and_addition() -> None:
    """Every form, every system and every kind of description occurs."""
    nodes = [generate_spec(seed) for seed in range(4000)]
    assert {str(form) for words in nodes for form in words.forms} == {
        str(f) for forms in load_parts().values() for f in forms.values()
    }
    assert {words.system for words in nodes} == set(SYSTEMS)
    assert {words.way for words in nodes} == {"short", *load_additions()}


@pytest.mark.parametrize(
    "text", ["pve-9 short mtu.enormous", "pve-10", "pve-9 +everything", "alt-p8 mac.plain", "mtu.small mtu.jumbo"]
)
def test_unknown_or_conflicting_spec_words_are_rejected(text: str) -> None:
    with pytest.raises(ValueError, match=r"called|together"):
        parse_spec(text)


def test_each_rule_has_a_finder() -> None:
    assert set(load_rules()) == set(FINDERS)


def test_interfaces_lines_are_placed_where_their_part_specifies() -> None:
    found = interfaces.build_file(
        [Interfaces(main="mtu 9000\n#office", port="mtu 1400", more="iface eth9 inet manual"), Interfaces(indent="  ")],
        "vmbr0",
        lambda text: text,
        classic=False,
    )
    assert found == (
        "auto lo\niface lo inet loopback\n\niface eth0 inet manual\n  mtu 1400\n\nauto vmbr0\niface vmbr0 inet static\n"
        "  address 10.0.0.251/24\n  gateway 10.0.0.1\n  bridge-ports eth0\n  bridge-stp off\n  bridge-fd 0\n  mtu 9000\n#office\n\n"
        "iface eth9 inet manual\n\nsource /etc/network/interfaces.d/*\n"
    )


def test_interface_names_are_substituted_in_paths_and_contents() -> None:
    node = Node(parse_spec("alt-p8 short bridge.vmbr5 vlan.with-address sysctl.by-etcnet"))
    assert node.files["/etc/net/ifaces/vmbr5/sysctl.conf"] == "net.ipv4.conf.vmbr5.rp_filter=2\n"
    assert node.files["/etc/net/ifaces/vmbr5.20/options"] == "TYPE=vlan\nHOST=vmbr5\nVID=20\nBOOTPROTO=static\n"


def test_shrinking_keeps_only_the_parts_that_cause_the_violation() -> None:
    """Every unneeded part is removed, however many parts remain."""
    words = parse_spec("pve-9 short bridge.vmbr0 mtu.small mac.plain route.by-hand")
    violation = Violation("MTU", "eth0 1400 -> 1500")

    def attempt(tried: NodeSpec) -> TrialResult:
        return TrialResult(tried, violations=[violation] * ({"bridge", "mtu"} <= {form.part for form in tried.forms}))

    found, _ = shrink_node([(words, violation)], violation.kind, attempt)
    assert str(found) == "pve-9 short bridge.vmbr0 mtu.small"


@pytest.mark.parametrize(
    ("now", "then", "broken", "is_needless"),
    [
        ("refused: eth0", "went through", [], True),
        ("refused: eth0", "went through", ["rollback restores: MTU"], True),
        ("refused: eth0", "went through", ["after a reboot: route"], False),
        ("refused: eth0", "refused: eth0", [], False),
        ("went through", "went through", [], False),
    ],
)
def test_refusal_is_needless_if_the_last_release_loses_nothing(
    now: str, then: str, broken: list[str], *, is_needless: bool
) -> None:
    result = check_refusal(
        TrialResult(parse_spec(""), now),
        lambda words: TrialResult(words, then, [Violation(rule, "") for rule in broken]),
    )
    assert [one.rule for one in result.violations] == [RULE] * is_needless
