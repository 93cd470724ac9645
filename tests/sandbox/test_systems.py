"""Tests of system definitions and their inheritance."""

import pytest

from . import system_definitions
from .systems import SYSTEMS, load_system

NAMES = sorted(folder.name for folder in SYSTEMS.iterdir())


def test_system_inherits_and_overrides_its_base_system() -> None:
    found = system_definitions.read_definition("alt-p10")
    assert found.data["network"] == "etcnet" and found.data["settings"]["ssh-dir"] == "/etc/openssh"
    assert {"/usr/sbin/brctl", "/etc/debian_version"} <= set(found.data["absent"])
    assert found.files["/etc/altlinux-release"].read_text() == "ALT Server V 10.2 (p10)\n"
    assert "/etc/openssh/sshd_config" in found.files and "/etc/corosync/corosync.conf" not in found.files
    assert "/etc/corosync/corosync.conf" not in found.owned
    assert (found.packages["pve-manager"], found.packages["vixie-cron"]) == ("7.4.17-alt1", "4.1.20060426-alt2")
    assert "bridge-utils" not in found.packages
    assert next(iter(found.units)) == "network" and "networking" not in found.units


def test_excluding_an_item_that_the_base_system_lacks_fails() -> None:
    with pytest.raises(AssertionError, match="nosuch"):
        system_definitions._exclude({"a": 1}, ["nosuch"])


def test_variant_overrides_the_hosts_file() -> None:
    assert "127.0.1.1" in load_system("pve-9").hosts and "127.0.1.1" not in load_system("pve-9:iso").hosts
