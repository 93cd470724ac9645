"""Tests of the mock of pveproxy."""

import pytest

from .fixtures import MakeSandbox

pytestmark = pytest.mark.sandbox

_COUNT_ACCEPTED_PASSWORDS = """
from concurrent.futures import ThreadPoolExecutor
from pve.api import is_root_password

with ThreadPoolExecutor(4) as pool:
    accepted = list(pool.map(is_root_password, ["right", "wrong"] * 20))
print(sum(accepted[0::2]), sum(accepted[1::2]))
"""


def test_concurrent_logins_do_not_affect_each_other(make_sandbox: MakeSandbox) -> None:
    node = make_sandbox(root_password="right")
    done = node.run(["python3", "-c", _COUNT_ACCEPTED_PASSWORDS], cwd="/usr/lib/standin")
    assert done.check().stdout == "20 0\n"
