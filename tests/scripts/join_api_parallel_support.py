"""Helpers that test_join_api_parallel.py shares with other tests."""

from __future__ import annotations

import threading

from .join_api_support import join
from .nodes import Nodes
from .support import Run


def start_background_join(nodes: Nodes, name: str, known: str) -> tuple[threading.Thread, list[Run]]:
    ended: list[Run] = []
    thread = threading.Thread(target=lambda: ended.append(join(nodes, name, "--fingerprint", known)))
    thread.start()
    return thread, ended
