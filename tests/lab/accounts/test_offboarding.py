"""After an offboarding, the person cannot log in to any node, or the last line says where they still can."""

from __future__ import annotations

import re
import shlex
import subprocess
from pathlib import Path

import pytest
from helpers.messages import has_script_message

from lab.conftest import MakeLab
from lab.descriptions import PVE, description
from lab.offboarding import KINDS, Administrator, Eve, describe, get_address, install_sudo, onboard_eve

pytestmark = [pytest.mark.lab, pytest.mark.real]

PLANS = ("--plan", "plans/mypve")


def get_last_line(result: subprocess.CompletedProcess[str]) -> str:
    return (result.stderr or result.stdout).splitlines()[-1]


def assert_logins_are_named(result: subprocess.CompletedProcess[str], logins: dict[str, set[str]]) -> None:
    assert logins and result.returncode != 0
    assert logins.keys() <= set(re.findall(r"pve\d", get_last_line(result)))


def get_advised_apply(result: subprocess.CompletedProcess[str]) -> list[str]:
    return shlex.split((result.stdout + result.stderr).partition("other nodes: pvegen ")[2].splitlines()[0])


@pytest.mark.release
def test_offboarding_with_a_node_that_is_off_and_a_node_that_joins(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 3), onboard_eve)
    nodes.until_whole(limit=300)
    administrator, eve = Administrator(nodes, tmp_path), Eve(nodes, tmp_path)
    assert eve.list_logins(1, 2, 3) == dict.fromkeys(("pve1", "pve2", "pve3"), KINDS)

    # pve3 is off. The printed command revokes everything on the other nodes, and names pve3.
    nodes.stop("pve3")
    administrator.build(describe())
    advised = get_advised_apply(administrator.run(1, "run", "plan"))
    assert get_advised_apply(administrator.run(1, "run", "apply", *PLANS)) == advised
    applied = administrator.run(4, *advised)
    assert eve.list_logins(1, 2) == {}

    # pve3 returns with Eve's account. Its own script reports that, and does not advise creating her again.
    nodes.start("pve3")
    nodes.until_whole(limit=300)
    logins = eve.list_logins(1, 2, 3)
    assert logins == {"pve3": {"sudo"}}
    assert_logins_are_named(applied, logins)
    watched = nodes["pve3"].run("sh /var/lib/pvegen/mypve/newest.sh watch now", timeout=900)
    print(watched.stdout)
    assert watched.status == 1 and "another build" in watched.stdout
    assert not re.search(r"eve@pve|root-key/|\.sh apply", watched.stdout)
    assert nodes["pve3"].run("sh /var/lib/pvegen/mypve/newest.sh apply --only access", timeout=900).status == 78
    assert_logins_are_named(administrator.run(1, "run", "verify", "--node", "pve3"), logins)
    administrator.run(4, "run", "plan")
    administrator.run(0, "run", "apply", *PLANS)
    assert eve.list_logins(1, 2, 3) == {}

    # pve4 has Eve's key from its installation, and its join must not give that key to all nodes.
    nodes.reinstall("pve4", describe(4))
    install_sudo(nodes, "pve4")
    administrator.authorize_on(nodes["pve4"], get_address(4))
    nodes["pve4"].run("cat >>/root/.ssh/authorized_keys", stdin=f"{eve.key}\n").check()
    administrator.build(describe(4))
    assert eve.list_logins(4) == {"pve4": {"root key"}}
    joined = administrator.run(0, "run", "apply")
    assert has_script_message(joined.stdout, "join.revoked_keys")
    assert eve.list_logins(1, 2, 3, 4) == {}
    assert "Cluster complete" in get_last_line(administrator.run(0, "run", "verify"))


def test_another_node_takes_over_while_the_first_is_off(lab: MakeLab, tmp_path: Path) -> None:
    nodes = lab(description(PVE, 3), onboard_eve)
    nodes.until_whole(limit=300)
    administrator, eve = Administrator(nodes, tmp_path), Eve(nodes, tmp_path)
    nodes.stop("pve1")
    administrator.build(describe())
    planned = administrator.run(1, "run", "plan")
    assert_logins_are_named(planned, eve.list_logins(2, 3))
    assert "To let pve2 take over" in planned.stdout

    head, first, second, third = describe().split("[[node]]")
    administrator.build("[[node]]".join([head, second, first, third]))
    applied = administrator.run(4, *get_advised_apply(administrator.run(1, "run", "plan")))
    assert eve.list_logins(2, 3) == {}

    # The former first node must not create Eve again with its old script.
    nodes.start("pve1")
    nodes.until_whole(limit=300)
    assert nodes["pve1"].run("sh /var/lib/pvegen/mypve/newest.sh apply", timeout=900).status == 78
    logins = eve.list_logins(1, 2, 3)
    assert logins == {"pve1": {"sudo"}}
    assert_logins_are_named(applied, logins)
    administrator.run(4, "run", "plan")
    administrator.run(0, "run", "apply", *PLANS)
    assert eve.list_logins(1, 2, 3) == {}
    assert "Cluster complete" in get_last_line(administrator.run(0, "run", "verify"))
