"""The virtual machine itself: it runs Debian's kernel and has no external network."""

from __future__ import annotations

import json
import os
import subprocess

import pytest

pytestmark = [pytest.mark.lab, pytest.mark.vm, pytest.mark.xdist_group("vm")]


def test_vm_runs_the_debian_kernel() -> None:
    """The virtual machine runs Debian's own kernel."""
    assert "Debian" in os.uname().version


def test_vm_has_only_a_loopback_interface() -> None:
    """The virtual machine has no network but loopback."""
    asked = subprocess.run(["ip", "-j", "link"], capture_output=True, check=True)
    assert [link["ifname"] for link in json.loads(asked.stdout)] == ["lo"]
