"""Commands are displayed as a user would type them: pasting one into a shell gives the same arguments."""

from __future__ import annotations

import subprocess

import pytest
from helpers import workstation

WORDS = ["plain", "", "two words", "Ivan's", "'", "a'b'c", '"$HOME" `id` \\', "#", "*", "a;b", "--comment=it's so"]


@pytest.mark.not_quick
@pytest.mark.parametrize("shell", ["dash", "bash"])
def test_a_displayed_command_yields_the_same_arguments_when_pasted(shell: str) -> None:
    program = 'shown=$(as_typed "$@") && eval "set -- $shown" && printf "%s\\n" "$@"'
    runtime = workstation.get_renderer().get_runtime("etcnet").text
    done = subprocess.run(
        [shell, "-s", *WORDS], input=f"{runtime}\n{program}\n", capture_output=True, text=True, check=False
    )
    assert (done.stdout.split("\n")[:-1], done.stderr) == (WORDS, "")
