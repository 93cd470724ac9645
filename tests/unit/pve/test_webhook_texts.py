"""A webhook's body and headers can be plain text or Base64."""

import json
from base64 import b64encode

import pytest

from pvegen.describe.load import LoadResult, load_description_text
from pvegen.tables.collections.plan import plan_object_group
from pvegen.targets import get_builtin_targets

HEAD = """format = 3
cluster = { name = "office", target = "pve-9", domain = "example.org" }
network = { gateway = "10.0.0.1", nic = "eth0" }
node = [{ name = "pve1", address = "10.0.0.251/24" }]
[[notifications.webhook]]
name = "chat"
method = "post"
url = "https://chat.example.org/"
"""


def load_webhook(**keys: object) -> LoadResult:
    return load_description_text("", HEAD + "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items()))


def plan_webhook(**keys: object) -> dict[str, object]:
    loaded = load_webhook(**keys)
    assert loaded.view, [diagnostic.code for diagnostic in loaded.diagnostics]
    return dict(plan_object_group("notifications", loaded.view, get_builtin_targets().load("pve-9"))["things"][0])


def encode(text: str) -> str:
    return b64encode(text.encode()).decode()


@pytest.mark.parametrize(
    "body", ['{\n  "text": "{{ escape message }} é",\n  "token": "{{ secrets.key }}"\n}\n', "ping", "a=b", "- a" * 200]
)
def test_a_plain_body_is_applied_like_its_base64_form(body: str) -> None:
    planned = plan_webhook(body=body)
    assert planned == plan_webhook(body=encode(body))
    assert f"'body={encode(body)}'" in str(planned["words"])


def test_a_plain_header_is_applied_like_its_base64_form_and_can_name_a_secret() -> None:
    value = "Bearer {{ secrets.token }}"
    planned = plan_webhook(header=[f"Authorization: {value}"])
    assert planned == plan_webhook(header=[f"name=Authorization,value={encode(value)}"])
    assert f"'header=name=Authorization,value={encode(value)}'" in str(planned["words"])
    assert planned["secret"] == "secret=token"


@pytest.mark.parametrize(
    ("keys", "code"),
    [
        ({"header": ["Authorization: Bearer x7Kq92LmZp04Rt"]}, "PVE177"),
        ({"body": '{"token": "x7Kq92LmZp04Rt"}'}, "PVE177"),
        ({"header": ["A: b\nC: d"]}, "PVE698"),
        ({"header": ["name=A\nb"]}, "PVE698"),
    ],
)
def test_a_literal_token_or_a_line_break_in_a_header_is_an_error(keys: dict[str, object], code: str) -> None:
    assert [diagnostic.code for diagnostic in load_webhook(**keys).diagnostics] == [code]
