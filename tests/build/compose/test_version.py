"""Two builds that report the same pvegen version must contain the same runtime."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from history import LAST_RELEASE, build_with_release

from pvegen import __version__


def has_unversioned_runtime_change(old: str, new: str) -> bool:
    """Returns whether two scripts have different runtimes under the same version number."""
    old_runtime, new_runtime = (script.partition("\n# RUNTIME ")[2] for script in (old, new))
    return old_runtime != new_runtime and old_runtime.split()[0] == new_runtime.split()[0]


@pytest.mark.not_quick
@pytest.mark.parametrize("target", ["alt-p8", "pve-9"])
def test_a_changed_runtime_has_a_new_version(target: str, tmp_path: Path) -> None:
    description = workstation.describe_small_cluster(target=target, nodes=["pve1"])
    released = build_with_release(LAST_RELEASE, description)["pve1"]
    current = workstation.render_scripts(workstation.load_view_from_text(description, tmp_path))[0].text
    assert not has_unversioned_runtime_change(released, current), (
        f"the runtime differs from that of release {__version__}: raise __version__ in pvegen/__init__.py"
    )


@pytest.mark.not_quick
def test_an_unversioned_change_is_detected(tmp_path: Path) -> None:
    script = workstation.render_scripts(
        workstation.load_view_from_text(workstation.describe_small_cluster(nodes=["pve1"]), tmp_path)
    )[0].text
    changed = script.replace("\nmain() {\n", "\nmain() {\n    :\n")
    assert has_unversioned_runtime_change(script, changed)
    assert not has_unversioned_runtime_change(script, script)
    assert not has_unversioned_runtime_change(script, workstation.replace_version(changed.encode(), "99.0.0").decode())
