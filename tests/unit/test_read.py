"""Files that are no description: each with its code, and none opened that could hang."""

from __future__ import annotations

import errno
import io
import os
import socket
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from pvegen import catalogue, report
from pvegen.describe import load as description
from pvegen.describe.load import MOST_NODES, load_description, load_descriptions

GOOD = b"""format = 1
[cluster]
name = "mypve"
target = "alt-p11"
domain = "example.org"
[network]
gateway = "10.0.0.1"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
nic = "eth0"
"""


def codes(path: Path) -> list[str]:
    loaded = load_description(path)
    report.render_report([(loaded.source, loaded.mistakes)])
    return [mistake.code for mistake in loaded.mistakes]


def written(folder: Path, data: bytes) -> Path:
    path = folder / "cluster.toml"
    path.write_bytes(data)
    return path


@pytest.mark.parametrize(
    ("code", "data"),
    [
        ("PVE005", b"#" * (1024 * 1024 + 1)),
        ("PVE006", 'name = "узел"'.encode("cp1251")),
        ("PVE014", "format = 1\n".encode("utf-16") + b"\n"),
        ("PVE010", GOOD + "time = 1\n".encode("utf-16-le")),  # PowerShell's >>
        ("PVE013", GOOD + b"# \r hidden\n"),
        ("PVE009", b""),
        ("PVE009", b"\n\n"),
        ("PVE010", b"format = 1\n\0\0\0\0"),
        ("PVE029", b"a." * 300_000 + b"a = 1"),
        ("PVE029", b"a = " + b"[" * 100_000),
        ("PVE030", b"a = " + b"1" * 100_000),
        ("PVE005", os.urandom(64) * 160_000),
    ],
    # What they are would be a name of megabytes, and another one for each worker.
    ids=lambda value: value if isinstance(value, str) else f"{len(value)} bytes",
)
def test_bytes_that_are_no_description(tmp_path: Path, code: str, data: bytes) -> None:
    assert codes(written(tmp_path, data)) == [code]


def test_a_good_file_has_no_mistakes(tmp_path: Path) -> None:
    assert codes(written(tmp_path, GOOD)) == []


# What programs make of a file when they save it.
SAVED: dict[str, Callable[[str], bytes]] = {
    "byte order mark": lambda text: b"\xef\xbb\xbf" + text.encode(),
    "CR LF": lambda text: text.replace("\n", "\r\n").encode(),
    "CR CR LF": lambda text: text.replace("\n", "\r\r\n").encode(),
    "CR": lambda text: text.replace("\n", "\r").encode(),
    "mixed line ends": lambda text: text.replace("\n", "\r\n", 3).encode(),
    "PowerShell": lambda text: text.replace("\n", "\r\n").encode("utf-16"),
    "UTF-16, the other way": lambda text: b"\xfe\xff" + text.encode("utf-16-be"),
}


@pytest.mark.parametrize("saved", SAVED)
def test_a_file_is_read_alike_however_it_is_saved(tmp_path: Path, saved: str) -> None:
    """No mistake in a right one, and in a wrong one the same text at the same places."""
    right, wrong = GOOD.decode(), "# узел\n" + GOOD.decode().replace('"10.0.0.1"', '"10.0.0.1 "') + "x = y\n"
    assert codes(written(tmp_path, SAVED[saved](right))) == []

    def told(data: bytes) -> str:
        loaded = load_description(written(tmp_path, data))
        return report.render_report([(loaded.source, loaded.mistakes)])

    assert told(SAVED[saved](wrong)) == told(wrong.encode())
    assert "cluster.toml:8:20: error PVE127" in told(wrong.encode())


@pytest.mark.parametrize("code", ["PVE007", "PVE008", "PVE668"])
def test_a_code_that_is_no_more_given_is_still_explained(code: str) -> None:
    """Reports of earlier versions have it."""
    assert "Earlier versions" in catalogue.load_catalogue().get_diagnostic_texts(code).explain


def test_no_such_file(tmp_path: Path) -> None:
    assert codes(tmp_path / "none.toml") == ["PVE001"]


