"""A run waits once for a server that sends nothing, and as long as it takes for a slow one."""

from __future__ import annotations

import shutil
import socket
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.apt_shell_support import AptShellRunner
from helpers.medium_support import DEBIAN_KEYRING, publish
from helpers.messages import has_script_message
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

START = "phase=need packages_by=dpkg\ninstalled() { :; }\nneed_idle_package_manager() { :; }\nothers_write() { :; }\n"


@pytest.mark.parametrize(("pause", "result"), [(1, "complete"), (38, "complete"), (41, "ended after 40")])
def test_only_a_long_pause_ends_a_download(tmp_path: Path, pause: int, result: str) -> None:
    shell = ShellRunner(tmp_path)
    shell.write("/dev/shm/apt/lists/index")
    commands = f"""
        apt_dir=/dev/shm/apt now=0
        sleep() {{ now=$((now + 1)); [ $((now % {pause})) != 0 ] || echo data >>$apt_dir/lists/index; }}
        kill() {{ [ "$1" = -0 ] || {{ echo "ended after $now"; exit; }}; [ "$now" -lt 100 ]; }}
        stop_idle_download 1 "$apt_idle_seconds"; echo complete"""
    assert shell.run(commands).stdout == f"{result}\n"


@pytest.mark.needs("apt-config", "gpg")
@pytest.mark.parametrize(("setting", "limit"), [("http::Timeout 5", 40), ("https::timeout 120", 130), ("a 99", 40)])
def test_a_longer_timeout_in_apts_configuration_applies(tmp_path: Path, setting: str, limit: int) -> None:
    shell = AptShellRunner(tmp_path)
    name, seconds = setting.split()
    shell.write("/etc/apt/apt.conf.d/80slow", f'Acquire::{name} "{seconds}";\n')
    assert shell.run("open_apt_lists; get_idle_limit 40").stdout == f"{limit}\n"


@pytest.fixture
def silent_url() -> Iterator[str]:
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield f"http://127.0.0.1:{server.getsockname()[1]}"


@pytest.fixture
def node(tmp_path: Path) -> AptShellRunner:
    """Time passes 100 times faster once APT has nothing left to download but from a server."""
    node = AptShellRunner(tmp_path)
    is_ready = "[ ! -d /srv/mirror ] || { ls /dev/shm/*/lists/*Packages* && grep -r http: /dev/shm/*/etc/sources*; }"
    node.mock("sleep", f"if {is_ready}; then exec {shutil.which('sleep')} 0.01; fi; exec {shutil.which('sleep')} 1")
    return node


def count_downloads(node: AptShellRunner) -> int:
    return sum("pkgCacheFile::Generate" in call for call in node.list_calls("apt-get"))


@pytest.mark.needs("apt-get", "gpg")
def test_a_silent_mirror_is_named_after_one_wait(node: AptShellRunner, silent_url: str) -> None:
    commands = START
    for kind in ("proxmox", "ceph"):
        path = f"/etc/apt/sources.list.d/pvegen-{kind}.list"
        commands += f"want_source {kind} {path} <<END\ndeb {silent_url}/{kind} trixie main\nEND\n"
    output = node.run(f"{commands}want_packages tool '' {silent_url}/proxmox; show").output
    assert f"id: packages.answers|uri={silent_url}/proxmox" in output and count_downloads(node) == 1
    assert f"{silent_url}/proxmox/dists/trixie/InRelease" in output and has_script_message(output, "packages.idle")


@pytest.mark.needs("apt-get", "gpg")
def test_a_described_mirror_is_tried_before_the_other_repositories(node: AptShellRunner, silent_url: str) -> None:
    entries = [f"deb {silent_url.replace('//', '//me:hunter2@')}/debian {name} main\n" for name in ("own", "other")]
    node.write("/etc/apt/sources.list", entries[1])
    node.write("/etc/apt/sources.list.d/own.list", entries[0])
    output = node.run(f"{START}want_packages tool '' /etc/apt/sources.list.d/own.list; show").output
    assert "id: packages.no_lists" in output and count_downloads(node) == 1
    assert "/dists/own/" in output and "/dists/other/" not in output and "hunter2" not in output


@pytest.mark.needs("apt-get", "gpg")
def test_a_silent_undescribed_repository_is_skipped(node: AptShellRunner, silent_url: str) -> None:
    publish(node.get_path("/srv/mirror"), "trixie", "main", "debian", ["tool 1"])
    node.write("/etc/apt/sources.list", f"deb [signed-by=/{DEBIAN_KEYRING}] copy:/srv/mirror trixie main\n")
    node.write("/etc/apt/sources.list.d/other.list", f"deb {silent_url}/other trixie main\n")
    report = 'echo "$bad failures, $package_changes, without $skipped_sources"'
    output = node.run(f"{START}want_packages tool '' copy:/srv/mirror; {report}").stdout
    assert output.endswith("0 failures, install tool - 1, without other.list (127.0.0.1)\n")
