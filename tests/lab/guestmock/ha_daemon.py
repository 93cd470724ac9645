"""The main loop that both HA services share."""

import signal
import sys
import time
from pathlib import Path
from typing import Any

from .cluster import Failure, format_json, write_text

ROUND = 0.2  # seconds; 10 in the real services


class Daemon:
    """A service that works in rounds. After SIGTERM it goes on until `work` returns False."""

    def __init__(self) -> None:
        self.stopping = False
        self._written = ("", 0.0)

    def work(self) -> bool:
        raise NotImplementedError

    def run(self) -> None:
        signal.signal(signal.SIGTERM, lambda *_: setattr(self, "stopping", True))
        while True:
            try:
                if not self.work():
                    return
            except (OSError, ValueError, Failure) as error:  # quorum or pmxcfs went away in this round
                print(f"got unexpected error - {error}", file=sys.stderr)
            time.sleep(ROUND)

    def write_status(self, path: Path, status: dict[str, Any], heartbeat: float) -> None:
        """Write a status file with a timestamp if it has changed or is HEARTBEAT seconds old."""
        text = format_json(status | {"timestamp": 0})
        if text != self._written[0] or time.monotonic() - self._written[1] >= heartbeat:
            write_text(path, format_json(status | {"timestamp": int(time.time())}))
            self._written = (text, time.monotonic())
