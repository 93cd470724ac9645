"""Tests the steps that [packages] and [node.packages] give each node, their signing keys, and the risks of changes."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any

import pytest
from helpers import workstation
from helpers.account_support import format_table
from helpers.diff_support import compare_views

from pvegen import targets
from pvegen.compose import plan_node_scripts
from pvegen.describe.load import load_description_text
from pvegen.openpgp import armor_public_keys

KEY = (workstation.ROOT / "tests/unit/files/vendor.asc").read_text("utf-8")
BINARY_KEY = base64.b64decode("".join(KEY.splitlines()[2:-2]))
VENDOR = '[[packages.repository]]\nname = "vendor"\nurl = "https://example.org/apt"\n'


def plan_steps(target: str, more: str) -> list[dict[str, Any]]:
    """Returns {step: values} of two nodes. The text follows the table of the second."""
    text = workstation.describe_small_cluster(target=target, nodes=["pve1", "pve2"]) + more
    loaded = load_description_text("cluster.toml", text, read_source=lambda _: BINARY_KEY)
    assert loaded.view is not None, [str(error) for error in loaded.diagnostics]
    scripts = plan_node_scripts(loaded.view, targets.load_builtin_target(target))
    return [{step.name: step.values for step in script.steps} for script in scripts]


def test_a_node_adds_to_the_cluster_and_wins_a_conflict() -> None:
    first, second = plan_steps(
        "pve-9",
        '[node.packages]\ninstall = ["cc", "dd"]\nremove = ["aa"]\nbackports = false\n'
        '[packages]\ninstall = ["bb", "aa"]\nremove = ["cc"]\nbackports = true\n',
    )
    assert first["install"] == {"install": ["aa", "bb"], "remove": ["cc"], "sources": []}
    assert second["install"] == {"install": ["bb", "cc", "dd"], "remove": ["aa"], "sources": []}
    assert first["repositories"]["backports"] == "trixie-backports" and "repositories" not in second


@pytest.mark.parametrize(
    ("target", "lines", "texts"),
    [
        (
            "pve-8",
            'key = "key.gpg"\nsuites = ["./"]',
            [KEY, "deb [signed-by=/etc/apt/keyrings/pvegen-repository-vendor.asc] https://example.org/apt ./\n"],
        ),
        (
            "alt-p11",
            'signer = "p11"',
            ["rpm [p11] https://example.org/apt x86_64 classic\nrpm [p11] https://example.org/apt noarch classic\n"],
        ),
    ],
)
def test_a_repository_is_bound_to_its_key(target: str, lines: str, texts: list[str]) -> None:
    first, second = plan_steps(target, f'{VENDOR}nodes = ["pve2"]\n{lines}\n')
    assert "repositories" not in first and [file["text"] for file in second["repositories"]["files"]] == texts


def test_an_armored_key_may_have_headers_and_windows_line_endings() -> None:
    edited = KEY.replace("-----\n\n", "-----\nVersion: GnuPG v2\n\n").replace("\n", "\r\n")
    assert armor_public_keys(f"A comment\n{edited}".encode()) == KEY


@pytest.mark.parametrize(
    "data",
    [b"", b"<html>Not found</html>", BINARY_KEY[:-1], b"\x94" + BINARY_KEY[1:], BINARY_KEY + b"\x9c\x01\x04"],
    ids=["empty", "html", "truncated", "secret-key", "secret-subkey"],
)
def test_only_public_keys_are_accepted(data: bytes) -> None:
    assert armor_public_keys(data) is None


SIGNED = f'{VENDOR}signer = "p11"'


@pytest.mark.parametrize(
    ("old", "new", "risk"),
    [
        ("", 'install = ["sudo"]', "packages"),
        ('install = ["sudo"]', 'install = ["sudo"]\nremove = ["nano"]', "packages"),
        ('install = ["sudo", "nano"]', 'install = ["sudo"]', "packages_stay"),
        ('install = ["sudo"]', "", "packages_stay"),
        ("", 'components = ["gostcrypto"]', "harmless"),
        ("", SIGNED, "repository"),
        (SIGNED, SIGNED.replace("/apt", "/other"), "repository"),
        (SIGNED, "", "mirror"),
        ('system = "http://10.0.0.9/alt"', "", "left"),
        ('system = "http://10.0.0.9/alt"', 'system = "http://10.0.0.8/alt"', "mirror"),
    ],
)
def test_diff_gives_each_change_its_risk(tmp_path: Path, old: str, new: str, risk: str) -> None:
    head = workstation.describe_small_cluster(target="alt-p11", nodes=["pve1"])
    views = [workstation.load_view_from_text(f"{head}[packages]\n{lines}\n", tmp_path) for lines in (old, new)]
    (change,) = compare_views(*views).changes
    assert [effect.risk for effect in change.effects] == [risk]


PEM = "-----BEGIN CERTIFICATE-----\nMAcwADAAAwEA\n-----END CERTIFICATE-----\n"
CA_FILE = {"path": "/usr/local/share/ca-certificates/company.crt", "content": f"Company\n{PEM}"}
UPDATE = {"run": ["update-ca-certificates"]}


@pytest.mark.parametrize(
    ("files", "is_trusted"),
    [
        ([CA_FILE | UPDATE], True),
        ([CA_FILE, {"path": "/etc/other", "content": "", "run": ["/usr/sbin/update-ca-certificates", "-f"]}], True),
        ([CA_FILE], False),
        ([CA_FILE | UPDATE | {"path": "/usr/local/share/ca-certificates/company.disabled"}], False),
        ([CA_FILE | UPDATE | {"path": "/etc/ssl/company.crt"}], False),
        ([CA_FILE | UPDATE | {"nodes": ["pve2"]}], False),
    ],
)
def test_apt_gets_only_the_cas_that_the_node_will_trust(files: list[dict[str, Any]], is_trusted: bool) -> None:
    tables = "".join(format_table("[[file]]", **file) for file in files)
    steps, _ = plan_steps("pve-9", f'[packages]\nsystem = "https://example.org/debian"\ninstall = ["aa"]\n{tables}')
    assert steps["packages"].get("authorities") == ([{"step": "files", "pem": PEM}] if is_trusted else None)
    assert "authorities" not in steps["install"]


def test_apt_gets_the_ca_of_an_acme_account() -> None:
    keys = {"name": "default", "contact": ["a@example.org"], "directory": "https://ca.example.org/directory", "ca": PEM}
    steps, _ = plan_steps("pve-9", '[packages]\ninstall = ["aa"]\n' + format_table("[[acme.account]]", **keys))
    assert steps["install"]["authorities"] == [{"step": "acme-ca", "pem": PEM}]
