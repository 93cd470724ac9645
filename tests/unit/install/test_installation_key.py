"""The checks of `proxmox_key`, and what is read from its file."""

from __future__ import annotations

import random
import re
from pathlib import Path

import pytest
from helpers.installation_support import DESCRIPTION, FINGERPRINT, KEY
from helpers.workstation import ROOT

from pvegen import openpgp
from pvegen.compose.installation import plan_installation_script
from pvegen.describe.load import load_description, load_description_text
from pvegen.tables.packages import checks
from pvegen.targets import load_builtin_target

BINARY = openpgp.convert_to_binary(KEY.read_bytes())
ANONYMOUS = BINARY.replace(b"vendor@", b"vendor ")
# One bit of the public key itself differs.
STRANGER = BINARY[:20] + bytes([BINARY[20] ^ 1]) + BINARY[21:]
MIRROR = "http://10.0.0.9/pve"


@pytest.fixture(autouse=True)
def trust_test_key(monkeypatch: pytest.MonkeyPatch) -> None:
    """Makes the tests' key the only release key of Proxmox."""
    monkeypatch.setattr(checks, "PROXMOX_RELEASE_KEYS", {FINGERPRINT})


@pytest.mark.parametrize(
    ("old", "new", "key", "codes"),
    [
        (MIRROR, "no-subscription", BINARY, []),
        (MIRROR, MIRROR, ANONYMOUS, []),
        ("pve-9", "pve-8", BINARY, []),
        (MIRROR, "enterprise", BINARY, ["PVE730"]),
        ("proxmox =", "system =", BINARY, []),
        (MIRROR, MIRROR, b"<html>", ["PVE727"]),
        (MIRROR, "no-subscription", ANONYMOUS, ["PVE731"]),
        (MIRROR, "no-subscription", BINARY + BINARY.replace(b".org", b".net"), ["PVE731"]),
        (MIRROR, "no-subscription", STRANGER, ["PVE731"]),
        (MIRROR, "no-subscription", BINARY + STRANGER, ["PVE731"]),
        (MIRROR, MIRROR, STRANGER, []),
    ],
    ids=[
        "public", "mirror", "pve-8", "enterprise", "no repository", "no key", "no domain", "two domains",
        "other key", "further key", "key of a mirror",
    ],
)  # fmt: skip
def test_the_key_is_that_of_a_mirror_or_of_proxmox(
    tmp_path: Path, old: str, new: str, key: bytes, codes: list[str]
) -> None:
    (tmp_path / KEY.name).write_bytes(key)
    (tmp_path / "cluster.toml").write_text(DESCRIPTION.replace(old, new))
    found = load_description(str(tmp_path / "cluster.toml")).diagnostics
    assert [one.code for one in found if not one.is_warning] == codes


def test_the_examples_of_the_guide_form_a_description_that_allows_the_installation(tmp_path: Path) -> None:
    section = (ROOT / "docs/install.md").read_text("utf-8").partition("## Install on plain Debian")[2]
    examples = re.findall(r"(?ms)^```toml\n(.*?)^```$", section)
    (tmp_path / "proxmox-archive-keyring-trixie.gpg").write_bytes(BINARY)
    (tmp_path / "cluster.toml").write_text("".join(examples))
    view = load_description(str(tmp_path / "cluster.toml")).view
    assert view and view.description.packages.proxmox_key


def test_the_fingerprint_is_the_one_in_the_keys_own_signature() -> None:
    assert openpgp.list_fingerprints(KEY.read_bytes()) == [FINGERPRINT]
    assert bytes.fromhex(FINGERPRINT) in BINARY


@pytest.mark.not_quick
def test_a_damaged_key_is_rejected_or_has_a_fingerprint_and_a_plain_domain() -> None:
    chance = random.Random(1)
    for _ in range(200):
        at = chance.randrange(80)
        damaged = BINARY[:at] + chance.randbytes(1) + BINARY[at + 1 :]
        if openpgp.armor_public_keys(damaged):
            assert openpgp.list_fingerprints(damaged)
            assert set(openpgp.find_mail_domain(damaged)) <= set("abcdefghijklmnopqrstuvwxyz0123456789.-")


@pytest.mark.parametrize(("old", "new"), [("pve-9", "pve-8"), ("proxmox =", "system =")])
def test_the_installation_needs_debian_13_and_a_repository(old: str, new: str) -> None:
    view = load_description_text("cluster.toml", DESCRIPTION.replace(old, new), read_source=lambda _: BINARY).view
    assert view is not None
    assert plan_installation_script(view, load_builtin_target(view.description.cluster.target)) == {}


def test_without_a_mirror_the_key_needs_debian_13() -> None:
    text = DESCRIPTION.replace("pve-9", "pve-8").replace(MIRROR, "no-subscription")
    found = load_description_text("cluster.toml", text, read_source=lambda _: BINARY).diagnostics
    assert [one.code for one in found] == ["PVE729"]
