"""A machine counts as off only if its silence is certain. Shell functions replace all programs that use the network."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.library_support import run_library

SILENT_PING = "ping() { return 1; }"
GATEWAY_MAC = "02:00:00:00:00:fe"


@pytest.mark.parametrize(
    ("programs", "neighbour", "verdict"),
    [
        ("ping() { :; }", "", "on"),
        (SILENT_PING, "", "off"),
        ("keys=ssh-ed25519", "", "on"),
        ("", "", "unknown"),
        ("", "FAILED", "off"),
        (SILENT_PING, "lladdr 02:00:00:00:00:02 REACHABLE", "on"),
        (SILENT_PING, "lladdr 02:00:00:00:00:02 STALE", "off"),
        (SILENT_PING, f"lladdr {GATEWAY_MAC} REACHABLE", "off"),
    ],
    ids=["ping", "routed", "ssh-without-ping", "routed-without-ping", "off-without-ping", "arp", "stale", "proxy-arp"],
)
def test_a_machine_is_off_only_if_that_is_known(tmp_path: Path, programs: str, neighbour: str, verdict: str) -> None:
    (tmp_path / "ssh-keyscan").write_text('#!/bin/sh\n[ -n "$keys" ] && echo "$keys"\n')
    (tmp_path / "ssh-keyscan").chmod(0o755)
    commands = f"""
        ip() {{
            case $* in
                'neighbour flush to 192.0.2.2') : >{tmp_path}/flushed ;;
                'route show default') echo 'default via 192.0.2.254 dev vmbr0' ;;
                *.254) echo '192.0.2.254 dev vmbr0 lladdr {GATEWAY_MAC} REACHABLE' ;;
                *) [ -z '{neighbour}' ] || echo '192.0.2.2 dev vmbr0 {neighbour}' ;;
            esac
        }}
        for tool in awk gawk mawk busybox original-awk grep sed; do
            if path=$(unset -f awk; command -v $tool); then ln -s "$path" {tmp_path}; fi
        done
        export keys='' PATH={tmp_path}
        query_log={tmp_path}/queries
        {programs}
        if does_machine_respond 192.0.2.2; then echo on; elif has_unanswered_query; then echo unknown; else echo off; fi
    """
    assert run_library(commands) == [verdict]
    assert (tmp_path / "flushed").exists()
