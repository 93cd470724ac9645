"""The options that a described SSH key may start with."""

from __future__ import annotations

import pytest
from helpers.account_support import ALL_KEY_OPTIONS, format_table, make_key
from helpers.workstation import describe_small_cluster

from pvegen.describe.load import load_description_text
from pvegen.tables.accounts.model import compute_fingerprint, split_login_key

KEY, OTHER = make_key("anna"), make_key("other")


def list_codes(*keys: str, **settings: object) -> list[str]:
    text = describe_small_cluster(target="pve-9") + format_table("[ssh]", root_keys=keys, **settings)
    return [one.code for one in load_description_text("x.toml", text).diagnostics if one.code[3] == "5"]


@pytest.mark.parametrize("options", [ALL_KEY_OPTIONS, "restrict", rf'command="echo \"a,b\" \\n {OTHER}"'])
def test_options_do_not_change_which_key_it_is(options: str) -> None:
    line = f"{options} {KEY}"
    assert list_codes(line, OTHER) == [] and list_codes(line, KEY) == ["PVE556"]
    assert (compute_fingerprint(line), split_login_key(line)) == (compute_fingerprint(KEY), split_login_key(KEY))


@pytest.mark.parametrize(
    "options",
    [
        "notty", "from", 'no-pty="1"', 'from=""', 'from="10.0.0.1/24"', 'from="a, b"', 'from="a",FROM="b"',
        'expiry-time="20300231"', 'expiry-time="2030-01-01"', 'permitopen="8006"', 'permitlisten="65536"',
        "cert-authority", "ssh-rsa",
    ],
)  # fmt: skip
def test_an_unknown_or_wrong_option_is_an_error(options: str) -> None:
    assert list_codes(f"{options} {KEY}") == ["PVE559"]


@pytest.mark.parametrize("options", ["from=a", 'from="a', "no-pty, restrict", r'command="a\"', "no-pty,"])
def test_malformed_options_are_an_error(options: str) -> None:
    assert list_codes(f"{options} {KEY}") == ["PVE550"]


@pytest.mark.parametrize(("options", "is_warned"), [('command="true"', True), ('from="10.0.0.0/8"', False)])
def test_a_key_for_one_command_does_not_replace_password_logins(options: str, is_warned: bool) -> None:
    table = format_table("[ssh]", root_keys=[f"{options} {KEY}"], disable_password_login=True)
    loaded = load_description_text("x.toml", describe_small_cluster(target="pve-9") + table)
    assert ("PVE985" in [one.code for one in loaded.diagnostics]) == is_warned
