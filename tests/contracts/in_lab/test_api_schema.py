"""The fixtures of the API schema agree with real Proxmox VE. `--renew` rewrites the one of the root's version."""

import json
import subprocess

import pytest
from helpers import api_schema
from lab import real

pytestmark = [pytest.mark.lab, pytest.mark.real]

# The Perl modules load without a booted node.
IN_READ_ONLY_ROOT = """
mount --bind "$1" "$1"
mount -o remount,bind,ro "$1"
mount --bind /dev/null "$1/dev/null"
exec chroot "$@"
"""


def test_the_fixture_has_the_options_of_the_real_schema(renew: bool) -> None:
    root = real.find_root()
    assert root is not None
    command = [str(root.path), "perl", "-e", api_schema.DUMP, *api_schema.PLUGINS.values()]
    done = subprocess.run(
        ["unshare", "--mount", "sh", "-ec", IN_READ_ONLY_ROOT, "sh", *command], stdout=subprocess.PIPE, check=True
    )
    tables = api_schema.reduce_dump(json.loads(done.stdout))
    if renew:
        (api_schema.FIXTURES / f"{real.get_target()}.json").write_text(api_schema.format_fixture(tables), "utf-8")
    assert tables == api_schema.load_fixture(real.get_target())
