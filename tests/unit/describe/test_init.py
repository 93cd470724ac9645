"""`pvegen init`: the description that it writes always builds, and it never overwrites a file."""

from __future__ import annotations

import json
import os
import pty
import subprocess
import sys
from pathlib import Path

import pytest
from helpers.messages import has_command_message

from pvegen import targets
from pvegen.commands.password import prompt_password
from pvegen.describe.load import load_description
from pvegen.main import run
from pvegen.messages import errors

ROOT = Path(__file__).parents[3]


@pytest.fixture(autouse=True)
def _change_to_tmp_path(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def run_init(*arguments: str) -> int:
    return errors.run_with_error_handling(run, ["init", *arguments])


def list_codes(file: str = "cluster.toml") -> list[str]:
    loaded = load_description(file)
    assert loaded.view is not None
    return [diagnostic.code for diagnostic in loaded.diagnostics]


def load_addresses(file: str = "cluster.toml") -> dict[str, str]:
    view = load_description(file).view
    assert view is not None
    return {node.name: str(node.node.address) for node in view.nodes}


@pytest.mark.not_quick
@pytest.mark.parametrize("name", targets.list_builtin_target_names())
@pytest.mark.parametrize("nodes", ["1", "2", "3", "32"])
def test_new_description_has_no_errors_or_warnings(name: str, nodes: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_init("--target", name, "--nodes", nodes) == 0
    assert list_codes() == []
    assert "accepted_warnings" not in Path("cluster.toml").read_text("utf-8")
    assert ("pvegen explain qdevice" in capsys.readouterr().out) == (nodes == "2")


@pytest.mark.parametrize(
    ("option", "answer", "code"),
    [
        ("--domain", "localdomain", "PVE903"),
        ("--nodes", "a=10.0.0.11,b=10.0.1.12", "PVE906"),
        ("--nodes", "aux", "PVE929"),
    ],
)
def test_a_warning_that_an_answer_causes_is_shown_only_by_init(
    option: str, answer: str, code: str, capsys: pytest.CaptureFixture[str]
) -> None:
    assert run_init(option, answer) == 0
    assert f"warning {code}" in capsys.readouterr().err
    assert list_codes() == []


def test_options_are_written_to_the_description(capsys: pytest.CaptureFixture[str]) -> None:
    assert (
        run_init(
            "new.toml", "--nodes", "a=192.168.7.2, b,c", "--name", "lab", "--nic", "ens18", "--timezone", "Asia/Omsk"
        )
        == 0
    )
    assert load_addresses("new.toml") == {"a": "192.168.7.2/24", "b": "192.168.7.11/24", "c": "192.168.7.12/24"}
    text = Path("new.toml").read_text("utf-8")
    assert 'gateway = "192.168.7.1"' in text and 'nic = "ens18"' in text and 'timezone = "Asia/Omsk"' in text
    assert "pvegen check new.toml" in text
    printed = capsys.readouterr().out
    assert "  2. Run `pvegen apply new.toml`. " in printed
    assert "[bundle]" in printed and "--key" in printed


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("arguments", "is_managed"),
    [([], False), (["--target", "pve-6"], False), (["--nic", "eno2"], True), (["--gateway", "10.0.0.2"], True),
     (["--target", "alt-p11"], True)],
)  # fmt: skip
def test_proxmox_targets_get_a_nic_only_on_request(arguments: list[str], is_managed: bool) -> None:
    assert run_init(*arguments) == 0
    view = load_description("cluster.toml").view
    assert view is not None and list_codes() == []
    assert {node.manages_main_bridge for node in view.nodes} == {is_managed}
    assert (view.description.network.gateway is not None) == is_managed


def test_dash_writes_the_description_to_standard_output(capsys: pytest.CaptureFixture[str]) -> None:
    assert run_init("-", "--name", "lab") == 0
    assert os.listdir() == []
    Path("cluster.toml").write_text(capsys.readouterr().out)
    assert list_codes() == []


@pytest.mark.parametrize(
    ("network", "first"),
    [
        ("10.0.0.0/24", "10.0.0.11/24"),
        ("10.9.0.0/16", "10.9.0.11/16"),
        ("10.0.0.0/29", "10.0.0.2/29"),
        ("10.0.0.7/24", "10.0.0.11/24"),
    ],
)
def test_nodes_get_addresses_of_the_network(network: str, first: str) -> None:
    assert run_init("--network", network) == 0
    assert next(iter(load_addresses().values())) == first


def test_git_ignores_bundles_and_the_files_from_nodes() -> None:
    assert run_init("--name", "office") == 0
    ignored = Path(".gitignore").read_text().splitlines()
    assert ignored == [
        "receipts/",
        "/office.tar*",
        "/office.iso*",
        "*.sealed",
        "*.report",
        "*.receipt",
        "*.facts",
        "description.schema.json",
    ]


def test_existing_files_are_not_overwritten(capsys: pytest.CaptureFixture[str]) -> None:
    Path("cluster.toml").write_text("mine")
    kept = {".gitattributes": "*.txt text\n", ".gitignore": "/venv\n", "description.schema.json": "{}"}
    for name, text in kept.items():
        Path(name).write_text(text)
    assert run_init() == 1
    assert "was not changed" in capsys.readouterr().err
    assert run_init("other.toml") == 0
    assert capsys.readouterr().out.count("Add this line") == 9
    assert Path("cluster.toml").read_text() == "mine" and {name: Path(name).read_text() for name in kept} == kept
    os.symlink("nowhere", "link.toml")
    assert run_init("link.toml") == 1


@pytest.mark.parametrize(
    ("arguments", "messages"),
    [
        (["--name", "my pve", "--nic", "eth 0"], ["PVE201", "PVE221", "2 errors in cluster.toml"]),
        (["--name", 'a"\nx = 1'], ["PVE121"]),
        (["--target", "pve9"], ['Did you mean "pve-9"?']),
        (["--nodes", "0"], ['"0" is not a node']),
        (["--nodes", "33"], ['"33" is not a node']),
        (["--nodes", ""], ['"" is not a node']),
        (["--nodes", "9", "--network", "10.0.0.0/29"], ["no room for 9 nodes"]),
        (["--network", "fd00::/64"], ["is not an IPv4 network"]),
        (["--gateway", "10.1.0.1"], ["PVE3"]),
    ],
    ids=lambda value: " ".join(value[:2]) if value[0].startswith("--") else "",
)
def test_invalid_options_are_reported_and_nothing_is_written(
    arguments: list[str], messages: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    assert run_init(*arguments) == 1
    stderr = capsys.readouterr().err
    assert all(text in stderr for text in messages), stderr
    assert os.listdir() == []


@pytest.mark.not_quick
def test_gitattributes_keeps_unix_line_endings_in_built_files() -> None:
    assert run_init() == 0
    git = ["git", "-c", "core.autocrlf=true", "-c", "user.name=x", "-c", "user.email=x@example.org"]
    subprocess.run([*git, "init", "-q"], check=True)
    Path("dist").mkdir()
    Path("dist/a.sh").write_bytes(b"a\n")
    subprocess.run([*git, "add", "."], check=True, capture_output=True)
    Path("dist/a.sh").unlink()
    subprocess.run([*git, "checkout", "-q", "."], check=True)
    assert Path("dist/a.sh").read_bytes() == b"a\n"


@pytest.mark.parametrize("folder", [".", "site"])
def test_git_ignores_the_schema_but_not_the_description(folder: str) -> None:
    assert run_init(f"{folder}/cluster.toml") == 0
    subprocess.run(["git", "init", "-q"], check=True)
    command = ["git", "-C", folder, "check-ignore", "cluster.toml", "description.schema.json"]
    assert subprocess.check_output(command, text=True) == "description.schema.json\n"


def test_the_time_zone_of_the_workstation_is_not_written(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("TZ", "Asia/Omsk")
    assert run_init() == 0
    assert load_description("cluster.toml").view.description.cluster.timezone is None
    assert "Run `pvegen apply`. " in capsys.readouterr().out


@pytest.mark.not_quick
def test_interactive_init_prompts_again_after_an_invalid_answer(tmp_path: Path) -> None:
    """An invalid answer is reported and the question is repeated. Enter accepts the other defaults."""
    master, slave = pty.openpty()
    words = [sys.executable, "-m", "pvegen", "init"]
    env = {**os.environ, "PYTHONPATH": str(ROOT)}
    asked = subprocess.Popen(words, cwd=tmp_path, env=env, stdin=slave, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    os.write(master, b"pve9\npve-8\nmy pve\nmine\n\n\na,b,c\n\nMoscow\nEurope/Moscow\n\n")
    _, stderr = asked.communicate(timeout=120)
    os.close(slave)
    os.close(master)
    assert asked.returncode == 0, stderr
    assert b'Did you mean "pve-9"?' in stderr and b"is not a valid cluster name" in stderr
    view = load_description(tmp_path / "cluster.toml").view
    assert view is not None
    assert (view.description.cluster.name, view.description.cluster.target) == ("mine", "pve-8")
    assert [node.name for node in view.nodes] == ["a", "b", "c"]
    assert view.description.cluster.timezone == "Europe/Moscow"
    assert list(view.description.time.servers) == ["a"]
    assert view.description.network.nic is None and stderr.count(b"leave the nodes' network unchanged") == 1


@pytest.mark.not_quick
def test_interactive_init_asks_for_the_nic_after_a_gateway(monkeypatch: pytest.MonkeyPatch) -> None:
    answers = iter(["", "", "", "10.0.0.2", "", "ens18", "", "", ""])
    monkeypatch.setattr("click.termui.visible_prompt_func", lambda _: next(answers))
    monkeypatch.setattr(sys.stdin, "isatty", lambda: True)
    assert run_init() == 0
    assert load_description("cluster.toml").view.description.network.nic == "ens18"


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("nodes", "answer", "servers"),
    [("3", "", ["pve1"]), ("3", "10.0.0.5", ["10.0.0.5"]), ("3", "-", []), ("1", "", [])],
)
def test_interactive_init_offers_the_first_node_of_a_cluster_as_its_time_server(
    nodes: str, answer: str, servers: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    answers = iter(["", "", "", "", nodes, "", "", answer])
    monkeypatch.setattr("click.termui.visible_prompt_func", lambda _: next(answers))
    monkeypatch.setattr(sys.stdin, "isatty", lambda: True)
    assert run_init() == 0
    assert list(load_description("cluster.toml").view.description.time.servers) == servers


def test_the_first_line_names_a_schema_beside_the_description() -> None:
    assert run_init("sites/a.toml") == 0
    directive, name = Path("sites/a.toml").read_text("utf-8").splitlines()[0].split()
    assert directive == "#:schema" and "cluster" in json.loads(Path("sites", name).read_text("utf-8"))["properties"]


def test_git_ignores_the_receipts() -> None:
    assert run_init() == 0
    subprocess.run(["git", "init", "-q"], check=True)
    paths = ["receipts/mypve/pve1.receipt", "dist/mypve/pve1.sh", "plans/mypve/pve1.plan"]
    assert subprocess.check_output(["git", "check-ignore", *paths], text=True).split() == paths[:1]


@pytest.mark.parametrize("key", [KeyboardInterrupt, EOFError], ids=["^C", "^D"])
@pytest.mark.parametrize("asks", ["click.termui.visible_prompt_func", "getpass.getpass"])
def test_prompt_can_be_cancelled(
    key: type[BaseException], asks: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """^C and ^D at a prompt are not bugs: they end the command with a message on its own line."""

    def cancel(_: str) -> str:
        raise key

    def call(_: object) -> int:
        return run(["init"]) if asks.startswith("click") else len(prompt_password("Password: "))

    monkeypatch.setattr(asks, cancel)
    monkeypatch.setattr(sys.stdin, "isatty", lambda: True)
    assert errors.run_with_error_handling(call, []) == 130
    assert capsys.readouterr().err.endswith("\npvegen: interrupted\n")
    assert not Path("cluster.toml").exists()


@pytest.mark.not_quick
@pytest.mark.skipif(os.name == "nt", reason="Windows has no such limit")
def test_failed_write_leaves_no_partial_file() -> None:
    """A partial file would block the next `pvegen init`."""
    import resource

    done = subprocess.run(
        [sys.executable, "-m", "pvegen", "init", "--name", "x"], env={**os.environ, "PYTHONPATH": str(ROOT)},
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0)), capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 1 and "cannot write cluster.toml" in done.stderr
    assert os.listdir() == []


@pytest.mark.parametrize("is_typed", [True, False])
def test_a_password_in_another_encoding_is_no_bug(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], is_typed: bool
) -> None:
    monkeypatch.setattr("getpass.getpass", lambda _: "hüsh".encode("latin-1").decode())
    monkeypatch.setattr(sys.stdin, "readline", lambda: "hüsh".encode("latin-1").decode(errors="surrogateescape"))
    monkeypatch.setattr(sys.stdin, "isatty", lambda: is_typed)
    assert errors.run_with_error_handling(lambda _: len(prompt_password("Password: ")), []) == 1
    assert has_command_message(capsys.readouterr().err, "run", "password_encoding")
