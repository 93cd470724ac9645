"""`pvegen migrate`, and the refusal of formats 1 and 2."""

from __future__ import annotations

import os
import re
import tomllib
from pathlib import Path

import pytest
from helpers import workstation
from helpers.formats import set_format

from pvegen.describe.load import load_description
from pvegen.main import run
from pvegen.messages.errors import UserError
from pvegen.migration import migration_message

HEAD = set_format(workstation.describe_small_cluster(target="pve-9", nodes=["pve1", "pve2"]), 1)
JOB = '[[backup]]\nid = "nightly"\nstorage = "local"\nkeep_last = 3\ntime = "02:00"\n'
FIREWALL = '[firewall]\nmanagement = ["10.0.0.0/24"]\n'
ALLOW = 'allow = ["9100/tcp from 10.0.5.0/24"]\n'
DROP = '[[firewall.rule]]\ntype = "in"\naction = "DROP"\nsource = "10.0.0.0/8"\n'
ACCEPT = {"type": "in", "action": "ACCEPT", "source": "10.0.5.0/24", "proto": "tcp", "dport": "9100"}
ACCEPT_TABLE = "[[firewall.rule]]\n" + "".join(f'{key} = "{value}"\n' for key, value in ACCEPT.items())
PORT = "9100/tcp from 10.0.5.0/24"
MAIN, INCLUDED = Path("cluster.toml"), Path("common.toml")
INCLUDE = 'include = ["common.toml"]\n'


@pytest.fixture(autouse=True)
def _enter_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def migrate(text: str, capsys: pytest.CaptureFixture[str]) -> dict[str, str]:
    """Converts a description, and maps each message with a position, but the general one, to its line."""
    MAIN.write_bytes(text.encode())
    assert run(["migrate"]) == 0
    output = " " + " ".join(capsys.readouterr().out.split()).partition(" Converted ")[0]
    _, *parts = re.split(r" (\w+\.toml):(\d+): ", output)
    found = {}
    for file, number, message in zip(parts[::3], parts[1::3], parts[2::3], strict=True):
        found[message] = Path(file).read_text("utf-8").splitlines()[int(number) - 1]
    assert found.pop(migration_message("deletions")).startswith("format ")
    return found


def read_rules(path: Path) -> list[dict[str, str]]:
    rules: list[dict[str, str]] = tomllib.loads(path.read_text("utf-8"))["firewall"]["rule"]
    return rules


