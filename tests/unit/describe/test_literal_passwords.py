"""A password in any text of a description is an error, and no report or comparison repeats it."""

from __future__ import annotations

import json
import tomllib
from pathlib import Path

import pytest
from helpers.account_support import format_table as table
from helpers.import_facts_support import extend_facts, import_as_toml
from helpers.pull_support import make_view, pull_file
from helpers.workstation import describe_small_cluster

from pvegen import error_report
from pvegen.commands.diff import print_diff
from pvegen.describe.load import load_description, load_description_text
from pvegen.probe import import_message
from pvegen.pull.log import compare_settings

SECRET = "Vq7-harbour-Lk29"
HEAD = describe_small_cluster("mypve", "pve-9")
FILE = '[[file]]\npath = "/etc/site.conf"\n'
STEP = '[[step]]\nname = "login"\n'
SOURCES = {
    "secret.conf": f"[login]\npassword = {SECRET}\n",
    "secret.sh": f'site_password="{SECRET}"\nwant_setting /etc/site.conf a b\n',
    "unknown.conf": f"backup:{SECRET}\n",
    "uses.sh": 'site_password="$site_word"\nwant_setting /etc/site.conf a b\n',
}
TABLES = {
    "content": FILE + f'content = """\n[login]\npassword = {SECRET}\n"""\n',
    "content on one line": FILE + f'content = "[login]\\nrequirepass {SECRET}\\n"\n',
    "source": FILE + 'source = "secret.conf"\n',
    "line": FILE + f'lines = {{ "password =" = "password = {SECRET}" }}\n',
    "start of a line": FILE + f'lines = {{ "password = {SECRET}" = "password = /run/password" }}\n',
    "command": FILE + f'content = "x\\n"\nrun = ["tool", "--password", "{SECRET}"]\n',
    "named value": f'[values]\ndb_password = "{SECRET}"\n',
    "used value": f'[values]\nword = "{SECRET}"\n' + FILE + 'template = true\ncontent = "password = {{ word }}\\n"\n',
    "used key": f'[values]\nword = "{SECRET}"\n' + FILE + 'template = true\ncontent = "key = {{ word }}\\n"\n',
    "script": STEP + 'script = "secret.sh"\n',
    "value of a step": STEP + f'script = "uses.sh"\nvalues = {{ word = "{SECRET}" }}\n',
    "comment": table("[[group]]", name="ops", comment=f"password: {SECRET}"),
    "notes": table("[datacenter]", description=f"Office\nSwitch password: {SECRET}"),
    "kernel parameter": table("[kernel]", parameters=[f"netconsole.password={SECRET}"]),
}


def write_site(folder: Path, text: str, name: str = "cluster.toml") -> Path:
    for source, content in SOURCES.items():
        (folder / source).write_text(content)
    (folder / name).write_text(text)
    return folder / name


def declare_harmless(text: str) -> str:
    return text.replace("[cluster]\n", f'[cluster]\nharmless_values = ["{SECRET}"]\n')


@pytest.mark.parametrize("tables", TABLES.values(), ids=TABLES)
def test_password_is_an_error_that_no_report_repeats(tables: str, tmp_path: Path) -> None:
    loaded = load_description(write_site(tmp_path, HEAD + tables))
    assert loaded.view is None
    for form in error_report.FORMATS:
        report = error_report.render_report([(loaded.source, loaded.diagnostics)], form)
        assert "PVE177" in report
        assert SECRET not in report


@pytest.mark.parametrize("tables", TABLES.values(), ids=TABLES)
def test_value_can_be_declared_harmless(tables: str, tmp_path: Path) -> None:
    loaded = load_description(write_site(tmp_path, declare_harmless(HEAD) + tables))
    assert "PVE177" not in [diagnostic.code for diagnostic in loaded.diagnostics]


def test_plain_value_in_the_place_of_a_token_passes() -> None:
    tables = '[values]\nword = "backup"\n' + FILE + 'template = true\ncontent = "tool --token {{ word }}\\n"\n'
    assert load_description_text("", HEAD + tables).diagnostics == []


