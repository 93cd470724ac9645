"""The build refuses a [[file]] that a node would refuse only after it has created the directory above."""

from __future__ import annotations

import pytest
from helpers.account_support import declare_account, format_table
from helpers.workstation import describe_small_cluster

from pvegen.describe.load import load_description_text

ANNA = declare_account("anna")


def declare_directory(path: str, **values: object) -> str:
    return format_table("[[file]]", path=path, directory=True, **values)


@pytest.mark.parametrize(
    ("tables", "path", "codes"),
    [
        (ANNA, "/home/anna/.config/tool.conf", ["PVE562"]),
        (ANNA + declare_directory("/home/anna/bin", owner="root"), "/home/anna/bin/tool", ["PVE562"]),
        (ANNA + declare_directory("/home/anna", mode="0700"), "/home/anna/bin/tool", ["PVE562"]),
        (declare_directory("/srv/app", owner="app"), "/srv/app/etc/app.conf", ["PVE562"]),
        (declare_directory("/srv/app", mode="2775"), "/srv/app/etc/app.conf", ["PVE562"]),
        (ANNA, "/home/anna/.vimrc", []),
        (ANNA, "/home/annabel/bin/tool", []),
        (ANNA + declare_directory("/home/anna", owner="root"), "/home/anna/bin/tool", []),
        (declare_account("anna", nodes=["pve2"]), "/home/anna/bin/tool", []),
        (declare_directory("/srv/app", group="app", mode="0750"), "/srv/app/etc/app.conf", []),
    ],
)
def test_a_file_below_a_subdirectory_of_a_user_is_an_error(tables: str, path: str, codes: list[str]) -> None:
    file = format_table("[[file]]", path=path, content="x", nodes=["pve1"])
    loaded = load_description_text("x.toml", describe_small_cluster(target="pve-9") + tables + file)
    assert [one.code for one in loaded.diagnostics if not one.is_warning] == codes
