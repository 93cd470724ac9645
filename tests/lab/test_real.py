"""Saved states, and the confinement of a real node."""

import pytest

from . import states
from .cluster import Lab
from .conftest import MakeLab
from .descriptions import PVE, description


@states.recipe(scripts=False)
def write_first_file(lab: Lab) -> None:
    lab["pve1"].put("/root/first", "1")


@states.recipe(base=write_first_file, scripts=False)
def write_second_file(lab: Lab) -> None:
    lab["pve1"].put("/root/second", lab["pve1"].read("/root/first") + "2")


@pytest.mark.lab
@pytest.mark.mock_only
@pytest.mark.target(PVE)
def test_saved_state_extends_its_base_and_is_reused_when_scripts_change(
    lab: MakeLab, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A saved state has the files of its base, and is reused when the scripts change."""
    text = description(PVE, 1)
    assert lab(text, write_second_file)["pve1"].run("cat /root/first /root/second /etc/hostname").stdout == "112pve1\n"
    saved = states.state(text, write_second_file)
    monkeypatch.setattr("scripts.support.build", lambda _: {"pve1": "another script"})
    assert states.state(text, write_second_file) == saved


@pytest.mark.lab
@pytest.mark.real
def test_a_real_node_is_confined_and_can_be_fenced(lab: MakeLab) -> None:
    """A real node boots without mocks or failed units, cannot change the machine, and goes off when its watchdog expires."""
    node = lab(description(PVE, 1))["pve1"]
    assert node.run("systemctl --failed --no-legend").stdout == ""
    assert not node.exists("/usr/lib/standin")
    mounts = node.run("for path in /proc/sys /sys /proc/sys/net; do findmnt -nfo OPTIONS $path | cut -d, -f1; done")
    assert mounts.stdout.split() == ["ro", "ro", "rw"]
    sys_module, sys_time = 1 << 16, 1 << 25
    for process in ("1", "self"):
        capabilities = node.run(f"sed -n 's/^CapBnd://p' /proc/{process}/status").check().stdout
        assert int(capabilities, 16) & (sys_module | sys_time) == 0
    assert "Disabled control of system clock" in node.run("journalctl -u chrony").stdout
    node.run("systemctl stop pve-ha-lrm pve-ha-crm && systemctl restart watchdog-mux").check()
    is_fed = "journalctl -u watchdog-mux | grep -c 'Fake watchdog of the lab'"
    Lab.until(lambda: node.run(is_fed).stdout == "2\n", "watchdog-mux has opened the device again")
    node.run("systemctl kill --signal=STOP watchdog-mux").check()
    node.until_down()
    journals = (node.folder / "upper/var/log/journal").rglob("*.journal")
    assert any(b"The watchdog has expired" in path.read_bytes() for path in journals)