def test_line_or_argument_can_be_declared_harmless() -> None:
    header = f"X-Auth-Key: {SECRET}"
    tables = table("[[file]]", path="/etc/site.conf", content=f"  {header}\n", run=["curl", "-H", header])
    head = HEAD.replace("[cluster]\n", f'[cluster]\nharmless_values = ["{header}"]\n')
    assert [diagnostic.code for diagnostic in load_description_text("", HEAD + tables).diagnostics] == ["PVE177"] * 2
    assert load_description_text("", head + tables).diagnostics == []


def test_harmless_value_excuses_no_other() -> None:
    loaded = load_description_text("", declare_harmless(HEAD) + TABLES["content"].replace(SECRET, "other"))
    assert [diagnostic.code for diagnostic in loaded.diagnostics] == ["PVE177"]


def test_another_error_in_the_value_does_not_repeat_the_password() -> None:
    loaded = load_description_text("", HEAD + table("[[group]]", name="ops", comment=f"a\npassword: {SECRET}"))
    assert loaded.view is None
    assert SECRET not in error_report.render_report([(loaded.source, loaded.diagnostics)])


# The password check does not know these forms.
UNRECOGNIZED = {
    "content": FILE + f'content = "backup:{SECRET}\\n"\n',
    "source": FILE + 'source = "unknown.conf"\n',
    "template": f'[values]\nword = "{SECRET}"\n' + FILE + 'template = true\ncontent = "backup:{{ word }}\\n"\n',
}


def list_codes(folder: Path, tables: str) -> list[str]:
    return [diagnostic.code for diagnostic in load_description(write_site(folder, HEAD + tables)).diagnostics]


@pytest.mark.parametrize("tables", UNRECOGNIZED.values(), ids=UNRECOGNIZED)
@pytest.mark.parametrize("mode", ["0600", "640", "0750", "0711"])
def test_private_file_is_published_only_if_its_entry_says_so(tables: str, mode: str, tmp_path: Path) -> None:
    private = f'{tables}mode = "{mode}"\n'
    assert list_codes(tmp_path, private) == ["PVE180"]
    assert load_description(tmp_path / "cluster.toml", as_baseline=True).view is not None
    assert list_codes(tmp_path, private + "secret = false\n") == []
    assert list_codes(tmp_path, tables + 'mode = "0604"\n') == []


@pytest.mark.parametrize(
    ("mode", "codes"),
    [
        ("640", ["PVE107", "PVE180"]),
        ("0640", ["PVE032", "PVE180"]),
        ("0o640", ["PVE771", "PVE180"]),
        ("0o644", ["PVE771"]),
    ],
)
def test_private_file_is_reported_together_with_its_unquoted_mode(mode: str, codes: list[str], tmp_path: Path) -> None:
    assert list_codes(tmp_path, UNRECOGNIZED["content"] + f"mode = {mode}\n") == codes


def test_included_file_can_publish_a_private_file(tmp_path: Path) -> None:
    for declaration, codes in (("", ["PVE180"]), ("secret = false\n", [])):
        (tmp_path / "files.toml").write_text(UNRECOGNIZED["content"] + 'mode = "0600"\n' + declaration)
        loaded = load_description(write_site(tmp_path, 'include = ["files.toml"]\n' + HEAD))
        assert [diagnostic.code for diagnostic in loaded.diagnostics] == codes


@pytest.mark.parametrize(
    ("path", "content"),
    [
        ("/etc/sudoers.d/ops", "%ops ALL=(ALL) ALL\n"),
        ("/etc/ssh/sshd_config.d/site.conf", "MaxAuthTries 4\n"),
        ("/etc/cron.d/site", "@daily root true\n"),
        ("/var/spool/cron/crontabs/root", "@daily true\n"),
        ("/var/log/site.log", ""),
    ],
)
def test_login_files_cron_tables_and_empty_files_need_no_declaration(path: str, content: str, tmp_path: Path) -> None:
    assert list_codes(tmp_path, table("[[file]]", path=path, content=content, mode="0600")) == []


def test_published_file_is_still_checked_for_passwords(tmp_path: Path) -> None:
    assert list_codes(tmp_path, TABLES["content"] + 'mode = "0600"\nsecret = false\n') == ["PVE177"]


