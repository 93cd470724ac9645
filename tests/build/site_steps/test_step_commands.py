"""A [[step]] cannot change a node outside apply, and calls only the documented functions."""

from __future__ import annotations

import re
import textwrap
import tomllib
from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.site_step_support import SHELL_PLACES, write_description

from pvegen.build import build_clusters
from pvegen.describe.load import load_description
from pvegen.messages.catalogue import load_catalogue
from pvegen.shell.documented_functions import load_documented_functions
from pvegen.tables import site_steps
from pvegen.tables.site_steps import read_only_commands

OTHER_PLACES = (
    "irreversible COMMAND",
    "conditionally works COMMAND",
    "site_test() { COMMAND; }; want_state a site_test true",
    "site_test() { COMMAND; }; want_state a true site_test; site_test",
    "want_state a true make && COMMAND",
    'want_state a true echo "$(COMMAND)"',
    "want_file /a <<END\n`COMMAND`\nEND",
    "need a b timeout 30 COMMAND",
    "env LC_ALL=C nice -n 5 sudo -u anna COMMAND",
    "command COMMAND",
    "(exec COMMAND)",
)
ACTIONS = (
    "want_state a true COMMAND",
    "irreversible want_state a true COMMAND",
    "settle fan COMMAND",
    "site_fix() { COMMAND >/a; echo `COMMAND`; }; want_state a true site_fix; settle fan site_fix",
    "want_file /a <<'END'\n$(COMMAND) `COMMAND`\nEND",
    "want_file /a <<END\n\\$(COMMAND) \\`COMMAND\\`\nEND",
    "echo '`COMMAND`' # $(COMMAND)",
)


def list_function_places() -> Iterator[str]:
    """Yields a call of each documented function that tests a command, from the usage in its comment."""
    for name, text in load_documented_functions().items():
        usage = re.search(rf"^# {name} (.*?)\[?COMMAND\.\.\.", text, re.MULTILINE)
        if usage and name not in ("want_state", "settle"):
            yield f"{name} {usage[1].replace('[--fault ID TEXT] ', '').replace('|', '-')}COMMAND"
            if "--fault" in usage[1]:
                yield f"{name} {usage[1].replace('[', '').replace(']', '')}COMMAND"


PLACES = (*SHELL_PLACES, *OTHER_PLACES, *list_function_places())


def list_faults(folder: Path, script: str, more: str = "") -> dict[str, list[str]]:
    diagnostics = load_description(str(write_description(folder, script, more))).diagnostics
    return {diagnostic.code: list(diagnostic.facts.get("found", ())) for diagnostic in diagnostics}


def find_offered_declaration(folder: Path, script: str, more: str = "") -> str:
    """Returns the line that the script's error tells the user to write, or ""."""
    [error] = load_description(str(write_description(folder, script, more))).diagnostics
    advice = load_catalogue().format_diagnostic(load_catalogue().get_diagnostic_texts(error.code).do, error)
    before, key, entries = advice.partition("read_only = ")
    assert "want_state" in before
    return key + entries


@pytest.mark.parametrize("place", PLACES)
def test_one_rule_holds_in_every_place(tmp_path: Path, place: str) -> None:
    def judge(command: str, more: str = "") -> list[str]:
        return list(list_faults(tmp_path, place.replace("COMMAND", command), more))

    assert judge("pveum user list") == []
    assert judge("pveum user add ci@pve") == ["PVE065"]
    assert judge("upsc ups") == ["PVE065"]
    assert judge("upsc ups", 'read_only = ["upsc"]') == []
    assert judge("upsc ups", 'read_only = ["upsc other", "ups"]') == ["PVE065"]


@pytest.mark.parametrize("place", PLACES)
def test_the_offered_declaration_ends_the_error_in_every_place(tmp_path: Path, place: str) -> None:
    script = place.replace("COMMAND", "mysql -e 'select 1'")
    assert list_faults(tmp_path, script, find_offered_declaration(tmp_path, script)) == {}


