"""Changing a single key of a backup job: PVE accepts some keys only together with others."""

from __future__ import annotations

import pytest

from . import support
from .conftest import Make

pytestmark = [pytest.mark.sandbox, pytest.mark.core]

JOB = """
[[backup]]
id = "nightly"
storage = "local"
time = "21:05"
mode = "stop"
keep_last = 7
"""


@pytest.mark.parametrize("pve", ["7.1-5", "7.4-3"])
def test_apply_corrects_a_changed_key_of_a_backup_job(make: Make, pve: str) -> None:
    notes = 'notes_template = "{{guestname}}"\n' if pve == "7.4-3" else ""
    box = make(support.ONE.format(target="pve-7") + JOB + notes)
    box.set_pve_version(pve)
    support.apply(box).expect(0)
    box.run("sed -i 's/mode stop/mode suspend/; s/{{guestname}}/{{node}}/' /etc/pve/jobs.cfg").check()
    support.apply(box).expect(0)
    assert "\tmode stop\n" in box.read("/etc/pve/jobs.cfg")
    assert support.check(box).expect(0).changes == 0
