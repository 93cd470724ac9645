"""The pytest plugin that lets probes work in sandboxes, and collects their files from there."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path

import pytest
from sandbox import Sandbox

HITS_VARIABLE = "PVEGEN_COVERAGE_HITS"


@pytest.fixture(scope="session", autouse=True)
def _collect_hits_from_sandboxes() -> Iterator[None]:
    hits = Path(os.environ[HITS_VARIABLE])
    boot, close = Sandbox.boot, Sandbox.close

    # The mocks' folder survives a reboot, and tests that compare a node's files ignore it.
    def boot_with_folder(node: Sandbox) -> None:
        Path(node._disk_path, "standin/hits").mkdir(exist_ok=True)
        link = Path(f"{node._disk_path}/layer{hits}")
        if not link.is_symlink():
            link.parent.mkdir(parents=True, exist_ok=True)
            link.parent.chmod(0o1777)
            link.symlink_to("/var/lib/standin/hits")
        boot(node)

    def collect_and_close(node: Sandbox, *, failed: bool = False) -> None:
        if node._disk is not None:
            for hit in Path(node._disk_path).glob("standin/hits/*"):
                (hits / hit.name).touch()
        close(node, failed=failed)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Sandbox, "boot", boot_with_folder)
        patch.setattr(Sandbox, "close", collect_and_close)
        yield