@pytest.mark.parametrize("number", [1, 2])
@pytest.mark.parametrize(
    "command", ["check", "build", "plan", "apply --yes", "verify", "diff", "show", "pull", "answer"]
)
def test_a_command_refuses_an_old_format(
    command: str, number: int, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", "")  # no ssh
    MAIN.write_text(set_format(HEAD, number), "utf-8")
    assert run(command.split()) == 1
    output = "".join(capsys.readouterr())
    assert "PVE053" in output and "pvegen migrate" in output
    assert list(Path().iterdir()) == [MAIN]


@pytest.mark.parametrize("number", [1, 2])
def test_an_old_format_loads_as_a_baseline(number: int) -> None:
    MAIN.write_text(set_format(HEAD, number) + JOB + "guests = []\n", "utf-8")
    view = load_description(MAIN, as_baseline=True).view
    assert view is not None and view.description.format == number


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_comments_and_layout_stay_and_a_second_run_changes_nothing(
    line_end: str, capsys: pytest.CaptureFixture[str]
) -> None:
    text = "# Our cluster\n" + HEAD.replace("format = 1", "format   = 1    # why") + "\n\n# The end\n"
    text = text.replace("\n", line_end)
    assert migrate(text, capsys) == {}
    assert MAIN.read_bytes() == text.replace("format   = 1", "format   = 3").encode()
    before = MAIN.stat()
    assert run(["migrate"]) == 0 and capsys.readouterr().out == migration_message("current", file=MAIN) + "\n"
    assert (MAIN.stat().st_ino, MAIN.stat().st_mtime_ns) == (before.st_ino, before.st_mtime_ns)


@pytest.mark.parametrize(
    ("tables", "expected"),
    [
        (JOB + 'days = ["sat"]\npool = "web"\n[[pool]]\nname = "web"\n', {}),
        (JOB + "guests = [100]\n", {migration_message("job_days", id="nightly"): 'time = "02:00"'}),
        (JOB + "days = []\nguests = []\n", {migration_message("job_guests", id="nightly"): "[[backup]]"}),
        (FIREWALL + "allow = []\n", {}),
        (FIREWALL, {migration_message("other_ports"): 'management = ["10.0.0.0/24"]'}),
        (FIREWALL + ALLOW, {migration_message("port_order", ports=PORT): ALLOW.strip()}),
        ('[time]\nservers = ["ntp.example.org"]\n', {}),
        ('[time]\nservers = [\n"ntp.example.org",\n"pve2",\n]\n', {migration_message("time_server", node="pve2"): '"pve2",'}),
    ],
)  # fmt: skip
def test_each_difference_is_named_at_its_line(
    tables: str, expected: dict[str, str], capsys: pytest.CaptureFixture[str]
) -> None:
    assert migrate(HEAD + tables, capsys) == expected
    assert load_description(MAIN).view is not None


def test_format_2_may_have_left_host_settings(capsys: pytest.CaptureFixture[str]) -> None:
    assert list(migrate(set_format(HEAD, 2), capsys)) == [migration_message("host_settings")]


def test_a_job_without_an_id_has_no_differences(capsys: pytest.CaptureFixture[str]) -> None:
    assert migrate(HEAD.replace("pve-9", "pve-6") + JOB, capsys) == {}


@pytest.mark.parametrize(
    ("rules", "position"),
    [
        (DROP, 0),
        (DROP.replace("DROP", "ACCEPT") + DROP.replace("DROP", "REJECT"), 1),
        (DROP + 'proto = "tcp"\ndport = "80,9000:9200"\n', 0),
        (DROP + 'proto = "tcp"\ndport = "http"\n', 0),
        ('[[firewall.rule]]\ntype = "group"\naction = "ours"\n[[firewall.group]]\nname = "ours"\n' + DROP.replace("firewall.", "firewall.group."), 0),
        (DROP + 'proto = "tcp"\ndport = "23"\n', None),
        (DROP + 'proto = "udp"\n', None),
        (DROP + "enable = false\n", None),
        (DROP.replace('"in"', '"out"'), None),
        (DROP.replace("10.0.0.0/8", "192.168.0.0/16"), None),
        (ACCEPT_TABLE + DROP, None),
    ],
)  # fmt: skip
def test_an_allowed_port_gets_a_rule_before_the_first_one_that_may_block_it(
    rules: str, position: int | None, capsys: pytest.CaptureFixture[str]
) -> None:
    expected = tomllib.loads(rules)["firewall"]["rule"]
    if position is not None:
        expected.insert(position, ACCEPT)
    assert list(migrate(HEAD + FIREWALL + ALLOW + rules, capsys)) == [migration_message("port_order", ports=PORT)]
    assert read_rules(MAIN) == expected


def test_a_nodes_rules_keep_the_ports_of_allow_and_acme_open(capsys: pytest.CaptureFixture[str]) -> None:
    own = 'acme.domains = ["pve2.example.org"]\nfirewall.rule = [{ type = "in", action = "DROP", proto = "tcp", dport = "80:9999" }]\n'
    migrate(HEAD.replace('name = "pve2"\n', f'name = "pve2"\n{own}') + FIREWALL + ALLOW, capsys)
    rules = tomllib.loads(MAIN.read_text("utf-8"))["node"][1]["firewall"]["rule"]
    assert [(rule["action"], rule["dport"]) for rule in rules] == [
        ("ACCEPT", "9100"),
        ("ACCEPT", "80"),
        ("DROP", "80:9999"),
    ]


def test_a_rule_is_named_if_the_equal_accept_rule_follows_it(capsys: pytest.CaptureFixture[str]) -> None:
    found = migrate(HEAD + FIREWALL + ALLOW + DROP + ACCEPT_TABLE, capsys)
    assert found[migration_message("blocking_rule", port=PORT)] == "[[firewall.rule]]"
    assert len(read_rules(MAIN)) == 2


def test_included_files_are_converted_too(capsys: pytest.CaptureFixture[str]) -> None:
    INCLUDED.write_text(FIREWALL + ALLOW + "\n# Nobody else\n" + DROP + JOB + "guests = []\n", "utf-8")
    found = migrate(INCLUDE + HEAD, capsys)
    assert found[migration_message("job_days", id="nightly")] == 'time = "02:00"'
    assert INCLUDED.read_text("utf-8") == f"{FIREWALL}{ALLOW}\n{ACCEPT_TABLE}\n# Nobody else\n{DROP}{JOB}"

    # A second cluster shares the file.
    converted = INCLUDED.read_bytes()
    migrate(INCLUDE + HEAD.replace('"small"', '"other"'), capsys)
    assert INCLUDED.read_bytes() == converted


@pytest.mark.parametrize("is_port_shared", [False, True])
def test_a_shared_file_opens_no_port_in_another_cluster(
    is_port_shared: bool, capsys: pytest.CaptureFixture[str]
) -> None:
    shared = FIREWALL + ALLOW * is_port_shared + DROP
    INCLUDED.write_text(shared, "utf-8")
    if is_port_shared:
        Path("other.toml").write_text(INCLUDE + set_format(HEAD, 3), "utf-8")
    found = migrate(INCLUDE + HEAD + ("" if is_port_shared else f"[firewall]\n{ALLOW}"), capsys)
    assert migration_message("blocking_rule", port=PORT) in found
    assert INCLUDED.read_text("utf-8") == shared


@pytest.mark.parametrize(
    ("other", "include", "is_shared"),
    [
        ("other.toml", '"./rules/common.toml"', True),
        ("other.toml", '"link.toml"', True),
        ("OTHER.TOML", '"rules/common.toml"', True),
        ("rules/other.toml", '"common.toml"', True),
        ("../other.toml", '"site/rules/common.toml"', True),
        ("other.toml", '"rules/common.toml" syntax error', True),
        ("../other.toml", '"rules/common.toml"', False),
    ],
)
def test_a_file_is_shared_however_another_cluster_names_it(
    other: str, include: str, is_shared: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    Path("site/rules").mkdir(parents=True)
    monkeypatch.chdir("site")
    shared = Path("rules/common.toml")
    shared.write_text(FIREWALL + ALLOW + DROP, "utf-8")
    if "link" in include:
        Path("link.toml").symlink_to(shared)
    Path(other).write_text(f"include = [{include}]\n{set_format(HEAD, 3)}", "utf-8")
    MAIN.write_text(f'include = ["rules/common.toml"]\n{HEAD}', "utf-8")
    assert run(["migrate"]) == 0
    assert (ACCEPT in read_rules(shared)) != is_shared


@pytest.mark.parametrize(
    "job",
    [
        JOB + "# one\n  guests = []  # two\n# three\n",
        JOB + "guests = [ # one\n  # two\n  # 100,\n] # two\n",
        'backup = [ # one\n  { id = "daily", storage = "local", keep_last = 3, time = "02:00", guests = [ # two\n] }, # three\n]\n',
    ],
)
def test_the_comments_of_an_empty_guest_list_stay(job: str) -> None:
    MAIN.write_text(INCLUDE + HEAD, "utf-8")
    INCLUDED.write_text(job, "utf-8")
    assert run(["migrate"]) == 0
    converted = INCLUDED.read_text("utf-8")
    assert "guests" not in converted
    assert sorted(re.findall("#.*", converted)) == sorted(re.findall("#.*", job))


@pytest.mark.skipif(os.name == "nt", reason="Windows has no Unix owners")
def test_a_file_keeps_its_owner_and_mode() -> None:
    MAIN.write_text(HEAD, "utf-8")
    MAIN.chmod(0o640)
    if os.geteuid() == 0:
        os.chown(MAIN, 1234, 5678)
    os.utime(MAIN, (0, 0))
    before = MAIN.stat()
    assert run(["migrate"]) == 0
    after = MAIN.stat()
    assert (after.st_uid, after.st_gid, after.st_mode) == (before.st_uid, before.st_gid, before.st_mode)
    assert after.st_mtime > 0


def test_a_run_that_is_killed_at_any_replacement_can_be_finished(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def read_files() -> dict[Path, str]:
        return {path: path.read_text("utf-8") for path in (MAIN, INCLUDED)}

    MAIN.write_text(INCLUDE + HEAD, "utf-8")
    INCLUDED.write_text(FIREWALL + ALLOW + DROP, "utf-8")
    states, shown, replace = [], [], os.replace

    def record_state(source: str, target: Path) -> None:
        replace(source, target)
        states.append(read_files())
        shown.append(capsys.readouterr().out)

    with monkeypatch.context() as patch:
        patch.setattr("pvegen.bundle.file.os.replace", record_state)
        assert run(["migrate"]) == 0
    converted = read_files()
    assert len(states) >= 2 and migration_message("deletions") in "".join(shown)
    for state in states:
        for path, text in state.items():
            path.write_text(text, "utf-8")
        assert run(["migrate"]) == 0
        assert read_files() == converted


def test_an_invalid_description_is_left_unchanged(capsys: pytest.CaptureFixture[str]) -> None:
    MAIN.write_text(HEAD + "colour = 1\n", "utf-8")
    assert run(["migrate"]) == 1 and "PVE103" in capsys.readouterr().err
    assert MAIN.read_text("utf-8") == HEAD + "colour = 1\n"


@pytest.mark.parametrize("protected", [MAIN, INCLUDED])
def test_no_file_changes_if_one_cannot_be_written(protected: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    MAIN.write_text(INCLUDE + HEAD, "utf-8")
    INCLUDED.write_text(JOB + "guests = []\n", "utf-8")
    monkeypatch.setattr("os.access", lambda path, _mode: Path(path).name != protected.name)
    with pytest.raises(UserError, match=protected.name):
        run(["migrate"])
    assert MAIN.read_text("utf-8") == INCLUDE + HEAD and "guests" in INCLUDED.read_text("utf-8")
