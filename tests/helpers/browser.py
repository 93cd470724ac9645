"""Controls headless Chromium through its DevTools protocol over a pair of pipes, without a port or a library.

The protocol is described at https://chromedevtools.github.io/devtools-protocol/. Each message is JSON followed by a
zero byte. Playwright and Selenium would download a driver and a browser, and `--dump-dom` cannot emulate a narrow
window, print media or the dark colour scheme.
"""

from __future__ import annotations

import base64
import json
import os
import select
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

PROGRAM_NAMES = ("chromium", "chromium-browser", "google-chrome-stable")
TIMEOUT = 120.0


def find_browser() -> str | None:
    """Returns the path of the browser, or None if none is installed."""
    return next((path for name in PROGRAM_NAMES if (path := shutil.which(name))), None)


class Browser:
    """A browser with one page. It records the page's errors and network requests."""

    def __init__(self, program: str, home: Path) -> None:
        """Starts the browser, with its profile in the folder `home`."""
        ours, theirs = os.pipe(), os.pipe()
        words = [
            program, "--headless", "--no-sandbox", "--hide-scrollbars", "--disable-gpu", "--no-first-run", "--disable-dev-shm-usage",
            "--disable-background-networking", "--disable-component-update", "--disable-extensions", "--disable-sync",
            "--host-resolver-rules=MAP * ~NOTFOUND", "--remote-debugging-pipe", f"--user-data-dir={home}/profile",
            "about:blank",
        ]  # fmt: skip
        # It reads from 3 and writes to 4.
        command = ["/bin/bash", "-c", f'exec 3<&{ours[0]} 4>&{theirs[1]}; exec "$0" "$@"', *words]
        env = {"PATH": os.environ["PATH"], "HOME": str(home), "LANG": "C.UTF-8"}
        self._process = subprocess.Popen(
            command, pass_fds=(ours[0], theirs[1]), stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
            stderr=(home / "stderr").open("wb"), env=env, start_new_session=True,
        )  # fmt: skip
        os.close(ours[0])
        os.close(theirs[1])
        self._write, self._read = ours[1], theirs[0]
        self._left = b""
        self._number = 0
        self._session = ""
        self.errors: list[str] = []
        self.requests: list[str] = []
        self._events: list[str] = []
        self._page = ""
        self._session = self.call("Target.attachToTarget", targetId=self._wait_for_first_page(), flatten=True)[
            "sessionId"
        ]
        for domain in ("Page", "Runtime", "Log", "Network"):
            self.call(f"{domain}.enable")

    def _wait_for_first_page(self) -> str:
        """Returns the ID of the initial page, which opens shortly after the browser starts to accept commands."""
        deadline = time.monotonic() + TIMEOUT
        while True:
            for one in self.call("Target.getTargets")["targetInfos"]:
                if one["type"] == "page":
                    return str(one["targetId"])
            assert time.monotonic() < deadline, f"the browser has no page within {TIMEOUT} s"
            time.sleep(0.05)

    def close(self) -> None:
        """Stops only this browser and its child processes."""
        for end in (self._write, self._read):
            os.close(end)
        try:
            self._process.wait(10)
        except subprocess.TimeoutExpired:
            os.killpg(self._process.pid, signal.SIGKILL)
            self._process.wait(30)

    def call(self, method: str, **parameters: Any) -> dict[str, Any]:
        """Sends one command and returns its result."""
        self._number += 1
        message: dict[str, Any] = {"id": self._number, "method": method, "params": parameters}
        if self._session:
            message["sessionId"] = self._session
        os.write(self._write, json.dumps(message).encode() + b"\0")
        while True:
            answer = self._read_message()
            if answer.get("id") == self._number:
                assert "error" not in answer, (method, answer["error"])
                return dict(answer["result"])

    def open(self, path: Path) -> None:
        """Opens a file and waits until it has loaded."""
        self.errors, self.requests, self._events, self._page = [], [], [], ""
        self.call("Page.navigate", url=path.as_uri())
        # The previous page may still be loading.
        while self._page != path.as_uri() or "Page.loadEventFired" not in self._events:
            self._read_message()

    def emulate(self, width: int, *, scheme: str = "light", media: str = "screen") -> None:
        """Sets the window width, the colour scheme and the media type (screen or print)."""
        self.call(
            "Emulation.setDeviceMetricsOverride", width=width, height=800, deviceScaleFactor=1, mobile=width < 500
        )
        self.call(
            "Emulation.setEmulatedMedia", media=media, features=[{"name": "prefers-color-scheme", "value": scheme}]
        )

    def evaluate(self, expression: str) -> Any:
        """Returns the value of a JavaScript expression."""
        done = self.call("Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True)
        assert "exceptionDetails" not in done, done["exceptionDetails"]
        return done["result"].get("value")

    def print_to_pdf(self, width: float = 8.27, height: float = 11.69) -> bytes:
        """Returns the page as a PDF of this size in inches, by default A4."""
        done = self.call(
            "Page.printToPDF", printBackground=False, preferCSSPageSize=True, paperWidth=width, paperHeight=height
        )
        return base64.b64decode(done["data"])

    def _read_message(self) -> dict[str, Any]:
        """Returns the next message, and records the page's errors and network requests."""
        deadline = time.monotonic() + TIMEOUT
        while b"\0" not in self._left:
            ready, _, _ = select.select([self._read], [], [], max(0.0, deadline - time.monotonic()))
            assert ready, f"the browser says nothing for {TIMEOUT} s"
            more = os.read(self._read, 1 << 20)
            assert more, "the browser has ended"
            self._left += more
        text, _, self._left = self._left.partition(b"\0")
        message = dict(json.loads(text))
        method, parameters = message.get("method", ""), message.get("params", {})
        if method == "Page.frameNavigated":
            self._page, self._events = str(parameters["frame"]["url"]), []
        self._events.append(method)
        if method == "Runtime.exceptionThrown" or method == "Runtime.consoleAPICalled":
            self.errors.append(json.dumps(parameters)[:500])
        elif method == "Log.entryAdded":
            self.errors.append(str(parameters["entry"]["text"]))
        elif method == "Network.requestWillBeSent":
            self.requests.append(str(parameters["request"]["url"]))
        return message
