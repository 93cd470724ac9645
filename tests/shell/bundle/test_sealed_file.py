"""all_nodes.sh opens what Python has sealed, with the real openssl, and sets only absent and due secrets."""

from __future__ import annotations

import hashlib
import os
import subprocess
import sys
from collections.abc import Callable
from functools import cache
from pathlib import Path

import pytest
from helpers.all_nodes_console import BUNDLE, STICK, Console
from helpers.all_nodes_support import run_all_nodes
from helpers.shell_runner import ShellResult
from history import get_release_sources

from pvegen.bundle.sealed import KEY_ALPHABET, append_check_digit, format_key, seal_secrets

pytestmark = [pytest.mark.needs("openssl", "perl"), pytest.mark.core]

KEY = append_check_digit("ABCDEFGHJKMNPQRSTUVWXYZ2")
OTHER_KEY = append_check_digit("2ABCDEFGHJKMNPQRSTUVWXYZ")
MISTYPED_KEY = f"B{KEY[1:]}"
SEALED = f"{STICK}/office.sealed"
VALUES = {
    "user/anna@pve": b"secret-of-anna\n",
    "account/bob": b"secret-of-bob\n",
    "file/etc/token": b"secret-token\n",
    "certificate/pve1": b"secret-pem-1\n",
    "certificate/pve2": b"secret-pem-2\n",
    "subscription/pve2": b"secret-key-2\n",
    "realm/sso": b"secret-client-key\n",
}
# Each prompt takes the next line of /srv/typed.
STATE = f"""
mkdir -p $results; parse_arguments apply
yes=yes own_login='' exposed_nodes='' outside_nodes='' run_folder={BUNDLE}
selected_nodes=$described_nodes driven_nodes=$described_nodes described_members=$described_nodes
read_hidden_line() {{ echo key prompt >>/srv/events; head -n 1 /srv/typed; sed -i 1d /srv/typed; }}
prompt_secret() {{ echo "prompt $1 $2" >>/srv/events; false; }}
finish() {{ exit 9; }}
"""
RECORD_SECRET = """
case $2 in certificate) private_key=" $(cat <&4)" ;; *) private_key='' ;; esac
echo "$NODE $2 $(cat)$private_key" >>/srv/events
echo "$PVEGEN_SEALED_VERSION" >/srv/version; exit
"""


@cache
def seal(cluster: str = "office") -> bytes:
    return seal_secrets(cluster, VALUES, KEY)


@pytest.fixture
def console(tmp_path: Path) -> Console:
    console = Console(tmp_path)
    console.get_path(SEALED).write_bytes(seal())
    console.record("openssl", "perl", "md5sum", "awk", "base64", "sed", "grep")
    console.mock("getent", "echo 'bob:*:1::::::'")
    console.mock("dpkg-query")
    console.get_path("/etc/pve/nodes/pve1").mkdir(parents=True, exist_ok=True)
    console.get_path("/etc/pve/local").symlink_to("nodes/pve1")
    for node in ("pve1", "pve2"):
        console.write(f"/srv/{node}.secret", RECORD_SECRET)
    return console


def offer(console: Console, names: str, *typed: str, setup: str = "") -> ShellResult:
    """Runs offer_secrets for two nodes that request these secrets."""
    for node in ("pve1", "pve2"):
        console.write(f"/run/pvegen/all-nodes/{node}.receipt", "".join(f"secret {name}\n" for name in names.split()))
    console.write("/srv/typed", "".join(f"{line}\n" for line in typed))
    return console.run_functions(f'{STATE}\n{setup}\noffer_secrets "$selected_nodes"')


def test_one_key_gives_each_node_its_values_and_no_argument_or_file_has_them(console: Console) -> None:
    names = "user/anna@pve storage/nas account/bob file/etc/token certificate subscription token/anna@pve!ci"
    result = offer(console, names, format_key(KEY).lower())
    assert result.status == 0 and "could not be set" not in result.output
    assert console.list_events() == [
        "key prompt",
        "pve1 user/anna@pve secret-of-anna",
        "prompt storage/nas pve1",
        "pve1 account/bob secret-of-bob",
        "pve2 account/bob secret-of-bob",
        "pve1 file/etc/token secret-token",
        "pve2 file/etc/token secret-token",
        "pve1 certificate secret-pem-1 secret-pem-1",
        "pve2 certificate secret-pem-2 secret-pem-2",
        "prompt subscription pve1",
        "pve2 subscription secret-key-2",
        "prompt token/anna@pve!ci pve1",
    ]
    console.get_path("/srv/events").unlink()
    texts = [result.output, *console.list_calls("ssh", "openssl", "perl", "awk", "base64", "sed", "grep")]
    texts += [path.read_text("latin-1") for path in console.root.rglob("*") if path.is_file()]
    # c2VjcmV0 starts each value in base64.
    markers = ["c2VjcmV0", KEY, format_key(KEY).lower(), *(value.decode().strip() for value in VALUES.values())]
    assert [marker for marker in markers if any(marker in text for text in texts)] == []


