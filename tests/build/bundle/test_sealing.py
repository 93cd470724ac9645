"""`pvegen bundle --seal` and `--seal-from`: what they seal, what they refuse, and that no secret gets out."""

from __future__ import annotations

import base64
import io
import re
import shutil
import sys
from collections.abc import Mapping
from pathlib import Path

import pycdlib
import pytest
from helpers import workstation
from helpers.account_support import declare_account, format_table
from helpers.library_support import write_files
from helpers.messages import has_command_message

from pvegen import build
from pvegen.bundle import file, sealed
from pvegen.bundle.contents import create_bundle_from_folder
from pvegen.commands import sealing, secret_input
from pvegen.main import run
from pvegen.messages.errors import UserError, run_with_error_handling
from pvegen.support.git import read_git_output

pytestmark = pytest.mark.not_quick

TABLES = (
    format_table("[[user]]", name="anna@pve")
    + format_table("[[user]]", name="robot@pve", needs_password=False)
    + format_table("[[token]]", user="robot@pve", name="ci", privsep=False)
    + format_table("[[file]]", path="/etc/token", secret=True)
    + declare_account("bob", needs_password=True)
    + declare_account("carl")
    + declare_account("dora")
    + '[secret_versions]\n"account/dora" = 2\nsubscription = 3\n'
)
PEM = "-----BEGIN CERTIFICATE-----\nchain\n"
PRIVATE_KEY = "-----BEGIN PRIVATE KEY-----\nhush-key\n"
FILES = {
    "user/anna@pve": "hush-anna\r\nlogin: anna\r\n",
    "file/etc/token": "hush-token\n\n",
    "subscription/pve2": "hush-subscription",
    "certificate/pve1": PEM + PRIVATE_KEY,
}
Sealings = dict[str, tuple[dict[str, bytes], str]]


