"""The advice for a key file that cannot be changed depends on whose file it is."""

import pytest
from helpers.runtime_support import run_runtime


@pytest.mark.parametrize(
    ("owner", "path", "fault"),
    [
        ("anna", "/home/anna/.ssh/authorized_keys", "key.file"),
        ("anna", "/etc/ssh/keys/anna", "key.other_file"),
        ("root", "/etc/pve/priv/authorized_keys", "key.other_file"),
    ],
)
def test_only_an_account_gets_the_advice_for_its_home_directory(owner: str, path: str, fault: str) -> None:
    commands = f"""
        get_account_field() {{ echo /home/anna; }}
        leave_revocation() {{ echo "${{3%%|*}}"; }}
        leave_key_file name {owner} {path}
    """
    assert run_runtime(commands).split() == [fault]
