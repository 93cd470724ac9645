"""The import decodes a comment only if Proxmox VE has encoded it."""

import pytest

from pvegen.describe.model.kinds_cluster import TEXT
from pvegen.probe.sections import convert_to_toml_value, parse_config_sections


@pytest.mark.parametrize(
    ("file", "option", "expected"),
    [
        ("mapping/usb.cfg", "description", "a%20b"),
        ("notifications.cfg", "comment", "a%20b"),
        ("jobs.cfg", "comment", "a b"),
    ],
)
def test_a_percent_sign_is_an_escape_only_in_files_that_encode_it(file: str, option: str, expected: str) -> None:
    [section] = parse_config_sections(file, ["type: name", f"{option} a%20b"])
    assert convert_to_toml_value(TEXT, dict(section.options)[option]) == expected