@pytest.mark.parametrize("place", ACTIONS)
def test_any_command_is_accepted_where_check_does_not_run_it(tmp_path: Path, place: str) -> None:
    assert list_faults(tmp_path, place.replace("COMMAND", "pveum user add ci@pve")) == {}


@pytest.mark.parametrize(
    "command",
    [
        "rm -rf /srv/old",
        "/opt/vendor/setup",
        "/opt/vendor/setup --version",
        '"$site_program" --init',
        "wipefs -a /dev/sdb",
        "zfs rollback tank@a",
        "qm shutdown 100",
        "apt-get --yes install fan",
        "timeout 30 systemctl restart fan",
        "timeout --unknown cat reboot",
        "systemctl --failed restart fan",
        "modprobe fan",
        "ceph health mute OSD_DOWN",
        "ceph osd dump -o /a",
        "journalctl --vacuum-time=1d",
        "nft list ruleset ';' flush ruleset",
        "iptables -L -F",
        "postconf a=b",
        "tee /b",
        "xargs rm -f",
        "eval make",
        "eval echo a '>/b'",
        "ssh pve2 cat /a",
        "sh -c 'cat /a'",
        ". /opt/vendor/setup",
        "sed -i s/a/b/ /a",
        "sed -ni p /a",
        "sed -n 's/a/b/w /b' /a",
        "sed -e p -e 'w b' /a",
        "sed 's/a/b/e' /a",
        "awk '{ print > \"/b\" }' /a",
        'awk \'{ print "a;" > "/b" }\' /a',
        'awk \'/"/ { print > "/b" }\' /a',
        "awk '{ print $1,\n $2 | \"sh\" }' /a",
        "awk -f /a",
        "find /a -name b -delete",
        r"find /a \-delete",
        "sort -o /a /a",
        "uniq /a /b",
        "sysctl vm.swappiness=1",
        "date -s 12:00",
        "hostname pve9",
        "ip link set eth0 down",
        "mktemp /etc/a.XXX",
        "/bin/rm /a",
    ],
)
def test_a_command_that_could_change_the_node_is_an_error_at_its_line(tmp_path: Path, command: str) -> None:
    faults = list_faults(tmp_path, f"need_packages fan\n: `\n{command}`\n")
    assert faults == {"PVE065": [f"{command.split()[0]} in line 3"]}


@pytest.mark.parametrize(
    ("script", "name"),
    [
        ("echo 1 >/proc/sys/a", ">/proc/sys/a"),
        ("echo 1 >&/a", ">/a"),
        ("want_state a true echo 1 >>/a", ">/a"),
        ("{ echo 1; } >/a", ">/a"),
        ("site_a=$(date >/a)", ">/a"),
        ("site_a=`date >/a`", ">/a"),
        ('site_need() { need "$@"; }; site_need a b make', '"$@"'),
        ('site_t=$(mktemp); mv /etc/hosts "$site_t"', "mv"),
        ('site_t=$(mktemp); rm /etc/hosts "$site_t"', "rm"),
        ('site_t=$(mktemp); cp "$site_t" /etc/hosts', "cp"),
        ('site_t=$(mktemp -d); rm "$site_t/../a"', "rm"),
        ('site_t=$(mktemp); site_t=/etc/hosts; rm "$site_t"', "rm"),
        ('site_t=$(mktemp); for site_t in /etc/*; do : >"$site_t"; done', '>"$site_t"'),
        ('rm "$site_t" # site_t=$(mktemp)', "rm"),
    ],
)
def test_a_write_to_another_file_than_a_temporary_one_is_an_error(tmp_path: Path, script: str, name: str) -> None:
    assert list_faults(tmp_path, script) == {"PVE065": [f"{name} in line 1"]}


