"""Only the values of harmless options reach the facts and the imported description."""

from __future__ import annotations

import re
import shlex
import subprocess
import tomllib
from pathlib import Path
from urllib.parse import quote

import pytest
from helpers.awk_support import AWKS, get_awk_command
from helpers.password_samples import CERTAIN, HARMLESS, NAMED, SECRET, SHAPED, UNCERTAIN
from helpers.planted_markers import build_planted_files, find_planted
from helpers.pull_support import make_snapshot, make_view

from pvegen.describe.load import load_description
from pvegen.describe.writing.commented_toml import dump_commented_toml
from pvegen.probe import import_message
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.probe.script import build_probe_script
from pvegen.pve.harmless import HIDDEN, is_harmless
from pvegen.support.passwords import find_passwords
from pvegen.targets import get_builtin_targets

NODE = """\
pvegen-facts 1
node pve1
release /etc/debian_version 13.1
pve 9.0.10
host 10.0.0.11 pve1.example.org pve1
link eno1 kind nic
address eno1 10.0.0.11/24 static
"""
FILES = build_planted_files()
COROSYNC = "totem {\n  cluster_name: mypve\n  key: PLANTEDtotem\n}\n"


def run_probe(folder: Path, files: dict[str, str], awk: str = AWKS[0], last_filter: str = "withhold_passwords") -> str:
    """Return the facts about these files, which are in `folder` instead of /etc/pve."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    script = build_probe_script().removesuffix("main\n").replace("/etc/pve", str(folder))
    script = script.replace("/var/lib/pvegen", f"{folder}/stores")
    script += f'awk() {{ command {shlex.join(get_awk_command(awk))} "$@"; }}\n'
    script += f"{{ print_cluster_objects; print_other_files; print_acme; print_node_options; }} | {last_filter}\n"
    script += "print_corosync_conf\n" if "corosync.conf" in files else ""
    done = subprocess.run(["sh", "-s"], input=script, capture_output=True, text=True, check=True)
    assert done.stderr == ""
    return done.stdout.replace(str(folder), "/etc/pve")


def import_facts(folder: Path, facts: str) -> str:
    """Return the imported description, after asserting that it has no errors."""
    parsed = parse_facts("pve1", f"{NODE}{facts}end\n".encode())
    text = dump_commented_toml(*import_cluster([parsed], get_builtin_targets()))
    (folder / "cluster.toml").write_text(text)
    assert [one.code for one in load_description(str(folder / "cluster.toml")).diagnostics if not one.is_warning] == []
    return text


def format_unfiltered_facts() -> str:
    """Return the files as facts with all their values, which is more than any released probe exported."""
    prefixes = {"storage.cfg": "storage", "domains.cfg": "realm", "jobs.cfg": "job", "user.cfg": "account"}
    prefixes |= {"datacenter.cfg": "option", "vzdump.cron": "cron"}
    facts = "other /etc/pve/plugin.cfg PLANTEDunknownfile\nacme account default\n"
    facts += "acme account default directory https://ca.example.org/acme?key=PLANTEDdirectory\n"
    for file in FILES.keys() - {"plugin.cfg", "firewall/cluster.fw", "priv/acme/default"}:
        lines = [line.strip() for line in FILES[file].splitlines() if line and line[0] != "#"]
        facts += "".join(f"{prefixes.get(file, f'object {file}')} {line}\n" for line in lines)
    return facts


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_facts_have_all_harmless_values_and_no_others(tmp_path: Path, awk: str) -> None:
    facts = run_probe(tmp_path, FILES | {"corosync.conf": COROSYNC}, awk)
    assert find_planted(facts) == set()
    assert set(re.findall(r"HARMLESS\w+", facts)) == set(re.findall(r"HARMLESS\w+", "".join(FILES.values())))
    assert "corosync totem {\ncorosync cluster_name: mypve\ncorosync key: <hidden>\ncorosync }\n" in facts


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_pull_reads_the_firewall_comments_and_the_rules_of_all_nodes(tmp_path: Path, awk: str) -> None:
    cluster = "[ALIASES]\nOffice 10.0.7.1/24 #a\n[IPSET Hosts] # b\n10.0.0.1 # PLANTEDmember\n[group web]  # c\n"
    files = {"firewall/cluster.fw": f"{cluster}|IN DROP -log nolog # d # e\n"}
    files["nodes/pve2/host.fw"] = "[RULES]\n# PLANTEDline\n IN DROP\t# f\n"
    facts = run_probe(tmp_path, files, awk)
    entries = make_snapshot(
        [facts, "reads node-firewalls"], make_view('[firewall]\nmanagement = ["10.0.0.0/24"]')
    ).entries
    assert find_planted(facts) == set()
    assert {name: one.values["comment"] for name, one in entries.items() if "comment" in one.values} == {
        "firewall/alias/office": "a",
        "firewall/ipset/hosts": "b",
        "firewall/group/web": "c",
        "firewall/group/web/IN_DROP": "d # e",
        "firewall/node/pve2/IN_DROP": "f",
    }


def test_the_marker_search_finds_plain_and_encoded_values() -> None:
    assert {"PLANTEDcifsoptions", "PLANTEDwebhookbody"} <= find_planted("".join(FILES.values()))


@pytest.mark.not_quick
@pytest.mark.parametrize("probe", ["current", "released"])
def test_import_names_hidden_options_without_their_values(tmp_path: Path, probe: str) -> None:
    text = import_facts(tmp_path, run_probe(tmp_path, FILES) if probe == "current" else format_unfiltered_facts())
    assert find_planted(text) == set() and HIDDEN not in text
    for option in ("options", "header", "body", "url", "server", "http_proxy", "directory", "data", "future"):
        assert f"# {import_message('hidden', option=option)}\n" in text
    assert 'id = "cifs"' in text and "HARMLESSsmtpcomment" in text and "/etc/pve/plugin.cfg" in text
    assert "webhook chat: " in text and "ipam netbox: " in text


def test_a_cron_job_is_imported_without_a_second_command(tmp_path: Path) -> None:
    facts = run_probe(tmp_path, {"vzdump.cron": FILES["vzdump.cron"]})
    assert facts == "cron 0 21 * * * root vzdump 100 --storage local --future <hidden> <hidden>\n"
    old_node = NODE.replace("9.0.10", "6.4.15").replace("13.1", "10.13")
    for lines in (facts, f"cron {FILES['vzdump.cron']}"):
        data, notes = import_cluster([parse_facts("pve1", f"{old_node}{lines}end\n".encode())], get_builtin_targets())
        assert data["backup"][0]["guests"] == [100] and find_planted(dump_commented_toml(data, notes)) == set()


def test_control_characters_in_an_option_do_not_break_the_description(tmp_path: Path) -> None:
    import_facts(tmp_path, "storage dir: data\nstorage path /srv\nstorage format a\x01\x7fb\n")


FORMS = [
    ("storage.cfg", "options", "vers=4.2,soft,nconnect=4", True),
    ("storage.cfg", "options", "credentials=/root/smb", True),
    ("storage.cfg", "options", "soft,pass=x", False),
    ("storage.cfg", "options", "user=me%x", False),
    ("storage.cfg", "options", "vers=3 password=x", False),
    ("storage.cfg", "portal", "[fd00::9]:3260", True),
    ("storage.cfg", "username", "pve@pbs!token", True),
    ("storage.cfg", "username", HIDDEN, False),
    ("notifications.cfg", "server", "mail.example.org", True),
    ("notifications.cfg", "server", "fd00::9", True),
    ("notifications.cfg", "server", "https://[fd00::9]:8443/gotify/", True),
    ("notifications.cfg", "server", "https://token@example.org", False),
    ("notifications.cfg", "server", "https://me:123/x@example.org", False),
    ("notifications.cfg", "server", "https://example.org/#x", False),
]


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_the_probe_and_the_import_agree_on_the_forms_of_values(tmp_path: Path, awk: str) -> None:
    files = {name: "a: b\n" + "".join(f"\t{o} {v}\n" for file, o, v, _ in FORMS if file == name) for name, *_ in FORMS}
    values = [line.split()[-1] for line in run_probe(tmp_path, files, awk).splitlines() if line[-5:] != " a: b"]
    assert values == [value if harmless else HIDDEN for _, _, value, harmless in FORMS]
    assert [is_harmless(*case[:3]) for case in FORMS] == [case[3] for case in FORMS]


@pytest.mark.not_quick
def test_an_acme_account_is_exported_without_its_key_and_the_built_in_plugin_is_not(tmp_path: Path) -> None:
    account = '{"account":{"contact":["mailto:ops@example.org"]},"directory" : "https://10.0.0.9:14000/dir","key":"x"}'
    plugins = "standalone: standalone\n\ndns: zone\n\tapi cf\n\tdata eA==\n"
    assert run_probe(tmp_path, {"priv/acme/default": account, "priv/acme/plugins.cfg": plugins}).splitlines() == [
        "acme account default",
        "acme account default mailto ops@example.org",
        "acme account default directory https://10.0.0.9:14000/dir",
        *(f"object priv/acme/plugins.cfg {line}" for line in ("dns: zone", "api cf", "data <hidden>")),
    ]


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_a_user_without_a_password_is_imported_as_not_needing_one(tmp_path: Path, awk: str) -> None:
    users = "".join(f"user:{name}:1:0::::::\n" for name in ("anna@pve", "ann@pve", "ci@pve", "ben@pam"))
    files = {"user.cfg": f"{users}token:ci@pve!build:0:0::\n", "priv/shadow.cfg": "anna:$5$PLANTEDhash:\n"}
    facts = run_probe(tmp_path, files, awk)
    assert find_planted(facts) == set()
    imported = tomllib.loads(import_facts(tmp_path, facts))["user"]
    assert [user for user in imported if "needs_password" in user] == [{"name": "ann@pve", "needs_password": False}]


def make_files_with_notes(note: str) -> dict[str, str]:
    """Return each kind of file that has free text, with this note."""
    encoded = quote(note, safe=" =")
    return {
        "datacenter.cfg": f"#First line\n#{encoded}\nkeyboard: de\n",
        "local/config": f"#First line\n#{encoded}\n",
        "user.cfg": f"user:ann@pve:1:0::::{encoded}::\ngroup:ops::{encoded}:\npool:web:{encoded}:100::\n",
        "domains.cfg": f"pam: pam\n\tcomment {note}\n",
        "jobs.cfg": f"vzdump: nightly\n\tschedule 21:00\n\tall 1\n\tstorage local\n\tcomment {encoded}\n",
        "notifications.cfg": f"sendmail: mail\n\tmailto a@example.org\n\tcomment {note}\n",
        "firewall/cluster.fw": f"[ALIASES]\noffice 10.0.7.1 # {note}\n",
    }


@pytest.mark.not_quick
def test_the_probe_withholds_exactly_the_notes_in_which_pvegen_finds_a_password(tmp_path: Path) -> None:
    notes = [form.format(value) for form in CERTAIN + UNCERTAIN + NAMED for value in (SECRET, "harbour")]
    notes += [*HARMLESS, *SHAPED, "password = (q7Lw2^Zr9", "token = VqHrbLkxTzWp"]
    groups = "".join(f"group:g::{quote(note)}:\n" for note in notes)
    facts = run_probe(tmp_path, {"user.cfg": groups}).splitlines()
    withheld = [note for note, fact in zip(notes, facts, strict=True) if quote(note) not in fact]
    assert withheld == [note for note in notes if find_passwords(note)]


@pytest.mark.not_quick
def test_import_and_pull_leave_out_the_withheld_notes(tmp_path: Path) -> None:
    assert run_probe(tmp_path, make_files_with_notes("See the vault")).count("See the vault") == 9
    facts = run_probe(tmp_path, make_files_with_notes(f"IPMI password: {SECRET}"))
    assert SECRET not in facts

    text = import_facts(tmp_path, facts)
    assert "withheld" not in text and "First line" not in text
    assert 'name = "ops"' in text and 'id = "nightly"' in text and 'keyboard = "de"' in text

    snapshot = make_snapshot([facts], make_view('[firewall]\nmanagement = ["10.0.0.0/24"]'))
    assert "withheld" not in repr(snapshot.entries)
    for name in ("user/ann@pve", "group/ops", "pool/web", "job/nightly", "firewall/alias/office"):
        assert "comment" in snapshot.reading.hidden_options[name]
    assert "description" in snapshot.reading.hidden_options["datacenter"]


@pytest.mark.not_quick
@pytest.mark.parametrize("described", ["", "node", "datacenter"])
def test_notes_leave_a_node_only_if_they_are_described(tmp_path: Path, described: str) -> None:
    files = {"local/config": "#Rack 4\n#node login\n", "datacenter.cfg": "#Site A\n#datacenter login\nkeyboard: de\n"}
    files["stores/lab/index"] = ""
    files["stores/lab/entries"] = "node-options description \n" if described == "node" else ""
    files["pvegen-described"] = "key options description\n" if described == "datacenter" else ""
    facts = run_probe(tmp_path, files, last_filter="omit_undescribed_notes")
    text = import_facts(tmp_path, facts)
    for owner in ("node", "datacenter"):
        assert (f"{owner} login" in facts) == (f"{owner} login" in text) == (owner == described)
    assert text.count(import_message("notes_omitted")) == (1 if described else 2)
    assert not make_snapshot([facts], make_view("")).reading.hidden_options["datacenter"]
    snapshot = make_snapshot([facts], make_view('[datacenter]\ndescription = "Site A"'))
    assert bool(snapshot.reading.hidden_options["datacenter"]) == (described != "datacenter")
