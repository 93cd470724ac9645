"""The step for root's keys passes on the exceptions and the deleted imports, also if no key is described."""

from __future__ import annotations

import pytest
from helpers import workstation
from helpers.account_support import format_table as table
from helpers.pve_values import load_view

KEY = "SHA256:" + "a" * 43
CALLS = {
    f"want_no_revoked_root_keys '' '{KEY}'": {"imported": [f"root-key/{KEY}"]},
    "want_no_revoked_root_keys \"$(list_excepted_root_keys 'root-key/pbs*')\" ''": {"except": ["root-key/pbs*"]},
    "want_no_revoked_root_keys \"$(list_excepted_root_keys '*')\" ''": {"tables": ["ssh.root_keys"]},
}


@pytest.mark.not_quick
@pytest.mark.parametrize("call", CALLS)
def test_the_step_names_the_keys_that_stay_and_those_that_go(call: str) -> None:
    cluster = workstation.describe_small_cluster("mypve", "pve-9", ["pve1"])
    [script] = workstation.render_scripts(load_view(cluster + table("[exclusive]", **CALLS[call])))
    assert f"\n    {call}\n" in script.text
