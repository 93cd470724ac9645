"""On the host, forwards each test of this folder to the virtual machine and reports it like a local test."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

if os.environ.get("PVEGEN_IN_VM"):
    from .prebuilt import use_prebuilt_scripts

    use_prebuilt_scripts()
else:
    from lab.vm.forward import Forwarder

    forward = pytest.StashKey[Forwarder]()

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_protocol(item: pytest.Item, nextitem: pytest.Item | None) -> bool | None:
        """Runs the test in the virtual machine. None of its fixtures is created on the host."""
        if Path(__file__).parent not in item.path.parents:
            return None
        if forward not in item.config.stash:
            item.config.stash[forward] = Forwarder()
            item.config.add_cleanup(item.config.stash[forward].close)
        item.config.stash[forward].run(item, nextitem)
        return True
