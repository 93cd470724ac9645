"""Provides sandboxes that contain their node's script."""

from __future__ import annotations

import functools
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from sandbox import Sandbox

from . import support


@functools.cache
def generate_root_key_files() -> dict[str, tuple[bytes, int]]:
    """Returns an SSH key pair for root as {path: (content, mode)}."""
    with tempfile.TemporaryDirectory() as folder:
        words = ["ssh-keygen", "-q", "-t", "rsa", "-b", "1024", "-N", "", "-C", "root@node", "-f", f"{folder}/id_rsa"]
        subprocess.run(words, check=True)
        private, public = (Path(folder, name).read_bytes() for name in ("id_rsa", "id_rsa.pub"))
    return {"/root/.ssh/id_rsa": (private, 0o600), "/root/.ssh/id_rsa.pub": (public, 0o644)}


Make = Callable[..., Sandbox]


@pytest.fixture
def make() -> Iterator[Make]:
    """Returns make(text, node="pve1", system=..., **options), which boots a sandbox with its script at
    /root/NODE.sh.

    text is a description, and system defaults to its target. OPTIONS are passed to Sandbox. Root already has an SSH
    key, because generating one takes seconds; key=False leaves that to the script. The other nodes are unreachable.
    """
    with ExitStack() as stack:

        def made(text: str = support.WIKI, node: str = "pve1", system: str | None = None, **options: Any) -> Sandbox:
            name = system or support.get_target(text)
            options = {"hostname": node, "absent": [*support.get_other_nodes(text, node).values()], **options}
            key = options.pop("key", True)
            box = stack.enter_context(Sandbox(name, **options))
            if key:
                for path, (content, mode) in generate_root_key_files().items():
                    box.put(path, content, mode)
            box.put(f"/root/{node}.sh", support.build(text)[node], 0o755)
            return box

        yield made
