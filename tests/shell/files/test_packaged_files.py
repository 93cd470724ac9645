"""The undo of a [[file]] that a package has installed or upgraded, with real dpkg in a directory of its own."""

from __future__ import annotations

import shutil
import subprocess
import time
from pathlib import Path

import pytest
from helpers import workstation
from helpers.runtime_support import read_chapters, run_runtime
from lab import packages

CONFIGURATION, PAGE = "/etc/agent.conf", "/usr/share/agent/page.js"
# The reports are reduced to their verdicts. "undo" means that the usual undo restores the original.
MOCKS = """
line_break='
' step=files phase=want call=check overwrite='' state_dir=STORE
is_managed_by_dpkg() { true; }
is_ours() { [ "$(cat "$1")" = mine ]; }
same() { echo intact; }
leave_to_people() { echo "$6"; }
"""


class Root:
    """The files and the dpkg database of a node, below a directory."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.database, self.store = folder, folder / "dpkg", folder / "store"
        (self.database / "updates").mkdir(parents=True)
        (self.database / "status").touch()

    def locate(self, path: str) -> Path:
        return Path(f"{self.folder}/node{path}")

    def install(self, version: str, configuration: str = "") -> None:
        files = {str(self.locate(CONFIGURATION)): configuration or version, str(self.locate(PAGE)): version}
        package = packages.build(self.folder, "agent", version, files, kept=[str(self.locate(CONFIGURATION))])
        options = ["--force-confold", "--force-not-root", "--force-bad-path", "--log=/dev/null"]
        subprocess.run(
            ["dpkg", f"--admindir={self.database}", *options, "-i", package], check=True, capture_output=True
        )

    def describe(self, path: str) -> None:
        """Writes the file as a script does, which stores the original only the first time."""
        place = self.locate(path)
        first, marker = Path(f"{self.store}/first{place}"), Path(f"{self.store}/written{place}")
        for one in (place, first, marker):
            one.parent.mkdir(parents=True, exist_ok=True)
        if place.exists() and not marker.exists():
            shutil.copy2(place, first)
        marker.touch()
        place.write_text("mine")

    def undo(self, path: str) -> str:
        """Returns "undo", "intact", or the manual task."""
        text = workstation.get_renderer().get_runtime("etcnet").text
        reader = text[text.index("read_dpkg_file() {") : text.index("# read_rpm_file")]
        commands = reader.replace("/var/lib/dpkg", str(self.database)) + MOCKS.replace("STORE", str(self.store))
        commands += f"export DPKG_ADMINDIR={self.database}\nundo_packaged_file {self.locate(path)} || echo undo"
        return run_runtime(commands).strip().replace(f"{self.folder}/node", "")


@pytest.fixture
def root(tmp_path: Path) -> Root:
    return Root(tmp_path)


def wait_for_next_second() -> None:
    """The times of the package and of the original are compared in seconds. File times lag the clock slightly."""
    deadline = int(time.time()) + 1.02
    while time.time() < deadline:
        time.sleep(0.02)


@pytest.mark.needs("dpkg")
def test_a_configuration_file_that_a_package_installed_later_is_not_deleted(root: Root) -> None:
    root.describe(CONFIGURATION)
    assert root.undo(CONFIGURATION) == "undo"
    root.install("1")
    assert root.undo(CONFIGURATION).endswith(f"cp {CONFIGURATION}.dpkg-dist {CONFIGURATION}")
    root.locate(f"{CONFIGURATION}.dpkg-dist").unlink()
    assert root.undo(CONFIGURATION).endswith("--reinstall agent=1 -o Dpkg::Options::=--force-confask")
    root.locate(CONFIGURATION).write_text("edited")
    assert root.undo(CONFIGURATION) == "undo", "it reports the manual edit"
    root.locate(CONFIGURATION).write_text("1")
    assert root.undo(CONFIGURATION) == "intact"


@pytest.mark.needs("dpkg")
def test_the_files_of_an_older_version_are_not_restored(root: Root) -> None:
    root.install("1")
    for path in (CONFIGURATION, PAGE):
        root.describe(path)
        assert root.undo(path) == "undo"
    root.install("2")
    assert root.undo(PAGE) == "intact"
    root.describe(PAGE)
    assert root.undo(PAGE).endswith("apt-get install --reinstall agent=2")
    assert root.undo(CONFIGURATION).endswith(f"cp {CONFIGURATION}.dpkg-dist {CONFIGURATION}")
    (root.database / "diversions").write_text(f"{root.locate(PAGE)}\n{root.locate(PAGE)}.distrib\n:\n")
    assert root.undo(PAGE) == "undo"


@pytest.mark.needs("dpkg")
def test_an_original_with_manual_edits_is_restored_unless_the_package_has_changed_the_file(root: Root) -> None:
    root.install("1")
    wait_for_next_second()
    for path in (CONFIGURATION, PAGE):
        root.locate(path).write_text("edited")
        root.describe(path)
        assert root.undo(path) == "undo"
    root.install("2", configuration="1")
    assert root.undo(CONFIGURATION) == "undo"
    root.install("3")
    assert "dpkg-dist" in root.undo(CONFIGURATION)


@pytest.mark.parametrize(
    ("text", "is_empty"),
    [
        ("machine a login b password c", False),
        ("# the login and password\nmachine a\nlogin b\npassword password", False),
        ("machine a login b password \r\n", True),
        ("machine a login  password c", True),
        ('machine a login b password ""', True),
        ("machine a login b password\nmachine d login e password f", True),
    ],
)
def test_repository_credentials_with_an_empty_value_are_recognized(text: str, is_empty: bool) -> None:
    commands = read_chapters("apt-credentials") + "".join(
        f"printf '%s\\n' '{text}' | has_empty_apt_credentials {path} && echo {path}\n"
        for path in ("/etc/apt/auth.conf.d/a.conf", "/etc/other.conf")
    )
    assert run_runtime(commands).split() == ["/etc/apt/auth.conf.d/a.conf"] * is_empty