def test_error_for_a_private_file_does_not_quote_its_text() -> None:
    entry = f'file = [{{ path = "/etc/site.conf", content = "backup:{SECRET}", mode = "0600" }}]\n'
    loaded = load_description_text("", entry + HEAD)
    for form in error_report.FORMATS:
        report = error_report.render_report([(loaded.source, loaded.diagnostics)], form)
        assert "PVE180" in report
        assert SECRET not in report


def compare(folder: Path, old: str, new: str, form: str, capsys: pytest.CaptureFixture[str]) -> str:
    old_path, new_path = write_site(folder, old, "old.toml"), write_site(folder, new)
    unused = dict.fromkeys(("dist", "since", "runbook", "snippets", "targets"))
    assert print_diff(str(new_path), against=str(old_path), exit_code=True, replaced=(), form=form, **unused) == 4
    return "".join(capsys.readouterr())


@pytest.mark.not_quick
@pytest.mark.parametrize("name", TABLES)
def test_baseline_with_a_password_is_compared_and_masked(
    name: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    corrected = (
        TABLES[name].replace(SECRET, "/run/password").replace("secret.", "uses.").replace("uses.conf", "uses.sh")
    )
    for form in ("text", "markdown", "json"):
        review = compare(tmp_path, HEAD + TABLES[name], HEAD + corrected, form, capsys)
        assert SECRET not in review
    assert "***" in json.dumps(json.loads(review)["changes"])


@pytest.mark.not_quick
@pytest.mark.parametrize(
    "old",
    [
        *UNRECOGNIZED.values(),
        FILE + f'lines = {{ "backup:" = "backup:{SECRET}" }}\n',
    ],
    ids=[*UNRECOGNIZED, "lines"],
)
def test_review_does_not_show_the_old_text_of_a_file_that_has_become_secret(
    old: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    for form in ("text", "markdown", "json"):
        assert SECRET not in compare(tmp_path, HEAD + old, HEAD + FILE + "secret = true\n", form, capsys)
    assert SECRET in compare(tmp_path, HEAD + old, HEAD + FILE + 'content = "new"\n', "json", capsys)


@pytest.mark.not_quick
def test_declaring_a_value_harmless_changes_no_node(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    old = HEAD + TABLES["content"]
    review = json.loads(compare(tmp_path, old, declare_harmless(old), "json", capsys))
    assert [change["key"] for change in review["changes"]] == ["cluster.harmless_values"]
    assert review["run"] == []


def test_log_masks_a_recorded_password() -> None:
    before = {"group": {"group/ops": {"comment": f"password: {SECRET}"}}}
    (change,) = compare_settings(before, {"group": {"group/ops": {"comment": "Operators"}}})
    assert [(key.old, key.new) for key in change.keys] == [("password: ***", "Operators")]


NOTES = [
    f"node-option description Rack 4%0AIPMI password%3A {SECRET}",
    f"account group:ops::password%3A {SECRET}:",
    "firewall [OPTIONS]\nfirewall enable: 1\nfirewall [ALIASES]\nfirewall office 10.0.7.0/24\n"
    f"firewall-comment - [ALIASES] office 10.0.7.0/24 # password: {SECRET}",
]


@pytest.mark.parametrize("fact", NOTES)
def test_import_leaves_out_only_a_note_with_a_password(fact: str) -> None:
    assert "see the vault" in str(tomllib.loads(import_as_toml(extend_facts(fact.replace(SECRET, "see the vault")))))
    text = import_as_toml(extend_facts(fact))
    assert SECRET not in text
    assert "password" not in str(tomllib.loads(text))
    assert load_description_text("", text).view is not None


def test_import_names_the_note_that_it_leaves_out() -> None:
    assert import_message("has_password", key="description") in import_as_toml(extend_facts(NOTES[0]))


def test_pull_leaves_out_a_note_with_a_password(tmp_path: Path) -> None:
    tables = table("[[group]]", name="ops", comment="Operators")
    path = write_site(tmp_path, HEAD + tables)
    now = [f"account group:{name}::password%3A {SECRET}:" for name in ("ops", "new")]
    found, proposal = pull_file(path, make_view(tables, HEAD), ["account group:ops::Operators:"], now)
    assert tomllib.loads(path.read_text())["group"] == [{"name": "ops", "comment": "Operators"}, {"name": "new"}]
    assert [change.label for change in found.secret] == ["group/ops (comment)"]
    assert SECRET not in repr((found, proposal.rejected))
