"""Provides one browser per test module."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers import workstation
from helpers.browser import Browser, find_browser


@pytest.fixture(scope="module")
def browser(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    program = find_browser()
    if program is None:
        workstation.skip_or_fail_in_ci("there is no chromium here: apt-get install chromium")
    one = Browser(program, tmp_path_factory.mktemp("browser"))
    yield one
    one.close()
