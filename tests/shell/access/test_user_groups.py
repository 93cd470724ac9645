"""A user's group that is neither described nor on the node is refused before anything is changed."""

from __future__ import annotations

import pytest
from helpers.awk_support import AWKS
from helpers.runtime_support import read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

SETUP = """
line_break='
'
call=check phase=need makes=yes node=pve1 maker=pve1 step=site-a
works() { "$@"; }
pmxcfs_is_up() { :; }
in_its_cluster() { :; }
read_user_entries() { printf '%s\\n' group:operators:anna@pve:: user:typo:1:0::::; }
need_failed() { echo "$4"; }
"""


def run(commands: str, awk: str = AWKS[0]) -> str:
    return run_runtime(read_chapters("user-groups", "site-steps") + SETUP + commands, awk=awk)


@pytest.mark.parametrize("awk", AWKS)
def test_a_missing_group_is_refused_with_a_similar_name(awk: str) -> None:
    commands = 'for group in admin Operatros operators typo; do need_user_group anna@pve "$group" admins ops; done'
    assert [line.partition("Correct")[0] for line in run(commands, awk).splitlines()] == [
        "Did you mean admins? ",
        "Did you mean operators? ",
        "",
    ]


@pytest.mark.parametrize(
    ("before", "is_refused"),
    [
        ("want_state group false pveum groupadd night", False),
        ("want_state done true pveum groupadd other", True),
        ("call=verify", False),
        ("makes=''", False),
        ("pmxcfs_is_up() { false; }", False),
    ],
)
def test_a_group_that_may_yet_come_is_not_refused(before: str, is_refused: bool) -> None:
    assert bool(run(f"{before}; need_user_group anna@pve night")) == is_refused
