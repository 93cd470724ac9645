"""Tests the declaration of the options whose values may leave a node."""

import pytest

from pvegen.pve import access, datacenter, storage
from pvegen.pve.collections import load_cluster_object_kinds
from pvegen.pve.harmless import get_harmless_options, load_declaration


def list_describable_options():
    for kind in storage.TYPES.values():
        yield from (("storage.cfg", storage.to_storage_option_name(key)) for key in (*kind.needs, *kind.takes))
    for realm in access.REALMS.values():
        keys = {*realm.needs, *realm.takes} - set(access.SYNC)
        yield from (("domains.cfg", access.to_realm_option_name(key)) for key in keys)
    yield from (("datacenter.cfg", option.name) for option in datacenter.OPTIONS.values())
    for collection in load_cluster_object_kinds().values():
        yield from ((collection.file, key) for key in collection.keys if key != collection.id)


def test_every_describable_option_is_declared_harmless_or_not():
    files = load_declaration()["files"]
    declared = {(file, option) for file, groups in files.items() for options in groups.values() for option in options}
    assert set(list_describable_options()) - declared == set()


@pytest.mark.parametrize("collection", load_cluster_object_kinds().values(), ids=lambda collection: collection.name)
def test_no_secret_option_is_harmless(collection):
    assert not set(collection.secret_options) & set(get_harmless_options(collection.file))
