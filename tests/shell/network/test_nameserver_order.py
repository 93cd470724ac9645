"""Finds the DNS servers that come before the described ones, and the lines that set them."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library, write_files


@pytest.mark.parametrize(
    ("present", "early"),
    [("a b", ""), ("a b x", ""), ("a a b", ""), ("", ""), ("x a b", "x"), ("a x b", "x"), ("b a", "b"), ("x y", "x y")],
)
def test_only_servers_before_a_described_one_are_in_the_way(present: str, early: str) -> None:
    text = "# nameserver z\n" + "".join(f"nameserver {server}\n" for server in present.split())
    assert run_library("list_preceding_nameservers 'a b'", text) == early.split()


@pytest.mark.parametrize("awk", AWKS)
def test_a_server_is_located_in_each_syntax(tmp_path: Path, awk: str) -> None:
    setting = [
        "name_servers=10.0.0.5",
        'name_servers="10.0.0.9 10.0.0.5"',
        "prepend_nameservers='fd00::5'",
        "nameserver fd00::5",
        "\tdns-nameservers 10.0.0.5",
    ]
    other = [
        "#name_servers=10.0.0.5",
        "name_servers_append=10.0.0.5",
        'name_servers="10.0.0.54 fd00::5:1" # was 10.0.0.5',
        "gateway 10.0.0.5",
    ]
    write_files(tmp_path, {"file": "\n".join(setting + other)})
    found = run_library(f"locate_nameservers '10.0.0.5\nfd00::5' {tmp_path}/file {tmp_path}/missing", awk=awk)
    assert found == [f"{tmp_path}/file:{number}: {line.strip()}" for number, line in enumerate(setting, 1)]