@pytest.mark.parametrize(
    "script",
    [
        'site_t=$(mktemp); ls >"$site_t"; cmp "$site_t" /a; rm -f "$site_t"',
        'site_d="$(mktemp -d)" || return; cp -p /a "$site_d/a"; ls | tee "$site_d"/b; rm -rf -- "${site_d:?}"',
        "need a b apt-get install -s fan; expect a 5 b kill -0 1",
        ". /etc/os-release; command -v zfs >/dev/null 2>&1 || return 0",
        "zfs list -H -o name | sort -u | while read -r site_a; do want_state a true zfs set a=b; done",
        "awk -F: '$3 > 999 { print $1 \" > a | b\" }' /etc/passwd | /usr/bin/head -n 1 | xargs",
        "awk '{ print $1\n if ($2 > 1) exit } /system(a|b)/ { print $3 / 2 }' /a",
        "sed -n -e 's/new/old/p' -e '/^w /,$ { s|/a|/w b|g; p; }' /a | sed 1d | xargs -n 1 basename",
        "systemctl is-active -q fan && find /a -maxdepth 1 -mmin -5 -name '*.conf' -print; ip -o link show; echo a >&2",
        "date -d '1 day ago' +%s; systemctl --failed; zfs holds tank@a; pveum user token list root@pam; ceph osd tree",
    ],
)
def test_usual_queries_are_accepted(tmp_path: Path, script: str) -> None:
    assert list_faults(tmp_path, script) == {}


def test_a_command_is_judged_with_the_values_of_the_step(tmp_path: Path) -> None:
    values = 'values = { program = "/usr/bin/vim.tiny", setting = "a=1", probe = "/opt/probe", tool = "zfs" }\n'
    assert list_faults(tmp_path, 'works "$site_program" --version', values) == {}
    assert list(list_faults(tmp_path, 'site_program=/opt/setup; works "$site_program" --version', values)) == ["PVE065"]
    assert list(list_faults(tmp_path, 'sysctl "$site_setting"', values)) == ["PVE065"]
    assert list_faults(tmp_path, '"${site_probe}"', values + 'read_only = ["$site_probe"]') == {}
    assert list(list_faults(tmp_path, '"$site_tool" destroy a', values + 'read_only = ["$site_tool"]')) == ["PVE068"]


def test_a_declaration_does_not_cover_the_commands_of_a_function(tmp_path: Path) -> None:
    faults = list_faults(tmp_path, "site_main() { make; }; site_main", 'read_only = ["site_main"]')
    assert faults == {"PVE065": ["make in line 1"]}


@pytest.mark.not_quick
def test_no_known_program_can_be_declared_by_its_name(tmp_path: Path) -> None:
    constants = [value for name, value in vars(read_only_commands).items() if name.isupper()]
    names = sorted({name for table in constants if isinstance(table, dict | frozenset) for name in table})
    assert {"cat", "rm", "zfs", "timeout", "sh"} <= set(names)
    for declarations in (names, [f"/usr/local/bin/{name}" for name in names]):
        path = write_description(tmp_path, "true", f"read_only = {declarations}")
        refused = [one.facts["value"] for one in load_description(str(path)).diagnostics if one.code == "PVE068"]
        assert refused == declarations


@pytest.mark.parametrize(
    "declaration",
    [
        *("", " ", "# a", "upsc; make", "upsc | cat", "upsc >/a", "upsc 'a", "A=1 upsc"),
        *("sed", "awk", "python3.13", "sh -c", "bash -e -c", "timeout 30", "timeout 30 zfs", "sudo -u anna"),
        *("ssh -o A=b pve2", "ssh pve2 zfs", "xargs -r rm", "flock /a", "$site_unknown", "$@", "eval $1"),
        *("pveum user", "pveum user token", "ceph osd", "ip link", "ip -j link", "systemctl -q"),
    ],
)
def test_a_declaration_that_names_no_single_command_is_an_error(tmp_path: Path, declaration: str) -> None:
    assert list(list_faults(tmp_path, "true", f'read_only = ["{declaration}"]')) == ["PVE068"]


