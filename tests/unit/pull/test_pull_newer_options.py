"""`pvegen pull` takes changes of the options of Proxmox VE 9.3 into the description."""

import tomllib
from pathlib import Path

from helpers.pull_support import HEAD, list_facts, make_view, pull_file

BEFORE = """\
[datacenter]
token_policy_max_lifetime = 600
[[storage]]
id = "array"
type = "nvmeof"
portals = ["10.0.0.9"]
subsysnqn = "nqn.2014-08.org.example:disks"
content = ["images"]
[[sdn.zone]]
zone = "red"
type = "simple"
dedicated_vrf = true
route = ["prefix=10.2.0.0/16,iface=web"]
"""


def test_changed_and_added_values_are_pulled(tmp_path: Path) -> None:
    after = BEFORE.replace("600", "900\ntoken_policy_require_expiry = true\nnext_id_unique = true")
    after = after.replace('"10.0.0.9"', '"10.0.0.9", "10.0.1.9"').replace('["images"]', '["vm-vol"]')
    after = after.replace("iface=web", "via=10.1.0.254")
    path = tmp_path / "cluster.toml"
    path.write_text(HEAD + BEFORE)
    applied = make_view(BEFORE)
    pull_file(path, applied, list_facts(applied), list_facts(make_view(after)))
    assert tomllib.loads(path.read_text()) == tomllib.loads(HEAD + after)
