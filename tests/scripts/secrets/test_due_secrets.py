"""A secret with a raised version stays in use, and is reported until the command `secret` has set a new value."""

from __future__ import annotations

import pytest
from helpers.account_support import format_table
from sandbox import Sandbox

from pvegen.node_output.secret_kinds import list_requested_secrets
from scripts import support

pytestmark = pytest.mark.sandbox

USER, TOKEN, FILE = "user/anna@pve", "token/anna@pve!ci", "file/etc/site.key"
DESCRIPTION = (
    support.ONE.format(target="pve-9")
    + format_table("[[user]]", name="anna@pve", needs_password=True)
    + format_table("[[token]]", user="anna@pve", name="ci", privsep=False)
    + format_table("[[file]]", path="/etc/site.key", secret=True)
)
OPTIONS = {USER: ("--password-fd", "0"), FILE: ("--data-file", "/dev/stdin"), TOKEN: ("--token-file", "/root/token")}


def install_script(box: Sandbox, version: int) -> None:
    versions = "".join(f'"{name}" = {version}\n' for name in OPTIONS)
    box.put(support.PLACE, support.build(f"{DESCRIPTION}[secret_versions]\n{versions}")["pve1"])


def set_secret(box: Sandbox, name: str, value: str) -> int:
    return support.run(box, "secret", name, *OPTIONS[name], stdin=f"{value}\n").status


def list_requests(box: Sandbox, command: str, status: int) -> list[str]:
    return sorted(list_requested_secrets(support.run(box, command).expect(status).stdout))


def test_a_secret_is_due_until_a_new_value_is_accepted() -> None:
    with Sandbox("pve-9", "pve1") as box:
        install_script(box, 2)
        assert list_requests(box, "apply", 2) == sorted(OPTIONS)
        assert [set_secret(box, name, "first value") for name in OPTIONS] == [0, 0, 0]
        support.verify(box).expect(0)

        install_script(box, 3)
        assert list_requests(box, "check", 2) == list_requests(box, "apply", 2) == sorted(OPTIONS)
        assert box.read("/etc/site.key") == "first value\n"

        # Both values are refused, and the token is still the one in its file.
        assert [set_secret(box, USER, "short"), set_secret(box, FILE, " "), set_secret(box, TOKEN, "")] == [1, 78, 0]
        verified = support.verify(box).expect(1).stdout
        assert [name for name in OPTIONS if f"# id: secret.due|name={name}|" not in verified] == []

        box.run("pveum user token remove anna@pve ci && rm /root/token").check()
        assert [set_secret(box, name, "second value") for name in OPTIONS] == [0, 0, 0]
        support.verify(box).expect(0)