@pytest.mark.parametrize(
    "command",
    ["zfs holds", "zfs diff", "systemctl --failed", "sh /opt/probe.sh", "ssh pve2 zfs list", "sudo -u anna psql -l"],
)
def test_a_declaration_covers_the_commands_that_start_with_its_words(tmp_path: Path, command: str) -> None:
    assert list_faults(tmp_path, f"{command} a", f'read_only = ["{command}"]') == {}


def test_the_offered_line_keeps_the_present_declarations_and_all_quotes(tmp_path: Path) -> None:
    script = 'upsc ups\nsh -c \'ls\n  ls "a\\b"\' \\\n  "$(date +%s)"\n'
    line = find_offered_declaration(tmp_path, script, 'read_only = ["upsc"]')
    assert list_faults(tmp_path, script, line) == {}


@pytest.mark.parametrize("script", ["echo 1 >/a", "sh <<END\nls\nEND", 'site_run() { "$@"; }; site_run ls'])
def test_no_declaration_is_offered_where_none_is_possible(tmp_path: Path, script: str) -> None:
    assert find_offered_declaration(tmp_path, script) == ""


@pytest.mark.parametrize(
    "script",
    [
        "want_state a",
        "want_state a true",
        "want_state a make install",
        "want_state a grep -q b /c",
        "want_state a works test -d /b",
        "want_state a site_missing make",
        'want_state "$@"',
        "need a b",
        "expect --fault a b c 5 d",
        "leave_to_people a b c",
    ],
)
def test_a_call_without_its_test_is_an_error(tmp_path: Path, script: str) -> None:
    assert list_faults(tmp_path, script) == {"PVE067": [f"{script.split()[0]} in line 1"]}


@pytest.mark.parametrize(
    ("script", "name", "nearest"),
    [
        ("want_fiel /a", "want_fiel", "want_file"),
        ("want_directory /a", "want_directory", "want_state"),
        ("need_space /a", "need_space", "need"),
        ("irreversible differs a b '' true", "differs", "want_state"),
        ("want_state a true run a make", "run", "want_state"),
        ("site_unused() { if is_member; then :; fi; }", "is_member", "want_state"),
    ],
)
def test_another_function_of_ours_is_an_error_that_names_a_documented_one(
    tmp_path: Path, script: str, name: str, nearest: str
) -> None:
    assert list_faults(tmp_path, script) == {"PVE066": [f"{name} in line 1 (nearest: {nearest})"]}


def list_examples(verdict: str) -> Iterator[tuple[str, str, str]]:
    """Yields the error's code, the keys and the script of each "Wrong" or "Right" example of this table's errors."""
    errors = tomllib.loads(Path(site_steps.__file__).with_name("errors.toml").read_text("utf-8"))
    for error in errors.values():
        for keys, script in re.findall(
            rf"^{verdict}(?:, with (.*))?:\n((?:    .*\n)+)", error["explain"], re.MULTILINE
        ):
            yield error["code"], keys, textwrap.dedent(script)


@pytest.mark.parametrize(("code", "keys", "script"), list(list_examples("Wrong")))
def test_the_wrong_example_of_an_error_gives_that_error(tmp_path: Path, code: str, keys: str, script: str) -> None:
    assert list(list_faults(tmp_path, script, keys)) == [code]


@pytest.mark.not_quick
def test_the_right_example_of_each_error_builds(tmp_path: Path) -> None:
    examples = list(list_examples("Right"))
    assert [code for code, _, _ in examples] == [code for code, _, _ in list_examples("Wrong")]
    steps = ""
    for number, (_, keys, script) in enumerate(examples):
        (tmp_path / f"{number}.sh").write_text(script)
        steps += f'[[step]]\nname = "example-{number}"\nscript = "{number}.sh"\n{keys}\n'
    loaded = load_description(str(write_description(tmp_path, "true", steps)))
    assert loaded.view is not None and not loaded.diagnostics
    build_clusters([loaded.view], tmp_path / "dist", check=False, lint=True, snippets=None)
    assert (tmp_path / "dist/lab/pve1.sh").exists()