@pytest.fixture(scope="module")
def dist(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns the builds of the clusters small and branch, which need secrets, and of plain, which needs none."""
    place = tmp_path_factory.mktemp("built")
    own_secrets = "[[node]]\nsubscription = true\ncustom_certificate = true\n"
    texts = [workstation.describe_small_cluster("plain", nodes=["pve1"])]
    for name, nodes in (("small", ["pve1", "pve2"]), ("branch", ["pve1"])):
        texts.append(
            workstation.describe_small_cluster(name, "pve-9", nodes).replace("[[node]]\n", own_secrets) + TABLES
        )
    views = [workstation.load_view_from_text(one, place) for one in texts]
    build.build_clusters(views, place / "dist", check=False, lint=False, snippets=None, stream=io.StringIO())
    return place / "dist"


@pytest.fixture(autouse=True)
def sealings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Sealings:
    """Provides the folder "secrets", and returns the values and the key of each cluster that gets sealed."""
    monkeypatch.chdir(tmp_path)
    write_files(tmp_path / "secrets", FILES)
    recorded: Sealings = {}
    seal_secrets = sealed.seal_secrets

    def record(cluster: str, values: Mapping[str, bytes], key: str, versions: Mapping[str, int]) -> bytes:
        recorded[cluster] = (dict(values), key)
        return seal_secrets(cluster, values, key, versions)

    monkeypatch.setattr(sealed, "seal_secrets", record)
    return recorded


class Screen(io.StringIO):
    def isatty(self) -> bool:
        return True


def bundle(*arguments: object, status: int = 0, typed: str | None = None) -> str:
    """Runs `pvegen bundle -o out` with a terminal as standard error, and returns the text on it."""
    screen = Screen()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "stderr", screen)
        if typed is not None:
            patch.setattr(sys, "stdin", Screen(typed))
            patch.setattr(secret_input, "prompt_password", lambda _: sys.stdin.readline().removesuffix("\n"))
        assert run_with_error_handling(run, ["bundle", "-o", "out", *map(str, arguments)]) == status, screen.getvalue()
    assert Path("out").exists() == (status == 0)
    return screen.getvalue()


def test_the_needed_secrets_have_no_token_and_no_password_of_an_account_with_only_keys(dist: Path) -> None:
    *required, optional = sealing.list_needed_secrets(create_bundle_from_folder(dist / "small"))
    of_each_node = {f"{name}/pve{number}" for name in ("certificate", "subscription") for number in (1, 2)}
    entries = {secret.entry for secret in required if not secret.is_optional}
    assert entries == {"user/anna@pve", "account/bob", "account/dora", "file/etc/token", *of_each_node}
    assert optional == sealing.NeededSecret("user/robot@pve", is_optional=True)


def test_each_value_is_sealed_with_its_version_and_an_optional_one_is_never_missed(dist: Path) -> None:
    screen = bundle(dist / "small", "--seal-from", "secrets")
    assert "robot" not in screen and has_command_message(screen, "seal", "replaces_nothing")

    write_files(Path("secrets"), {"user/robot@pve": "hush-robot"})
    screen = bundle(dist / "small", "--seal-from", "secrets")
    assert has_command_message(screen, "seal", "optional", cluster="small", names="user/robot@pve")
    versions = dict.fromkeys([*FILES, "user/robot@pve"], 1) | {"subscription/pve2": 3}
    assert sealed.read_index(Path("out/small.sealed").read_bytes()) == versions


@pytest.mark.parametrize(("suffix", "is_replaced"), [(".tar", False), (".html", True)])
def test_a_failed_write_keeps_the_earlier_sealed_file_or_shows_the_new_key(
    dist: Path, sealings: Sealings, monkeypatch: pytest.MonkeyPatch, suffix: str, is_replaced: bool
) -> None:
    write_files(Path("out"), {"small.sealed": "earlier"})
    write_atomically = file.write_atomically

    def write_unless_full(path: Path, data: bytes) -> None:
        if path.suffix == suffix:
            raise UserError("The disk is full.")
        write_atomically(path, data)

    screen = Screen()
    monkeypatch.setattr(file, "write_atomically", write_unless_full)
    monkeypatch.setattr(sys, "stderr", screen)
    assert run_with_error_handling(run, ["bundle", "-o", "out", str(dist / "small"), "--seal-from", "secrets"]) == 1
    assert (Path("out/small.sealed").read_bytes() != b"earlier") == is_replaced
    assert (sealed.format_key(sealings["small"][1]) in screen.getvalue()) == is_replaced


def test_a_folder_is_sealed_and_only_the_terminal_gets_the_key(
    dist: Path, sealings: Sealings, capsys: pytest.CaptureFixture[str]
) -> None:
    screen = bundle(dist / "small", "--seal-from", "secrets", "--iso")
    values, key = sealings["small"]
    assert values == {
        "user/anna@pve": b"hush-anna\n",
        "file/etc/token": b"hush-token\n\n",
        "subscription/pve2": b"hush-subscription\n",
        "certificate/pve1": (PEM + PRIVATE_KEY).encode(),
    }
    assert screen.endswith(f"  small: {sealed.format_key(key)}\n") and screen.count(sealed.format_key(key)) == 1
    assert has_command_message(screen, "seal", "omitted", cluster="small") and "account/bob" in screen

    shutil.rmtree("secrets")
    written = [path.read_bytes() for folder in (Path(), dist) for path in folder.rglob("*") if path.is_file()]
    written += [capsys.readouterr().out.encode(), screen.replace(sealed.format_key(key), "").encode()]
    markers = [b"hush-", key.encode(), sealed.format_key(key).encode(), *map(base64.b64encode, values.values())]
    assert [marker for marker in markers if any(marker in content for content in written)] == []


def test_the_archive_stays_the_same_and_each_sealing_has_a_new_key(dist: Path, sealings: Sealings) -> None:
    bundle(dist / "small")
    archive = Path("out/small.tar").read_bytes()
    keys = set()
    for _ in range(2):
        bundle(dist / "small", "--seal-from", "secrets")
        keys.add(sealings["small"][1])
        assert Path("out/small.tar").read_bytes() == archive
    assert len(keys) == 2


def test_an_image_has_the_sealed_file_and_is_an_intact_bundle(dist: Path) -> None:
    bundle(dist / "small", "--seal-from", "secrets", "--iso")
    image, content = pycdlib.PyCdlib(), io.BytesIO()
    image.open("out/small.iso")
    image.get_file_from_iso_fp(content, rr_path="/small.sealed")
    image.close()
    assert content.getvalue() == Path("out/small.sealed").read_bytes()
    unpacked = file.unpack_and_verify(Path("small.iso"), Path("out/small.iso").read_bytes())
    assert unpacked == create_bundle_from_folder(dist / "small")


def test_each_cluster_gets_its_own_values_file_and_key(dist: Path, sealings: Sealings) -> None:
    write_files(Path("secrets/branch"), {"user/anna@pve": "other-password"})
    screen = bundle(dist / "small", dist / "branch", dist / "plain", "--seal-from", "secrets")
    assert sorted(path.name for path in Path("out").glob("*.sealed")) == ["branch.sealed", "small.sealed"]
    passwords = {cluster: values["user/anna@pve"] for cluster, (values, _) in sealings.items()}
    assert passwords == {"small": b"hush-anna\n", "branch": b"other-password\n"}
    shown_keys = dict(re.findall(r"^  (\w+): (\S{29})$", screen, re.MULTILINE))
    assert shown_keys == {cluster: sealed.format_key(key) for cluster, (_, key) in sealings.items()}
    assert shown_keys["small"] != shown_keys["branch"]
    assert has_command_message(screen, "seal", "unneeded", cluster="plain")


def test_prompts_ask_for_the_rest_and_again_after_a_typing_error(dist: Path, sealings: Sealings) -> None:
    write_files(Path(), {"chain": PEM, "key": PRIVATE_KEY})
    replies = {"account/bob": "one\ntwo\nhush-bob\nhush-bob\n", "certificate/pve2": "missing\nkey\nchain\nkey\n"}
    needed = [secret.entry for secret in sealing.list_needed_secrets(create_bundle_from_folder(dist / "small"))]
    typed = "".join(replies.get(entry, "\n") for entry in needed if entry not in FILES)
    screen = bundle(dist / "small", "--seal", "--seal-from", "secrets", typed=typed)
    values, _ = sealings["small"]
    assert values.keys() == {*FILES, *replies} and "hush-" not in screen
    assert values["account/bob"] == b"hush-bob\n" and values["certificate/pve2"] == f"{PEM}\n{PRIVATE_KEY}".encode()


@pytest.mark.parametrize(
    ("name", "content", "topic", "message"),
    [
        ("user/anna@pve", "hush-12", "seal", "password_length"),
        ("user/anna@pve", "hush-" * 13, "seal", "password_length"),
        ("certificate/pve1", PEM, "seal", "certificate"),
        ("certificate/pve1", PRIVATE_KEY, "seal", "certificate"),
        ("file/etc/token", "", "run", "secret_empty_file"),
    ],
)
def test_a_value_that_a_node_would_refuse_writes_nothing(
    dist: Path, name: str, content: str, topic: str, message: str
) -> None:
    write_files(Path("secrets"), {name: content})
    screen = bundle(dist / "small", "--seal-from", "secrets", status=1)
    assert has_command_message(screen, topic, message) and "hush-" not in screen


@pytest.mark.parametrize("value", [b"abcdefgh" * 2, b"abcdefg" * 3, b" " + b"abcdefgh" * 3, "abcdefgä".encode() * 3])
def test_a_weak_secret_for_the_copies_is_refused(value: bytes) -> None:
    sealing._validate_value(sealing.NeededSecret("copies"), b"abcdefgh abcdefgh ab\n")
    with pytest.raises(UserError):
        sealing._validate_value(sealing.NeededSecret("copies"), value + b"\n")


@pytest.mark.parametrize(("folder", "message"), [("missing", "no_folder"), ("secrets/file", "nothing_given")])
def test_a_wrong_folder_is_refused(dist: Path, folder: str, message: str) -> None:
    assert has_command_message(bundle(dist / "small", "--seal-from", folder, status=1), "seal", message)


def test_git_must_ignore_the_files_and_not_track_them(dist: Path) -> None:
    def is_refused() -> bool:
        return has_command_message(bundle(dist / "small", "--seal-from", "secrets", status=1), "seal", "in_git")

    read_git_output(Path(), "init")
    assert is_refused()
    Path(".gitignore").write_text("/secrets/\n")
    read_git_output(Path(), "add", "--force", "secrets/file")
    assert is_refused()
    read_git_output(Path(), "rm", "-r", "--cached", "secrets")
    bundle(dist / "small", "--seal-from", "secrets")


def test_a_failure_of_git_permits_nothing(dist: Path) -> None:
    Path(".git").write_text("damaged")
    assert has_command_message(bundle(dist / "small", "--seal-from", "secrets", status=1), "seal", "git_failed")


def test_sealing_needs_a_terminal(dist: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert has_command_message(bundle(dist / "small", "--seal", status=1), "seal", "no_terminal")
    assert run_with_error_handling(run, ["bundle", str(dist / "small"), "--seal-from", "secrets"]) == 1
    assert has_command_message(capsys.readouterr().err, "seal", "no_terminal")
    assert [path.name for path in Path().iterdir()] == ["secrets"]


def test_only_sealing_needs_cryptography(dist: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "cryptography.hazmat.primitives", None)
    assert has_command_message(bundle(dist / "small", "--seal", status=1, typed=""), "seal", "no_cryptography")
    bundle(dist / "small")


def test_scripts_that_cannot_open_the_file_are_refused(dist: Path) -> None:
    old = create_bundle_from_folder(dist / "small")
    old.files["all_nodes.sh"] = b"#!/bin/sh\n"
    with pytest.raises(UserError, match="cannot open sealed secrets"):
        sealing.list_needed_secrets(old)
