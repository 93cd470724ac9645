"""Which lines of chrony's configuration are disabled, and what /etc/resolv.conf becomes."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.runtime_support import mock_output, read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

OTHER_SOURCES = "pool 2.debian.pool.ntp.org iburst\n  Server 10.0.0.55\npeer a\nsourcedir /run/chrony-dhcp\n"
KEPT = "server 10.0.0.5 nts\n#pool old\nrefclock PHC /dev/ptp0\nconfdir /etc/chrony/conf.d\n"


@pytest.mark.parametrize("awk", AWKS)
def test_only_the_other_time_sources_are_disabled_and_can_be_enabled(awk: str) -> None:
    def edit(action: str, text: str) -> str:
        command = f"printf %s {shlex.quote(text)} | set_other_time_sources {action} 10.0.0.5"
        return run_runtime(read_chapters("chrony") + command, awk=awk)

    disabled = edit("disable", OTHER_SOURCES + KEPT)
    assert disabled == "".join(f"#pvegen-disabled {line}\n" for line in OTHER_SOURCES.splitlines()) + KEPT
    assert edit("disable", disabled) == disabled and edit("enable", disabled) == OTHER_SOURCES + KEPT


def test_another_time_service_is_refused() -> None:
    commands = 'need() { echo "$2"; }; settle() { :; }; time_service=ntpsec; want_chrony_servers disable </dev/null'
    assert run_runtime(read_chapters("chrony") + commands) == "time.chrony|unit=ntpsec\n"


def test_a_server_from_an_included_file_is_named_unless_the_file_is_described(tmp_path: Path) -> None:
    (tmp_path / "site.sources").write_text("pool b.example.org nts\n")
    commands = f"chrony_described_files={tmp_path}/site.sources\n"
    commands += """phase=want call=verify time_service=chrony touched='' state_dir=/nonexistent chrony_servers='a.example.org '
leave_to_people() { echo "$actual"; }
expect_no_other_time_servers"""
    sources = mock_output(
        "timeout", "^,*,a.example.org,2\n#,?,PHC0,0\n^,?,example.org,0\n^,?,example.org,0\n^,?,b.example.org,0\n"
    )
    assert run_runtime(read_chapters("chrony") + sources + commands) == "example.org\n"


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("before", "search", "after"),
    [
        ("", "", "search example.org\n{servers}"),
        ("# a\nnameserver 10.0.0.1\ndomain old\noptions rotate", "", "domain old\n{servers}# a\noptions rotate\n"),
        ("search a b\ndomain old\n{servers}", "a b", "search a b\n{servers}"),
        ("{servers}nameserver 10.0.0.1\n", "", "search example.org\n{servers}"),
    ],
)
def test_resolv_conf_gets_the_servers_and_keeps_its_other_lines(
    tmp_path: Path, before: str, search: str, after: str, awk: str
) -> None:
    file, servers = tmp_path / "resolv.conf", "nameserver 10.0.0.53\nnameserver fd00::53\n"
    file.write_text(before.format(servers=servers))
    commands = f"""{read_chapters("resolv-conf").replace("/etc/resolv.conf", str(file))}
phase=want
print_resolver_generator() {{ :; }}
look_at_unit() {{ unit_active=inactive; }}
want_content() {{ printf %s "${{2%x}}" >"$1" && echo written; }}
same() {{ echo same; }}
for run in 1 2; do want_resolv_conf '10.0.0.53 fd00::53' '{search}' example.org; done"""
    assert run_runtime(commands, awk=awk) == "written\nsame\n"
    assert file.read_text() == after.format(servers=servers)
