"""Helpers that test_keep_address.py shares with other tests."""

from __future__ import annotations

ZONE = "10.0.0.251 pve1.example.org pve1\n10.0.0.252 pve2.example.org pve2\n"


def format_mock_getent(zone: str) -> str:
    """Returns a mock getent that answers from a zone, as a DNS server would."""
    return f"""#!/bin/sh
zone='{zone}'
[ "$1" = ahosts ] || [ "$1" = hosts ] || exec /usr/bin/getent "$@"
printf '%s' "$zone" | awk -v how="$1" -v word="$2" '
    {{ for (i = 1; i <= NF; i++) if ($i == word) {{ found = 1; print how == "ahosts" ? $1 " STREAM " $2 : $0 }} }}
    END {{ exit !found * 2 }}'
"""