@pytest.mark.parametrize("names", ["", "token/anna@pve!ci", "storage/nas"])
def test_the_key_is_requested_only_if_it_can_help(console: Console, names: str) -> None:
    offer(console, names, KEY)
    assert console.list_events("key prompt") == []


def test_a_wrong_key_is_requested_again(console: Console) -> None:
    result = offer(console, "user/anna@pve", MISTYPED_KEY, OTHER_KEY, KEY)
    assert console.list_events() == [*["key prompt"] * 3, "pve1 user/anna@pve secret-of-anna"]
    assert result.output.count("typing error") == result.output.count("does not fit") == 1


def test_enter_leads_to_the_prompts_and_the_key_is_not_requested_again(console: Console) -> None:
    assert offer(console, "user/anna@pve account/bob", "", KEY).status == 1
    assert console.list_events() == ["key prompt", "prompt user/anna@pve pve1", "prompt account/bob pve1, pve2"]


UNUSABLE_FILES: dict[str, tuple[Callable[[], bytes], str]] = {
    "changed": (lambda: seal()[:-100] + bytes([seal()[-100] ^ 1]) + seal()[-99:], "is damaged"),
    "truncated": (lambda: seal()[:-1], "is damaged"),
    "empty": (bytes, "is damaged"),
    "not encrypted": (lambda: b"pvegen-secrets 1 office\nuser/anna@pve YQo=\n", "is damaged"),
    "of another cluster": (lambda: seal("office2"), "does not have the secrets of the cluster office"),
}


@pytest.mark.parametrize("fault", UNUSABLE_FILES)
def test_an_unusable_file_sets_nothing(console: Console, fault: str) -> None:
    make_content, message = UNUSABLE_FILES[fault]
    console.get_path(SEALED).write_bytes(make_content())
    assert message in offer(console, "user/anna@pve", KEY).output
    assert console.list_events() == ["key prompt", "prompt user/anna@pve pve1"]


def test_a_failing_openssl_sets_nothing(console: Console) -> None:
    console.mock("openssl", "printf 'pvegen-secrets 1 office\\nuser/anna@pve YQo=\\n'; exit 1")
    assert "cannot be read or decrypted" in offer(console, "user/anna@pve", KEY).output
    assert console.list_events() == ["key prompt", "prompt user/anna@pve pve1"]


def test_a_refused_value_leads_to_the_prompt(console: Console) -> None:
    console.write("/srv/pve1.secret", "exit 1")
    assert offer(console, "account/bob", KEY).status == 1
    assert console.list_events() == ["key prompt", "prompt account/bob pve1, pve2"]


@pytest.mark.parametrize(
    ("name", "setup"),
    [
        ("file/etc/token", "echo edited >/etc/token"),
        ("certificate", "touch /etc/pve/local/pveproxy-ssl.pem"),
        ("certificate", "rm /etc/pve/local"),
        ("subscription", "touch /etc/subscription"),
    ],
)
def test_a_present_value_is_never_replaced(console: Console, name: str, setup: str) -> None:
    # The test's tree is below another root.
    name = name.replace("/etc", str(console.get_path("/etc")))
    offer(console, name, KEY, setup=setup)
    assert console.list_events() and console.list_events() == console.list_events("prompt " + name)


def test_a_locked_password_stays_and_the_other_node_gets_the_sealed_one(console: Console) -> None:
    console.mock("getent", "case $NODE in pve1) echo 'bob:!$y$hash:1::::::' ;; *) echo 'bob:!:1::::::' ;; esac")
    offer(console, "account/bob", KEY)
    assert console.list_events() == ["key prompt", "pve2 account/bob secret-of-bob", "prompt account/bob pve1"]


@pytest.mark.parametrize(("content", "status"), [("default\n", 0), ("edited\n", 1)])
def test_a_packages_unmodified_configuration_file_is_no_secret(console: Console, content: str, status: int) -> None:
    checksum = hashlib.md5(b"default\n").hexdigest()
    console.mock("dpkg-query", f"echo ' /etc/app.conf {checksum}'")
    path = console.write("/etc/app.conf", content)
    assert console.run_functions(f"{STATE}\nis_secret_absent file{path} pve1").status == status


def describe_versions(versions: str) -> str:
    return f"described_secret_versions='{versions}'"


@pytest.mark.parametrize(
    ("recorded", "described", "sealed", "is_replaced"),
    [(1, 2, 2, True), (9, 10, 10, True), (1, 2, 3, True), (1, 1, 2, False), (2, 2, 2, False), (3, 2, 2, False),
     (1, 2, 1, False), (1, 3, 2, False)],
)  # fmt: skip
def test_a_present_value_is_replaced_only_if_it_is_due_and_the_sealed_one_is_current(
    console: Console, recorded: int, described: int, sealed: int, is_replaced: bool
) -> None:
    console.mock("getent", "echo 'bob:!$y$hash:1::::::'")
    console.write("/var/lib/pvegen/office/secret-versions", f"account/bobby=99\naccount/bob={recorded}\n")
    console.get_path(SEALED).write_bytes(seal_secrets("office", VALUES, KEY, {"account/bob": sealed}))
    offer(console, "account/bob", KEY, setup=describe_versions(f"account/bob={described}"))
    if is_replaced:
        assert console.list_events() == ["key prompt", *(f"pve{n} account/bob secret-of-bob" for n in (1, 2))]
        assert console.get_path("/srv/version").read_text() == f"{sealed}\n"
    else:
        assert console.list_events() == ["prompt account/bob pve1, pve2"]


