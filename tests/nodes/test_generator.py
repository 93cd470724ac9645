"""The generator itself: what a node is made of hangs on its words, and these on its seed."""

from __future__ import annotations

import os
import subprocess
import sys

import pytest

from . import interfaces
from .compare import Violation, rules
from .needless import RULE, judged
from .node import Node
from .parts import Interfaces, parts
from .smaller import smallest
from .state import FINDERS
from .told import Told
from .words import SYSTEMS, Words, additions, dice, words_of, words_of_seed


def test_seed_says_the_same_everywhere() -> None:
    """All that decides on a node hangs on this number, which no release of Python changes."""
    assert dice(1, "mtu") == pytest.approx(0.451019655)


def test_nothing_of_the_process_decides_on_a_node() -> None:
    """Another process, whose hashes differ, makes the same files."""
    program = "from nodes.node import Node; from nodes.words import words_of_seed\n"
    program += "for node in map(Node, map(words_of_seed, range(30))):\n"
    program += "    print(node.words, [(path, text) for path, text in node.files.items() if isinstance(text, str)])"
    path = {**os.environ, "PYTHONPATH": os.pathsep.join(path for path in sys.path if path)}
    made = {
        subprocess.run(
            [sys.executable, "-c", program], env={**path, "PYTHONHASHSEED": number}, capture_output=True, check=True
        ).stdout
        for number in ("1", "2")
    }
    assert len(made) == 1


def test_words_make_their_node_again() -> None:
    for seed in range(200):
        words = words_of_seed(seed)
        assert words_of(str(words)) == words


def test_each_part_is_on_some_node() -> None:
    """Each form, each system and each way to describe a node comes up."""
    nodes = [words_of_seed(seed) for seed in range(4000)]
    assert {str(form) for words in nodes for form in words.forms} == {
        str(f) for forms in parts().values() for f in forms.values()
    }
    assert {words.system for words in nodes} == set(SYSTEMS)
    assert {words.way for words in nodes} == {"short", *additions()}


@pytest.mark.parametrize(
    "text", ["pve-9 short mtu.enormous", "pve-10", "pve-9 +everything", "alt-p8 mac.plain", "mtu.small mtu.jumbo"]
)
def test_wrong_words_are_named(text: str) -> None:
    with pytest.raises(ValueError, match=r"called|together"):
        words_of(text)


def test_each_rule_has_what_finds_its_things() -> None:
    assert set(rules()) == set(FINDERS)


def test_lines_stand_where_their_part_says() -> None:
    found = interfaces.text(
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


def test_names_of_interfaces_are_put_in_place() -> None:
    node = Node(words_of("alt-p8 short bridge.vmbr5 vlan.with-address sysctl.by-etcnet"))
    assert node.files["/etc/net/ifaces/vmbr5/sysctl.conf"] == "net.ipv4.conf.vmbr5.rp_filter=2\n"
    assert node.files["/etc/net/ifaces/vmbr5.20/options"] == "TYPE=vlan\nHOST=vmbr5\nVID=20\nBOOTPROTO=static\n"


def test_node_is_made_smaller() -> None:
    """What a violation does not need goes, however many parts stay."""
    words = words_of("pve-9 short bridge.vmbr0 mtu.small mac.plain route.by-hand")
    violation = Violation("MTU", "eth0 1400 -> 1500")

    def attempt(tried: Words) -> Told:
        return Told(tried, violations=[violation] * ({"bridge", "mtu"} <= {form.part for form in tried.forms}))

    found, _ = smallest([(words, violation)], violation.kind, attempt)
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
def test_refusal_is_needless_where_the_release_loses_nothing(
    now: str, then: str, broken: list[str], *, is_needless: bool
) -> None:
    told = judged(Told(words_of(""), now), lambda words: Told(words, then, [Violation(rule, "") for rule in broken]))
    assert [one.rule for one in told.violations] == [RULE] * is_needless
