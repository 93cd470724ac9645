"""Features that depend on the minor version are checked on the node, by the installed package versions."""

from __future__ import annotations

import re

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox

TWO = """
format = 3
[cluster]
name = "minor"
target = "{target}"
domain = "example.org"
{coefficient}
[network]
gateway = "10.0.0.1"
nic = "eth0"
[[link]]
network = "10.1.0.0/24"
number = {link}
[[node]]
name = "pve1"
address = "10.0.0.251/24"
[[node.interface]]
name = "eth1"
address = "10.1.0.1/24"
[[node]]
name = "pve2"
address = "10.0.0.252/24"
[[node.interface]]
name = "eth1"
address = "10.1.0.2/24"
"""


def create_node(
    make: Make, name: str, node: str = "pve1", *, link: int = 1, coefficient: str = "", **settings: str
) -> Sandbox:
    text = TWO.format(target=name, link=link, coefficient=coefficient)
    if name.startswith("alt-p8"):  # only one ring
        text = re.sub(r"\[\[(link|node\.interface)\]\]\n(\w+ = .*\n)+", "", text)
    nics = {"eth0": [f"10.0.0.25{node[-1]}/24"], "eth1": []}
    return make(text, node=node, system=name, nics=nics, settings=settings, held=["pve-cluster", "pveproxy"])


def set_package_version(box: Sandbox, package: str, version: str) -> None:
    """Changes the installed version of a package."""
    path = "/var/lib/standin/packages"
    packages, count = re.subn(rf"^{package} .*$", f"{package} {version}", box.read(path), flags=re.MULTILINE)
    assert count == 1
    box.put(path, packages)


def find_check_results(box: Sandbox, node: str, part: str) -> list[str]:
    """Runs check, and returns its results that contain the text, as "ok ..." or "not ok ..."."""
    run = support.run(box, "check", path=f"/root/{node}.sh")
    return re.findall(rf"^ *((?:not )?ok \d+ - [^\n]*{part}[^\n]*)$", run.stdout, re.MULTILINE)


def is_ok(points: list[str]) -> bool:
    assert len(points) == 1, points
    return points[0].startswith("ok")


@pytest.mark.parametrize(
    ("name", "link", "version", "asked", "enough"),
    [
        ("alt-p9", 2, "6.0.10-alt1", True, False),
        ("alt-p9", 1, "6.0.10-alt1", False, True),
        ("pve-6", 7, "6.1-5", True, True),
        ("pve-7", 7, "7.0-3", False, True),
    ],
)
def test_more_than_two_links_require_a_recent_pve_cluster(
    make: Make, name: str, link: int, version: str, asked: bool, enough: bool
) -> None:
    box = create_node(make, name, link=link)
    set_package_version(box, "pve-cluster", version)
    points = find_check_results(box, "pve1", "more than two corosync links")
    assert is_ok(points) == enough if asked else points == []


@pytest.mark.parametrize(
    ("name", "version", "enough"),
    [
        ("alt-p11", "9.0.6-alt1", False),
        ("pve-9", "9.1.0", True),
        ("pve-9", "10.0.1", True),
    ],
)
def test_the_token_coefficient_requires_a_recent_pve_cluster(make: Make, name: str, version: str, enough: bool) -> None:
    box = create_node(make, name, coefficient="token_coefficient = 200")
    set_package_version(box, "pve-cluster", version)
    assert is_ok(find_check_results(box, "pve1", "token_coefficient")) == enough


@pytest.mark.parametrize(
    ("name", "cluster", "rsync", "enough"),
    [
        ("alt-p9", "6.2.1-alt1", "3.2.3", True),
        ("alt-p10", "7.3.1-alt1", "3.2.4", False),
        ("pve-7", "7.3-3", "3.2.7", False),
        ("pve-8", "8.0.1", "3.2.7", None),
    ],
)
def test_check_detects_an_rsync_that_is_incompatible_with_pvecm(
    make: Make, name: str, cluster: str, rsync: str, enough: bool | None
) -> None:
    """`enough` is None if that pvecm version works with every rsync, so that nothing is checked."""
    box = create_node(make, name, "pve2", rsync=rsync)
    set_package_version(box, "pve-cluster", cluster)
    points = find_check_results(box, "pve2", "rsync")
    assert points == [] if enough is None else is_ok(points) == enough
