"""Descriptions with many entries in one host table, and the time that `plan` needs for them."""

from __future__ import annotations

import time

from helpers.account_support import declare_account, format_table, make_key
from lab.node import Node


def describe_files(count: int) -> str:
    """Returns files of twenty lines, ten in each directory. Every tenth has a secret, which the output must hide."""
    settings = "".join(f"option_{number} = value {number}\n" for number in range(19))
    return "".join(
        format_table(
            "[[file]]",
            path=f"/etc/many/{number // 10}/{number}.conf",
            content=settings + (f"port = {number}\n" if number % 10 else f"api_key = {number}\n"),
            mode="0644",
            owner="root",
        )
        for number in range(count)
    )


def describe_accounts(count: int) -> str:
    """Returns accounts with one group and one SSH key each."""
    names = (f"user{number}" for number in range(count))
    return "".join(declare_account(name, groups=["users"], keys=[make_key(name)]) for name in names)


TABLES = {"files": describe_files, "accounts": describe_accounts}


def time_plan(node: Node, script: str) -> tuple[float, list[str]]:
    """Returns the seconds for a plan that has changes, and the lines that say what it allows."""
    node.put("/root/timed.sh", script)
    began = time.monotonic()
    done = node.run("sh /root/timed.sh plan /root/timed.plan >/dev/null", timeout=1800)
    seconds = time.monotonic() - began
    assert done.status == 2, done
    # Release 0.5.0 calls useradd without this option.
    lines = node.run("cat /root/timed.plan").check().stdout.replace(" -K PASS_MAX_DAYS=-1", "").splitlines()
    return seconds, [line for line in lines if line.startswith(("change ", "before ", "after ", "run ", "mark "))]
