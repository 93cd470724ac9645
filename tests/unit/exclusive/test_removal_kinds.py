"""The definitions of removable objects: their names in plans, their commands, and the patterns that match them."""

from __future__ import annotations

import pytest

from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.pve.removal import ClusterObject, load_removal_kinds
from pvegen.pve.removal_patterns import list_kinds_for_pattern, matches_any_pattern

KINDS = load_removal_kinds()


def test_every_collection_is_removed_before_the_objects_that_it_refers_to() -> None:
    order = list(KINDS)
    for name, collection in load_cluster_object_kinds().items():
        referred = [other for other in order for to in collection.refers.values() if f"{other}.".startswith(f"{to}.")]
        assert name in order
        assert all(order.index(name) <= order.index(other) for other in referred), name


@pytest.mark.parametrize(
    ("kind", "object_id", "command"),
    [
        ("token", "a!b@pve!ci", "pveum user token remove a!b@pve ci"),
        ("acl", "/:a!b@pve:Administrator", "pveum acldel / --users a!b@pve --roles Administrator"),
        ("acl", "/vms:@ops:NoAccess", "pveum acldel /vms --groups ops --roles NoAccess"),
        ("acl", "/vms:anna@pve!ci:Ops", "pveum acldel /vms --tokens anna@pve!ci --roles Ops"),
        ("user", "{id}@pve", "pveum userdel {id}@pve"),
        ("pool", "web", "pvesh delete /pools/web"),
        ("pool", "web/shop", "pvesh delete /pools --poolid web/shop"),
        ("replication", "100-0", "pvesh delete /cluster/replication/100-0 --keep 1"),
        ("sdn.zone", "plain", "pvesh delete /cluster/sdn/zones/plain"),
    ],
)
def test_removal_command_names_the_object(kind: str, object_id: str, command: str) -> None:
    assert " ".join(ClusterObject(KINDS[kind], object_id).removal_command) == command


@pytest.mark.parametrize(
    ("pattern", "kinds"),
    [
        ("user/terraform@pve", "user"),
        ("user/terraform*", "user"),
        ("user/terraform", ""),
        ("token/terraform@pve", ""),
        ("token/*!ci", "token"),
        ("acl//vms/*", "acl"),
        ("acl//:anna@pve:Administrator", "acl"),
        ("acl/*:@ops:*", "acl"),
        ("acl/vms/*", ""),
        ("acl//vms", ""),
        ("backup/nightly", ""),
        ("pool/web/shop", "pool"),
        ("ha/resources.cfg/vm:100", ""),
        ("ha/*", "ha.rule ha.resource ha.group"),
        ("sdn/subnets.cfg/10.1.0.0/24", ""),
        ("sdn/subnets.cfg/plain-fd00::-64", "sdn.subnet"),
    ],
)
def test_pattern_is_attributed_to_the_kinds_that_it_can_match(pattern: str, kinds: str) -> None:
    assert [kind.name for kind in list_kinds_for_pattern(pattern)] == kinds.split()


def test_only_the_asterisk_is_special_in_a_pattern() -> None:
    assert matches_any_pattern("acl//vms/100:@ops:PVEAuditor", ["acl//vms*"])
    assert matches_any_pattern("user/j%C3%BCrgen@pve", ["user/jürgen@pve"])
    assert not matches_any_pattern("user/anna@pve", ["user/ann?@pve", "user/[a]nna@pve", "user/a.na@pve", "user/anna"])