def test_unreadable_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = written(tmp_path, GOOD)
    path.chmod(0)
    if os.geteuid() == 0:  # root may read everything: the system's answer to others stands in

        def refuse(*_: object, **__: object) -> int:
            raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), str(path))

        monkeypatch.setattr(os, "open", refuse)
        monkeypatch.setattr("builtins.open", refuse)
    assert codes(path) == ["PVE002"]


def test_name_that_no_file_can_have(tmp_path: Path) -> None:
    assert codes(tmp_path / ("x" * 300)) == ["PVE002"]
    assert [mistake.code for mistake in load_description("a\0b").mistakes] == ["PVE002"]


def test_folder(tmp_path: Path) -> None:
    assert codes(tmp_path) == ["PVE003"]


def test_named_pipe_is_not_waited_for(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")
    assert codes(tmp_path / "pipe") == ["PVE004"]


def test_device_and_socket(tmp_path: Path) -> None:
    assert codes(Path("/dev/zero")) == ["PVE004"]
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(os.fspath(tmp_path / "s"))
        assert codes(tmp_path / "s") == ["PVE004"]


def test_place_of_the_first_byte_that_is_no_utf8(tmp_path: Path) -> None:
    mistake = load_description(written(tmp_path, 'a = 1\n# ы\nb = "x'.encode() + b"\xfa")).mistakes[0]
    assert mistake.place is not None
    assert mistake.place[:2] == (3, 7)
    assert (mistake.facts["at"], mistake.facts["byte"]) == (7, "0xfa")


def test_no_file_named_and_no_default(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    assert [mistake.code for mistake in load_descriptions([])[0].mistakes] == ["PVE011"]
    (tmp_path / description.DEFAULT).write_bytes(GOOD)
    assert load_descriptions([])[0].view is not None


def test_two_descriptions_of_one_cluster(tmp_path: Path) -> None:
    first, second = tmp_path / "a.toml", tmp_path / "b.toml"
    first.write_bytes(GOOD)
    second.write_bytes(GOOD.replace(b"mypve", b"MyPve"))
    good, bad = load_descriptions([first, second])
    assert good.view is not None
    assert bad.view is None
    assert [mistake.code for mistake in bad.mistakes] == ["PVE012"]


def test_a_cluster_of_more_nodes_than_any_has_is_refused_at_once(tmp_path: Path) -> None:
    head = GOOD.decode().partition("[[node]]")[0]
    few, many = (
        load_description(written(tmp_path, (head + "[[node]]\n" * count).encode()))
        for count in (MOST_NODES, MOST_NODES + 1)
    )
    assert "PVE015" not in {mistake.code for mistake in few.mistakes}
    assert [mistake.code for mistake in many.mistakes] == ["PVE015"]
    assert many.source.locate(many.mistakes[0].path).line == head.count("\n") + MOST_NODES + 1


def test_standard_input(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(GOOD)))
    loaded = load_description("-")
    assert loaded.source.name == "<stdin>"
    assert loaded.view is not None


def test_reading_that_stops_after_many_mistakes_of_grammar_says_so(tmp_path: Path) -> None:
    lines = b"".join(b"x%d = a b =\n" % number for number in range(400))
    loaded = load_description(written(tmp_path, GOOD + lines))
    assert [mistake.code for mistake in loaded.mistakes] == ["PVE023"] * 150 + ["PVE036"]
    assert "Parsing stopped here" in report.render_report([(loaded.source, loaded.mistakes)])


def test_reading_of_a_large_file_stops_earlier(tmp_path: Path) -> None:
    lines = b"".join(b"x%d = a b =\n" % number for number in range(60_000))
    assert codes(written(tmp_path, GOOD + lines))[-1] == "PVE036"


def test_a_name_that_recovery_gives_is_no_way_past_the_checks(tmp_path: Path) -> None:
    assert codes(written(tmp_path, b'"\\ue000network" = 1\n' + GOOD)) == ["PVE130"]
    assert codes(written(tmp_path, b'"\\ue000network" = 1\nx = y\n' + GOOD)) == ["PVE032", "PVE103"]
