"""A test in a Python-only folder cannot start a shell."""

import subprocess

import pytest
from python_only import NeedsAnotherFolder


def test_starting_a_shell_is_refused() -> None:
    with pytest.raises(NeedsAnotherFolder, match="starts sh"):
        subprocess.run("true", shell=True, check=False)
