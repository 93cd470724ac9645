"""Over generated facts, `import` writes a description that builds and leaves no object to a plan, or refuses."""

from __future__ import annotations

import pytest
from helpers.account_support import make_key
from helpers.import_facts_support import extend_facts
from helpers.properties import limit_examples
from hypothesis import given
from hypothesis import strategies as st

from pvegen.compose import plan_node_scripts
from pvegen.describe.derivation.views import View
from pvegen.describe.load import load_description_text
from pvegen.messages.errors import UserError
from pvegen.probe.description import format_description
from pvegen.probe.facts import parse_facts
from pvegen.pve.removal_patterns import matches_any_pattern
from pvegen.shell.render import Renderer
from pvegen.tables.accounts.model import compute_fingerprint
from pvegen.targets import get_builtin_targets

pytestmark = pytest.mark.not_quick

RENDERER = Renderer(None)
# Proxmox VE allows all of these in a user name (user_regex in PVE::Auth::Plugin).
NAMES = st.one_of(
    st.sampled_from(["anna", "o'neil", "a*", "иван", "jürgen", "$(id)", 'a"b', "a\\b", "-a", "a!b", "x" * 58]),
    st.text("ab.+%#&|<`~{[é", min_size=1, max_size=4),
)
USERS = st.builds("{}@{}".format, NAMES, st.sampled_from(["pve", "pam", "sso", "gone"]))
GROUPS = st.sampled_from(["ops", "admins-sso", "-x", "a.b"])
KEYS = st.builds(lambda name, form: f"{compute_fingerprint(make_key(name))} {form} {make_key(name)}",
                 st.sampled_from(["anna", "ben"]), st.sampled_from(["plain", "options"]))  # fmt: skip
PATHS = st.sampled_from(["/", "/vms/100", "/pool/web/shop", "/storage/gone", "/future"])
ROLES = st.sampled_from(["PVEAuditor", "NoAccess", "Own", "Gone"])
LINES = st.one_of(
    st.builds("account user:{}:{}:{}:{}:::".format, USERS, st.integers(0, 1), st.integers(0, 10**12), NAMES),
    st.builds("account token:{}!ci:0:{}:{}:".format, USERS, st.integers(0, 1), NAMES),
    st.builds("account group:{}:{},{}::".format, GROUPS, USERS, USERS),
    st.builds("account acl:{}:{}:{}:{}:".format, st.integers(0, 1), PATHS, USERS | GROUPS.map("@{}".format), ROLES),
    st.builds("account role:Own:{}:".format, st.sampled_from(["VM.Audit", "VM.Future", ""])),
    st.builds("account pool:{}:{}::{}:".format, st.sampled_from(["web", "web/shop"]), NAMES, NAMES),
    st.builds("linux-account {} {} {}".format, NAMES, st.sampled_from(["uid", "shell", "group", "expired"]), NAMES),
    st.builds("linux-account anna key {}".format, KEYS),
    st.builds("{} {}".format, st.sampled_from(["root-key", "record root-keys"]), KEYS),
    st.builds("record units {} {}".format, NAMES | st.just("ssh"), st.sampled_from(["running", "masked", ""])),
    st.builds("record {} {} known".format, st.sampled_from(["parameter", "module", "module-option", "files"]), NAMES),
    st.builds("record install {} {}".format, NAMES | st.just("pve-manager"), st.sampled_from(["install", "remove"])),
    st.builds("record sysctl {} {}".format, st.sampled_from(["vm.swappiness", "kernel.modules_disabled"]), NAMES),
    st.just("record password-login disabled"),
    st.builds("storage dir: {}\nstorage path /srv/{}".format, NAMES, NAMES),
    st.builds("job vzdump: {}\njob schedule 21:00\njob storage {}\njob all 1".format, NAMES, NAMES),
    st.builds("address vmbr0 10.1.0.11/{} static".format, st.sampled_from([0, 24, 32])),
)
COMMON = (
    *("reads records", "host-table accounts", "host-table root-keys", "realm openid: sso", "realm client-id pve"),
    *("realm issuer-url https://login.example.org", "realm groups-claim groups"),
)


def import_and_build(facts: str, *, exclusive: bool) -> View:
    targets = get_builtin_targets()
    text = format_description([parse_facts("x", facts.encode())], targets, exclusive=exclusive).text
    view = load_description_text("cluster.toml", text, targets).view
    assert view is not None
    for script in plan_node_scripts(view, targets.load("pve-9")):
        RENDERER.render_script(script)
    return view


@limit_examples(40)
@given(st.lists(LINES, min_size=3, max_size=12), st.booleans())
def test_any_objects_give_a_description_that_builds_and_keeps_them(lines: list[str], exclusive: bool) -> None:
    description = import_and_build(extend_facts(*COMMON, *lines), exclusive=exclusive).description
    described = {user.name for user in description.user}
    for name in {line.split(":")[1] for line in lines if line.startswith("account user:")} - described:
        pattern_name = "user/" + "".join(one if one.isascii() else "%" + one.encode().hex("%").upper() for one in name)
        assert not exclusive or matches_any_pattern(pattern_name, description.exclusive.exceptions)


@limit_examples(15)
@given(st.integers(0, 32), st.sampled_from(["pve1", "1", "a_b", "x" * 64]), st.sampled_from(["UTC", "Mars/Base", ""]))
def test_any_node_gives_a_description_that_builds_or_a_refusal_with_its_cause(
    prefix: int, name: str, zone: str
) -> None:
    facts = extend_facts().replace("11/24", f"11/{prefix}").replace("pve1", name).replace("Europe/Moscow", zone)
    try:
        assert import_and_build(facts, exclusive=False).nodes[0].name == name
    except UserError as error:
        assert "(PVE" in str(error)
        assert (prefix, name) != (24, "pve1")
