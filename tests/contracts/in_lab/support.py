"""Markers and helpers for the contract tests that use the shared cluster."""

import json
import re
from typing import Any

import pytest
from lab.guest_support import read_json
from lab.node import Node

ON_CLUSTER = [pytest.mark.lab, pytest.mark.xdist_group("contracts")]
"""The `pytestmark` of a module that uses the fixture `cluster`."""
MOCK_VERSIONS = {"pve-7": "7.4.20", "pve-8": "8.4.14", "pve-9": "9.3.1"}
each_version = pytest.mark.parametrize("target", MOCK_VERSIONS)
"""Runs a test on each major version of the mock, or on the one of the real root."""


def pvesh_get(node: Node, path: str, *options: str) -> Any:
    return json.loads(node.run(["pvesh", "get", path, *options, "--output-format", "json"]).check().stdout)


def read_version(node: Node) -> tuple[int, ...]:
    """Return the version of pve-manager."""
    return tuple(int(part) for part in re.findall(r"\d+", node.run(["pveversion"]).check().stdout.split("/")[1]))


def read_lrm_status(node: Node, name: str) -> dict[str, Any]:
    return read_json(node, f"/etc/pve/nodes/{name}/lrm_status")
