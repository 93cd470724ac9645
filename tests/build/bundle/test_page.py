"""The page beside the archive has one procedure, and only what its site needs."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.change_support import QDEVICE, describe_cluster
from helpers.setup_page import (
    SIGNER,
    describe_large_site,
    list_page_commands,
    list_quoted_output,
    read_page_text,
    render_site_page,
)
from helpers.workstation import ROOT

pytestmark = pytest.mark.not_quick

BLANK = "_ _ _ _ _ - _ _ _ _ _"
TOKEN = '[[user]]\nname = "anna@pam"\n[[token]]\nuser = "anna@pam"\nname = "monitor"\nprivsep = false\n'
# The tables of a description, and the text that only they put on the page.
ADDITIONS = {
    '[packages]\ninstall = ["nut"]\n': "pvegen medium --first-visit",
    '[firewall]\nmanagement = ["10.0.0.0/24"]\n': "Keep the new firewall rules?",
    '[[user]]\nname = "anna@pve"\n': "user/anna@pve",
    f'[bundle]\nsigners = ["{SIGNER}"]\n': "mypve.tar.sig",
    '[time]\nservers = ["pve1"]\n': "clock",
    '[ssh]\ntrust = "keys"\n': "SSH keys",
    QDEVICE: "QDevice host, 10.0.0.9",
    TOKEN: "API tokens",
}


@pytest.mark.parametrize("tables", ["", *ADDITIONS], ids=["plain", *ADDITIONS.values()])
def test_a_table_adds_only_its_own_text_and_no_command(tmp_path: Path, tables: str) -> None:
    page = render_site_page(describe_cluster(1, 2, more=tables), tmp_path)
    text = read_page_text(page)
    assert [key for key, words in ADDITIONS.items() if words in text] == [tables] * bool(tables)
    assert "pve1 (10.0.0.1), pve2 (10.0.0.2)" in text and "eth0, eth1" in text
    commands = list_page_commands(page)
    assert {place for place, _ in commands} == {"pve1", "workstation"}
    assert [command for _, command in commands if command.startswith("sh ")] == ["sh all_nodes.sh apply"]


@pytest.mark.parametrize("is_sealed", [True, False])
def test_a_sealed_file_beside_the_archive_adds_the_blank_for_its_key(tmp_path: Path, is_sealed: bool) -> None:
    text = read_page_text(render_site_page(describe_cluster(1, 2), tmp_path, is_sealed=is_sealed))
    assert (BLANK in text, "mypve.sealed" in text) == (is_sealed, is_sealed)


@pytest.mark.parametrize(
    ("index", "listed"),
    [
        ("user/anna@pve=2 subscription/pve1=1 subscription/pve2=1", []),
        ("user/anna@pve=2 subscription/pve1=1", ["subscription"]),
        ("user/anna@pve=1 subscription/pve1=1 subscription/pve2=1", ["user/anna@pve"]),
    ],
)
def test_the_page_lists_only_the_secrets_without_a_current_sealed_value(
    tmp_path: Path, index: str, listed: list[str]
) -> None:
    description = describe_cluster(1, 2).replace("[cluster]\n", "[cluster]\nsubscription = true\n")
    description += '[[user]]\nname = "anna@pve"\n[secret_versions]\n"user/anna@pve" = 2\n'
    (tmp_path / "mypve.sealed").write_text(f"pvegen-sealed 2 {index}\n")
    text = read_page_text(render_site_page(description, tmp_path))
    assert [name for name in ("subscription", "user/anna@pve") if name in text] == listed


@pytest.mark.parametrize("is_sealed", [True, False])
def test_sealed_secrets_are_not_typed_at_each_node(tmp_path: Path, is_sealed: bool) -> None:
    description = describe_cluster(1, 2).replace('target = "pve-9"', 'target = "alt-p11"')
    text = read_page_text(render_site_page(description, tmp_path, is_sealed=is_sealed))
    assert ("If a node asks for a secret, press Enter" in text) == is_sealed


@pytest.mark.parametrize(
    ("change", "joining"),
    [
        ('target = "alt-p11"', [("each other node", "sh NODE.sh apply --ask")]),
        (
            'target = "pve-9"\njoin = "api"',
            [("pve1", "sh pve1.sh fingerprint"), ("each other node", "sh NODE.sh apply --ask --fingerprint AA:BB:...")],
        ),
    ],
    ids=["alt", "api"],
)
def test_nodes_that_cannot_join_from_one_console_are_visited(
    tmp_path: Path, change: str, joining: list[tuple[str, str]]
) -> None:
    commands = list_page_commands(
        render_site_page(describe_cluster(1, 2, 3).replace('target = "pve-9"', change), tmp_path)
    )
    assert {place for place, _ in commands[:6]} == {"each node"}
    assert commands[6:-3] == [("pve1", "sh pve1.sh apply --ask"), *joining, ("pve3", "sh all_nodes.sh apply")]


def test_a_shortened_list_says_how_many_names_it_omits(tmp_path: Path) -> None:
    text = read_page_text(render_site_page(describe_large_site(8), tmp_path))
    assert "all 8 nodes" in text and "-00 (10.0.0.1), and 7 more in the runbook" in text


def test_a_site_with_its_own_target_is_referred_to_the_prerequisites(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert "prerequisites" not in read_page_text(render_site_page(describe_cluster(1, 2), tmp_path))
    monkeypatch.setattr("pvegen.bundle.page.load_recorded_description", lambda *_: None)
    page = render_site_page(describe_cluster(1, 2), tmp_path)
    assert "prerequisites" in read_page_text(page) and ("pve1", "sh all_nodes.sh apply") in list_page_commands(page)


def test_the_page_quotes_the_questions_that_the_scripts_ask(tmp_path: Path) -> None:
    quoted = list_quoted_output(render_site_page(describe_large_site(2), tmp_path, is_sealed=True))
    sources = "".join(path.read_text("utf-8") for path in (ROOT / "snippets").rglob("*") if path.is_file())
    # OpenSSH asks this one: check_host_key in sshconnect.c.
    assert [text for text in quoted if text not in sources] == ["Are you sure you want to continue connecting"]
