"""Values that Proxmox VE's files omit or spell differently are compared by their meaning."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest
from helpers import pve_values
from helpers.storages_support import HEAD

DIR = '[[storage]]\nid = "data"\ntype = "dir"\npath = "/srv/data"\nis_mountpoint = "/srv/data"\n'
CASES = {
    "a keyboard that is called no": ("datacenter.cfg", "options", "keyboard: no\n", "keyboard=no", []),
    "no keyboard": ("datacenter.cfg", "options", "language: ru\n", "keyboard=no", ["-keyboard=", "+keyboard=no", "--keyboard no"]),
    "a share that is called on": ("storage.cfg", "storage/team", "cifs: team\n\tshare on\n", "type=cifs share=on --", []),
    "a switch in another word": ("storage.cfg", "storage/data", "dir: data\n\tshared no\n\tdisable yes\n", "shared=0 disable=1", []),
    # PVE::Auth::LDAP, properties.
    "names as they are typed": ("domains.cfg", "realm/corp", "ad: corp\n", "case-sensitive=0", ["-case-sensitive=1", "+case-sensitive=0", "--case-sensitive 0"]),
    "folders the other way round": (
        "domains.cfg", "realm/corp", "ldap: corp\n\tbase_dn ou=a,ou=b\n", "base_dn=ou=b,ou=a", ["-base_dn=ou=a,ou=b", "+base_dn=ou=b,ou=a", "--base_dn ou=b,ou=a"],
    ),
    # PVE::API2::OpenId, login.
    "the usual name of people": ("domains.cfg", "realm/sso", "openid: sso\n", "type=openid username-claim=sub --", []),
    # PVE::HA::Resources, $defaultData.
    "a guest that stays": ("ha/resources.cfg", "ha/resources.cfg/100", "vm: 100\n", "failback=0", ["-failback=1", "+failback=0", "--failback 0"]),
    "a guest as all are": ("ha/resources.cfg", "ha/resources.cfg/100", "vm: 100\n", "state=started max_restart=1 failback=1", []),
    # PVE::Status::InfluxDB, properties. An update repeats all existing options.
    "any certificate": (
        "status.cfg", "status.cfg/graphs", "influxdb: graphs\n\tbucket yes\n", "whole verify-certificate=0",
        ["-verify-certificate=1", "+verify-certificate=0", "--verify-certificate 0", "--bucket yes"],
    ),
}  # fmt: skip
"""Each case has the file, the object, the file content, the wanted values, and the differences with PVE's options."""


@pytest.mark.not_quick
@pytest.mark.parametrize("name", CASES)
def test_omitted_and_alternative_values_are_compared_by_meaning(name: str, tmp_path: Path) -> None:
    file, thing, text, wanted, differs = CASES[name]
    (tmp_path / file).parent.mkdir(exist_ok=True)
    (tmp_path / file).write_text(text, "utf-8")
    lines = [
        pve_values.format_folder_assignment(tmp_path),
        f"thing={thing} thing_create={'x' if thing == 'options' else ''}",
    ]
    shell = pve_values.extract_functions(HEAD.format(target="pve-9") + DIR)
    found = pve_values.run_shell(shell, [*lines, f'thing_is {wanted}; printf "%s\\n" "$thing_differs"'])
    assert [line for line in found if not line.startswith("old ")] == (differs or [""])


def test_is_mountpoint_equal_to_the_path_becomes_1() -> None:
    """See parse_is_mountpoint in PVE::Storage::DirPlugin."""
    (data,) = pve_values.plan_step_values(HEAD.format(target="pve-9") + DIR)["storage"]["storages"]
    assert data["words"] == ["is_mountpoint=1"], shlex.join(data["words"])
