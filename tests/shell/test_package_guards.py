"""`apply` simulates a package change again right before it runs APT, and stops unless the change is known to be safe."""

from __future__ import annotations

from pathlib import Path

from helpers.guard_support import run_during_apply
from helpers.runtime_support import mock_output

MOCKS = """
undo_install() { :; }
installed() { echo installed os-prober 1.83; }
need_idle_package_manager() { :; }
open_apt_lists() { apt_dir=lists; }
limit_apt_sources() { :; }
query_apt() { apt_output=$(print_simulation); }
list_foreign_packages() { :; }
record_entry() { :; }
"""
HARMLESS = "Remv os-prober [1.83]\n"


def remove_package(folder: Path, simulation: str = HARMLESS, fault: str = "") -> list[str]:
    """Removes os-prober, for which APT prints this simulation. `fault` is shell code that breaks something."""
    commands = f"{MOCKS}{mock_output('print_simulation', simulation)}{fault}\nwant_packages '' os-prober"
    return run_during_apply(folder, commands, "install")


def test_a_safe_change_is_downloaded_and_then_made(tmp_path: Path) -> None:
    download, change = remove_package(tmp_path)
    assert download.startswith("run apt-get --download-only ")
    assert change.endswith(" apt-get -c lists/apt.conf -qq -y install os-prober-")


def test_apt_does_not_run_if_the_removal_has_become_unsafe_during_the_run(tmp_path: Path) -> None:
    output = remove_package(tmp_path, f"{HARMLESS}Remv pve-manager [9.0.3]\n")
    assert output == ["stop APT would remove packages that this node needs: pve-manager"]


def test_apt_does_not_run_if_the_filter_of_unsafe_changes_fails(tmp_path: Path) -> None:
    """A filter that is killed prints nothing, like one that has found nothing."""
    output = remove_package(tmp_path, fault="awk_unsafe_packages='BEGIN { exit 2 }'")
    assert output == ["stop APT would remove packages that this node needs: ?"]


def test_no_package_is_changed_after_a_failed_download(tmp_path: Path) -> None:
    output = remove_package(
        tmp_path, fault='run() { case $* in *--download-only*) false ;; *) echo "run $*" ;; esac; }'
    )
    assert output == ["stop APT could not download the packages; none was installed or removed"]
