"""The IP address functions of snippets/shared/addresses.awk, compared with Python's ipaddress on seeded input."""

from __future__ import annotations

import ipaddress
import random

import pytest
from helpers.awk_support import AWKS, COMMON, run_awk

pytestmark = pytest.mark.not_quick


def make_ipv6(dice: random.Random) -> ipaddress.IPv6Address:
    groups = [dice.choice([0, 0, 0, 1, 0x10, 0xAB, 0xFD00, dice.randrange(0xFFFF)]) for _ in range(8)]
    return ipaddress.IPv6Address(":".join(f"{group:x}" for group in groups))


@pytest.mark.parametrize("awk", AWKS)
def test_every_spelling_of_an_ipv6_address_has_one_canonical_form(awk: str) -> None:
    dice = random.Random(1)
    addresses = [make_ipv6(dice) for _ in range(200)]
    spellings = "".join(f"{one}\n{one.exploded}\n{str(one).upper()}/64\n" for one in addresses)
    parsed = run_awk(COMMON, "{ print parse_address($0) }", spellings, awk=awk)
    assert parsed.splitlines() == [str(one) for one in addresses for _ in range(3)]


@pytest.mark.parametrize("awk", AWKS)
def test_invalid_addresses_are_rejected(awk: str) -> None:
    invalid = [
        "", "1.2.3", "1.2.3.256", "1.2.3.4.5", "1.2.3.x", "1.2.3.4/33", "1.2.3.4/255.0.255.0", "::/129", ":", ":::", "1::2::3",
        "1:2:3:4:5:6:7", "1:2:3:4:5:6:7:8:9", "12345::1", "g::1", "02:00:00:00:00:01",
    ]  # fmt: skip
    assert run_awk(COMMON, 'parse_cidr($0, "") != ""', "\n".join(invalid), awk=awk) == ""


@pytest.mark.parametrize("awk", AWKS)
def test_network_membership_and_netmasks_agree_with_python(awk: str) -> None:
    dice = random.Random(2)
    lines, expected = [], []
    for _ in range(200):
        base = dice.choice([make_ipv6(dice), ipaddress.IPv4Address(dice.getrandbits(32))])
        other = type(base)(int(base) ^ (1 << dice.randrange(base.max_prefixlen)))
        prefix = dice.randint(0, base.max_prefixlen)
        network = ipaddress.ip_network(f"{base}/{prefix}", strict=False)
        lines.append(f"{other} {base} {network.netmask if base.version == 4 else prefix}\n")
        expected.append(f"{base}/{prefix} {int(other in network)}")
    program = "{ print parse_cidr($2, $3), is_in_network($1, parse_cidr($2, $3)) }"
    assert run_awk(COMMON, program, "".join(lines), awk=awk).splitlines() == expected
