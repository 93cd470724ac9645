"""`apply` simulates a package change again right before it runs APT, and stops unless the change is known to be safe."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.guard_support import run_during_apply
from helpers.runtime_support import mock_output, read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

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


def test_only_the_described_repositories_stay_in_the_temporary_sources(tmp_path: Path) -> None:
    kept = "rpm [p10] file:/media/alt/ x86_64 classic\ndeb http://download.example.org/debian/pve a b\n"
    other = "deb http://anna:a/b@mirror.example.org/token a b\n"
    main, described = tmp_path / "etc/sources.list", tmp_path / "etc/sources.list.d/own.list"
    described.parent.mkdir(parents=True)
    main.write_text(kept + other)
    described.write_text(other)
    sources = "file:///media/alt http://PROXMOX-DOWNLOAD/debian/pve /etc/apt/sources.list.d/own.list"
    named = run_runtime(f"{read_chapters('install')}\napt_dir={tmp_path}; disable_undescribed_sources '{sources}'")
    assert named == "sources.list (mirror.example.org)"
    assert (main.read_text(), described.read_text()) == (f"{kept}# {other}", other)