def test_an_outdated_value_fills_no_gap_even_if_the_index_claims_a_higher_version(console: Console) -> None:
    console.get_path(SEALED).write_bytes(seal().replace(b"user/anna@pve=1", b"user/anna@pve=2"))
    result = offer(console, "user/anna@pve", KEY, setup=describe_versions("user/anna@pve=2"))
    assert console.list_events() == ["key prompt", "prompt user/anna@pve pve1"]
    assert "no value of version 2" in result.output


def test_an_unreadable_record_ends_the_run_before_any_secret_is_set(console: Console) -> None:
    console.get_path("/var/lib/pvegen/office/secret-versions").mkdir(parents=True)
    console.get_path(SEALED).write_bytes(seal_secrets("office", VALUES, KEY, {"account/bob": 2}))
    assert offer(console, "account/bob", KEY, setup=describe_versions("account/bob=2")).status == 9
    assert console.list_events() == []


@pytest.mark.parametrize(
    ("name", "typed", "events"),
    [
        ("realm/sso", KEY, ["key prompt", "pve1 realm/sso secret-client-key"]),
        ("realm/sso", "", ["key prompt"]),
        ("realm/other", KEY, []),
    ],
)
def test_an_optional_secret_comes_only_from_the_sealed_file(
    console: Console, name: str, typed: str, events: list[str]
) -> None:
    console.write("/run/pvegen/all-nodes/pve1.output", f"    # optional: {name}\n")
    offer(console, "", typed)
    assert console.list_events() == events


def test_unused_secrets_are_reported_until_the_site_has_used_the_file(console: Console) -> None:
    def report(names: str) -> str:
        console.write("/run/pvegen/all-nodes/pve1.receipt", f"secret {names}\n" if names else "")
        console.write("/srv/typed", f"{KEY}\n")
        return console.run_functions(f"{STATE}\noffer_secrets pve1 >/dev/null; report_unused_sealed_secrets").output

    assert f"{SEALED} was not used" in report("")
    partial_use = report("user/anna@pve")
    assert "account/bob" in partial_use and "user/anna@pve" not in partial_use
    assert report("") == ""
    console.get_path(SEALED).write_bytes(seal_secrets("office", VALUES, OTHER_KEY))
    assert f"{SEALED} was not used" in report("")


@pytest.mark.not_quick
def test_a_file_of_0_16_0_opens_and_its_values_have_version_1(console: Console) -> None:
    program = "import sys; from pvegen.bundle.sealed import seal_secrets; "
    program += f"sys.stdout.buffer.write(seal_secrets('office', {VALUES!r}, {KEY!r}))"
    sources = get_release_sources("6663483ab")
    environment = {**os.environ, "PYTHONPATH": str(sources)}
    old_file = subprocess.check_output([sys.executable, "-c", program], cwd=sources, env=environment)
    assert old_file.startswith(b"pvegen-copy 1 ")
    console.get_path(SEALED).write_bytes(old_file)

    console.write("/run/pvegen/all-nodes/pve1.output", "    # optional: realm/sso\n")
    offer(console, "", KEY)
    assert console.list_events() == []
    offer(console, "user/anna@pve account/bob", KEY, setup=describe_versions("account/bob=2"))
    assert console.list_events() == ["key prompt", "pve1 user/anna@pve secret-of-anna", "prompt account/bob pve1, pve2"]
    assert console.get_path("/srv/version").read_text() == "1\n"


def test_a_lost_login_ends_the_run_before_any_secret_is_set(console: Console) -> None:
    console.fail("ssh", status=255)
    assert offer(console, "account/bob", KEY).status == 9
    assert console.list_events() == []


@pytest.mark.parametrize("folder", [STICK, BUNDLE, "/mnt/printed"])
def test_the_file_is_found_beside_the_archive_in_an_image_and_on_the_stick(console: Console, folder: str) -> None:
    console.get_path(SEALED).unlink()
    console.write(f"{folder}/office.sealed")
    result = console.run_functions(f"{STATE}\nprinted_mount_point=/mnt/printed; find_sealed_file")
    assert result.stdout == f"{folder}/office.sealed\n"


def test_openssl_opens_every_length_of_padding(tmp_path: Path) -> None:
    # The texts have 31, 32 and 33 bytes.
    for cluster in ("a" * 13, "a" * 14, "a" * 15):
        (tmp_path / "sealed").write_bytes(seal_secrets(cluster, {}, KEY).partition(b"\n")[2])
        assert run_all_nodes(tmp_path, f"echo {KEY} | decrypt_copy sealed").stdout == f"pvegen-secrets 1 {cluster}\n"


def test_the_alphabet_has_no_characters_that_look_alike() -> None:
    assert len(set(KEY_ALPHABET)) == 31 and not set(KEY_ALPHABET) & set("01ILO")
