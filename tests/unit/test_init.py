"""`pvegen init`: whatever is answered, what it writes builds, and nothing that is there is written over."""

from __future__ import annotations

import os
import pty
import subprocess
import sys
from pathlib import Path

import pytest

from pvegen import errors, targets
from pvegen.commands.password import prompt_password
from pvegen.describe.load import load_description
from pvegen.main import run

ROOT = Path(__file__).parent.parent.parent


@pytest.fixture(autouse=True)
def _in_a_folder_of_its_own(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def init(*arguments: str) -> int:
    return errors.run_with_error_handling(run, ["init", *arguments])


def codes(file: str = "cluster.toml") -> list[str]:
    loaded = load_description(file)
    assert loaded.view is not None
    return [mistake.code for mistake in loaded.mistakes]


def addresses(file: str = "cluster.toml") -> dict[str, str]:
    view = load_description(file).view
    assert view is not None
    return {node.name: str(node.node.address) for node in view.nodes}


@pytest.mark.parametrize("name", targets.list_builtin_target_names())
@pytest.mark.parametrize(("nodes", "warnings"), [("1", []), ("2", ["PVE901"]), ("3", []), ("32", [])])
def test_it_has_no_mistake_and_warns_of_two_nodes_alone(name: str, nodes: str, warnings: list[str]) -> None:
    assert init("--target", name, "--nodes", nodes) == 0
    assert codes() == warnings


def test_what_is_stated_stands_in_it(capsys: pytest.CaptureFixture[str]) -> None:
    assert (
        init("new.toml", "--nodes", "a=192.168.7.2, b,c", "--name", "lab", "--nic", "ens18", "--timezone", "Asia/Omsk")
        == 0
    )
    assert addresses("new.toml") == {"a": "192.168.7.2/24", "b": "192.168.7.11/24", "c": "192.168.7.12/24"}
    text = Path("new.toml").read_text("utf-8")
    assert 'gateway = "192.168.7.1"' in text and 'nic = "ens18"' in text and 'timezone = "Asia/Omsk"' in text
    assert "pvegen check new.toml" in text
    told = capsys.readouterr().out.splitlines()[-3:]
    assert told[0].startswith("  2. pvegen build new.toml  ")
    assert len({line.index(word) for line, word in zip(told, ("builds", "runs", "should end"), strict=True)}) == 1


@pytest.mark.parametrize(
    ("arguments", "is_managed"),
    [([], False), (["--target", "pve-6"], False), (["--nic", "eno2"], True), (["--gateway", "10.0.0.2"], True),
     (["--target", "alt-p11"], True)],
)  # fmt: skip
def test_proxmox_targets_get_a_nic_only_on_request(arguments: list[str], is_managed: bool) -> None:
    assert init(*arguments) == 0
    view = load_description("cluster.toml").view
    assert view is not None and codes() == []
    assert {node.manages_main_bridge for node in view.nodes} == {is_managed}
    assert (view.description.network.gateway is not None) == is_managed


def test_it_goes_to_standard_output_too(capsys: pytest.CaptureFixture[str]) -> None:
    assert init("-", "--name", "lab") == 0
    assert os.listdir() == []
    Path("cluster.toml").write_text(capsys.readouterr().out)
    assert codes() == []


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
    assert init("--network", network) == 0
    assert next(iter(addresses().values())) == first


def test_nothing_is_written_over(capsys: pytest.CaptureFixture[str]) -> None:
    Path("cluster.toml").write_text("mine")
    Path(".gitattributes").write_text("*.txt text\n")
    assert init() == 1
    assert "was not changed" in capsys.readouterr().err
    assert init("other.toml") == 0
    assert "Add this line" in capsys.readouterr().out
    assert (Path("cluster.toml").read_text(), Path(".gitattributes").read_text()) == ("mine", "*.txt text\n")
    os.symlink("nowhere", "link.toml")
    assert init("link.toml") == 1


@pytest.mark.parametrize(
    ("arguments", "said"),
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
def test_what_would_not_build_is_told_and_not_written(
    arguments: list[str], said: list[str], capsys: pytest.CaptureFixture[str]
) -> None:
    assert init(*arguments) == 1
    told = capsys.readouterr().err
    assert all(text in told for text in said), told
    assert os.listdir() == []


def test_git_keeps_what_is_built_in_unix_line_ends() -> None:
    assert init() == 0
    git = ["git", "-c", "core.autocrlf=true", "-c", "user.name=x", "-c", "user.email=x@example.org"]
    subprocess.run([*git, "init", "-q"], check=True)
    Path("dist").mkdir()
    Path("dist/a.sh").write_bytes(b"a\n")
    subprocess.run([*git, "add", "."], check=True, capture_output=True)
    Path("dist/a.sh").unlink()
    subprocess.run([*git, "checkout", "-q", "."], check=True)
    assert Path("dist/a.sh").read_bytes() == b"a\n"


def test_on_a_terminal_it_asks_and_asks_again(tmp_path: Path) -> None:
    """A wrong answer is told and asked for once more; the rest is taken by the return key."""
    master, slave = pty.openpty()
    words = [sys.executable, "-m", "pvegen", "init"]
    env = {**os.environ, "PYTHONPATH": str(ROOT)}
    asked = subprocess.Popen(words, cwd=tmp_path, env=env, stdin=slave, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    os.write(master, b"pve9\npve-8\nmy pve\nmine\n\n\na,b,c\n\n\n")
    _, told = asked.communicate(timeout=120)
    os.close(slave)
    os.close(master)
    assert asked.returncode == 0, told
    assert b'Did you mean "pve-9"?' in told and b"is not a valid cluster name" in told
    view = load_description(tmp_path / "cluster.toml").view
    assert view is not None
    assert (view.description.cluster.name, view.description.cluster.target) == ("mine", "pve-8")
    assert [node.name for node in view.nodes] == ["a", "b", "c"]
    assert view.description.network.nic is None and b"press Enter to leave the nodes' network unchanged" in told


@pytest.mark.parametrize("key", [KeyboardInterrupt, EOFError], ids=["^C", "^D"])
@pytest.mark.parametrize("asks", ["click.termui.visible_prompt_func", "getpass.getpass"])
def test_a_question_can_be_left(
    key: type[BaseException], asks: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """^C and ^D at a question are no fault: they end the call, and say so on a line of their own."""

    def left(_: str) -> str:
        raise key

    def call(_: object) -> int:
        return run(["init"]) if asks.startswith("click") else len(prompt_password("Password: "))

    monkeypatch.setattr(asks, left)
    monkeypatch.setattr(sys.stdin, "isatty", lambda: True)
    assert errors.run_with_error_handling(call, []) == 130
    assert capsys.readouterr().err.endswith("\npvegen: interrupted\n")
    assert not Path("cluster.toml").exists()


@pytest.mark.skipif(os.name == "nt", reason="Windows has no such limit")
def test_where_there_is_no_room_no_part_is_left() -> None:
    """It would be in the way of the next call."""
    import resource

    done = subprocess.run(
        [sys.executable, "-m", "pvegen", "init", "--name", "x"], env={**os.environ, "PYTHONPATH": str(ROOT)},
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0)), capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert done.returncode == 1 and "cannot write cluster.toml" in done.stderr
    assert os.listdir() == []
