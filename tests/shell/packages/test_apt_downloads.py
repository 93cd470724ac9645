"""When APT gets the described proxy, and how its package lists are read a second time."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.library_support import run_library, write_files
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters, run_runtime
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

DESCRIBED, OTHER = "http://described.example.org", 'Acquire::http::Proxy "http://other.example.org";'


@pytest.mark.needs("apt-config")
@pytest.mark.parametrize(
    ("path", "text", "is_passed"),
    [
        ("apt.conf.d/76pveproxy", OTHER, True),
        ("apt.conf.d/80proxy.disabled", OTHER, True),
        ("apt.conf.d/80proxy~", OTHER, True),
        ("apt.conf.d/80proxy", f"// {OTHER}", True),
        ("apt.conf.d/80proxy", 'Acquire::http::Proxy::mirror "DIRECT";', True),
        ("apt.conf", OTHER, False),
        ("apt.conf.d/01proxy.conf", OTHER, False),
        ("apt.conf.d/80proxy", 'acquire {\n HTTP { proxy "DIRECT"; };\n};', False),
        ("apt.conf.d/80proxy", 'Acquire::http::Proxy-Auto-Detect "/bin/true";', False),
    ],
)
def test_the_described_proxy_is_passed_unless_apt_has_its_own(
    tmp_path: Path, path: str, text: str, is_passed: bool
) -> None:
    write_files(tmp_path, {path: f"{text}\n"})
    assert run_library(f"select_apt_proxy {DESCRIBED} {tmp_path}") == [DESCRIBED] * is_passed


def test_apply_reads_the_lists_when_no_repository_is_left_to_skip() -> None:
    commands = """disable_undescribed_sources() { :; }
update_apt_lists() { echo updated; }
announce_progress() { :; }
skipped_sources=debian.sources apt_idle_seconds=1
is_refused_for_download() { false; }
read_package_lists file:/mirror && echo "skipped: $skipped_sources"
"""
    assert run_runtime(read_chapters("install") + commands) == "updated\nskipped: \n"


WEB_PROXY = 'keyboard: de\nhttp_proxy: http://me:p"w @d@web.example.org:3128\n'
STALE = {"apt/apt.conf.d/76pveproxy": OTHER}


@pytest.mark.needs("apt-config")
def test_apt_reads_the_proxy_of_the_web_interface_unless_one_is_described(tmp_path: Path) -> None:
    write_files(tmp_path, {"datacenter.cfg": WEB_PROXY, **STALE})
    query = f"{tmp_path}/apt | apt-config -c /dev/stdin shell proxy Acquire::http::Proxy"
    present = run_library(f"print_apt_proxy_option '' {query}", pve=tmp_path)
    assert present == ["proxy='http://me:p%22w @d@web.example.org:3128'"]
    assert run_library(f"print_apt_proxy_option {DESCRIBED} {query}", pve=tmp_path) == [f"proxy='{DESCRIBED}'"]


@pytest.mark.needs("apt-config")
@pytest.mark.parametrize(
    ("described", "files", "expected"),
    [
        ("", {"datacenter.cfg": WEB_PROXY, **STALE}, "datacenter.cfg:2 http://(hidden)@web.example.org:3128"),
        ("", STALE, "/etc/apt/apt.conf.d/76pveproxy:1 http://other.example.org"),
        ("", {"apt/apt.conf.d/76pveproxy": "// no proxy configured\n"}, ""),
        ("", {"datacenter.cfg": WEB_PROXY, "apt/apt.conf": 'Acquire::http::Proxy "DIRECT";'}, ""),
        (DESCRIBED, {"datacenter.cfg": WEB_PROXY, **STALE}, ""),
        (DESCRIBED, {"apt/apt.conf": f"\n{OTHER}\n// {OTHER}\n"}, "/etc/apt/apt.conf:2 http://other.example.org"),
    ],
)
def test_an_undescribed_proxy_is_located_without_its_password(
    tmp_path: Path, described: str, files: dict[str, str], expected: str
) -> None:
    write_files(tmp_path, files)
    lines = run_library(f"locate_undescribed_apt_proxy '{described}' {tmp_path}/apt", pve=tmp_path)
    assert "".join(lines).removeprefix(f"{tmp_path}/") == expected


@pytest.mark.parametrize(
    ("errors", "state", "is_named"),
    [
        ("E: Failed to fetch http://mirror/debian", "", True),
        ("E: Failed to fetch http://mirror/debian", "PVEGEN_PROXY_VARIABLES=", False),
        ("E: Failed to fetch http://mirror/debian", "proxy_option=set described_proxy=http://proxy", False),
        ("E: Failed to fetch file:/media/debian", "", False),
    ],
)
def test_a_proxy_of_the_environment_is_named_only_if_it_may_help(
    tmp_path: Path, errors: str, state: str, is_named: bool
) -> None:
    commands = f"PVEGEN_PROXY_VARIABLES=' https_proxy'\n{state}\nprint_apt_advice '{errors}' general"
    advice = ShellRunner(tmp_path).run(commands).stdout
    assert has_script_message(advice, "packages.environment_proxy_do", names="https_proxy") == is_named
