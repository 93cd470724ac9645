"""Error reports do not repeat the credentials in a description."""

from __future__ import annotations

from pathlib import Path

import pytest

from pvegen.describe.load import load_description
from pvegen.error_report import FORMATS, render_report

HEAD = """\
format = 3
[cluster]
name = "alone"
target = "pve-9"
domain = "example.org"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
"""
CIFS = '[[storage]]\nid = "nas"\ntype = "cifs"\nserver = "10.0.0.9"\nshare = "data"\n'
WEBHOOK = '[[notifications.webhook]]\nname = "chat"\nmethod = "post"\n'


@pytest.mark.parametrize(
    "lines",
    [
        '[datacenter]\nhttp_proxy = "http://me:hunter2@proxy:3128"',
        '[packages]\nsystem = "https://me:hunter2/x@mirror/debian"',
        '[packages]\nsystem = "https://mirror/debian?token=hunter2"',
        CIFS + 'options = "vers=3,password=hunter2"',
        CIFS + 'password = "hunter2"',
        CIFS + "password = hunter2",
        CIFS + 'password = "hunter2',
        '[[notifications.gotify]]\nname = "phone"\ntoken = hunter2',
        '[notifications]\ngotify = [{ name = 1, token = "hunter2" }]',
        WEBHOOK + "url = https://example.org/hunter2",
        WEBHOOK + 'header = "hunter2"',
        WEBHOOK + 'header = [\n  "Authorization:Bearer hunter2",\n]',
        WEBHOOK + 'body = ["{\\"token\\": \\"hunter2\\"}"]',
    ],
)
def test_no_report_format_quotes_a_credential(tmp_path: Path, lines: str) -> None:
    (tmp_path / "cluster.toml").write_text(f"{HEAD}{lines}\n")
    loaded = load_description(str(tmp_path / "cluster.toml"))
    reports = {form: render_report([(loaded.diagnostics[0].source, loaded.diagnostics)], form) for form in FORMATS}
    assert "*******" in reports["text"]
    assert [form for form, report in reports.items() if "hunter2" in report] == []
