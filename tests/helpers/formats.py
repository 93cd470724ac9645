"""Tests use format 3, which `init` and `import` write. A test of an older format or release converts its description."""

import re


def set_format(text: str, number: int) -> str:
    """Returns the description in another format."""
    converted, count = re.subn(r"(?m)^format = \d+", f"format = {number}", text, count=1)
    assert count == 1, "the description has no format"
    return converted


def remove_commit_scripts(text: str) -> str:
    """Returns the description without `commit_scripts`, which changes no script and which 0.10.0 rejects."""
    return re.sub(r"(?m)^commit_scripts = .*\n", "", text)
