"""The groups that a user of a realm gets, from the description, the record and the present memberships."""

from __future__ import annotations

import os
import subprocess

import pytest
from helpers.awk_support import AWKS, get_awk_command

from pvegen.shell.awk import read_awk_program

USER = "user/ivan@corp"
# The described word, the present groups, the recorded group, the word to apply, and the group recorded before that.
CASES = {
    "added by a sync": ("groups=admins", "admins,ops-corp", "", "groups=admins,ops-corp", ""),
    "added manually": ("groups=", "admins,ops-other,corp", "", "groups=", ""),
    "newly described": ("groups=ops-corp", "", "", "groups=ops-corp", ""),
    "in place": ("groups=ops-corp", "ops-corp", "", "groups=ops-corp", "ops-corp"),
    "removed by a sync": ("groups=ops-corp", "", "ops-corp", "groups=", "ops-corp"),
    "deleted from the list": ("groups=", "dev-corp,ops-corp", "ops-corp", "groups=dev-corp", "ops-corp"),
    "deleted and removed": ("groups=", "", "ops-corp", "groups=", ""),
    "exclusive": ("groups+=admins,ops-corp", "other", "ops-corp", "groups+=admins", "ops-corp"),
    "exclusive and deleted": ("groups+=", "ops-corp,other", "ops-corp", "groups=other", "ops-corp"),
}


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize("case", CASES)
def test_only_a_change_of_the_description_touches_a_group_of_the_realm(case: str, awk: str) -> None:
    word, present, recorded, applied, kept = CASES[case]
    other = "user/eva@corp/group/dev-corp"
    text = f"{other}\n{recorded and f'{USER}/group/{recorded}'}\n{USER} type user\n{USER} groups {present}\ncomplete\n"

    def run(output: str) -> list[str]:
        options = ["-v", f"Output={output}", "-v", f"Word={word}", read_awk_program("access/realm_groups")]
        command = [*get_awk_command(awk), *options]
        return subprocess.check_output(command, input=text, text=True, env=os.environ | {"user": USER}).split()

    assert run("word") == [applied]
    assert run("record") == [other, USER, *(f"{USER}/group/{group}" for group in kept.split())]
