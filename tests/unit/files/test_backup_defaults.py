"""A [[file]] cannot set the retention in vzdump.conf, because that would bypass the consent to pruning."""

from __future__ import annotations

import pytest
from helpers.workstation import describe_small_cluster

from pvegen.describe.load import load_description_text


def list_codes(keys: str, path: str = "/etc/vzdump.conf", *, as_baseline: bool = False) -> list[str]:
    text = describe_small_cluster() + f'[values]\ncount = "3"\n[[file]]\npath = "{path}"\n{keys}\n'
    return [one.code for one in load_description_text("x.toml", text, as_baseline=as_baseline).diagnostics]


@pytest.mark.parametrize(
    "keys",
    [
        'content = "bwlimit: 9\\nprune-backups: keep-last=3\\n"',
        'content = "prune-backups: keep-last=0,keep-daily=10\\n"',
        'content = "maxfiles: 2\\n"',
        'content = "prune-backups: keep-last={{ count }}\\n"\ntemplate = true',
        'lines = { "prune-backups:" = "prune-backups: keep-weekly=1" }',
    ],
)
def test_a_retention_is_an_error_except_in_a_baseline_or_another_file(keys: str) -> None:
    assert list_codes(keys) == ["PVE280"]
    assert list_codes(keys, as_baseline=True) == []
    assert list_codes(keys, "/etc/site/vzdump.conf") == []


@pytest.mark.parametrize(
    "line", ["bwlimit: 9", "#prune-backups: keep-last=3", "prune-backups: keep-all=1", "maxfiles: 0"]
)
def test_a_line_that_limits_no_backups_passes(line: str) -> None:
    assert list_codes(f'content = "{line}\\n"') == []
