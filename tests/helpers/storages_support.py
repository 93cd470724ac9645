"""Helpers that test_storages.py shares with other tests."""

from __future__ import annotations

HEAD = """format = 3
[cluster]
name = "mypve"
target = "{target}"
domain = "example.org"
[network]
gateway = "10.0.0.1"
nic = "eth0"
[[node]]
name = "pve1"
address = "10.0.0.11/24"
[[node]]
name = "pve2"
address = "10.0.0.12/24"
"""
