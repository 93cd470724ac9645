"""Clusters that are formed once and saved. A scenario boots a copy of the saved disks of all nodes.

A state consists of the disks of cleanly shut down nodes. Its name is derived from all of its inputs: the scripts,
the layers and the recipe below. `recipe` declares a state that needs no scripts, or that continues another.
"""

import inspect
import json
import shutil
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType

from sandbox import workdir
from scripts.nodes import PASSWORD, get_bail_reason

from . import real
from .cluster import Lab, make_base_layers
from .node import Node

Form = Callable[[Lab], None]


@dataclass(frozen=True)
class Recipe:
    """The inputs of a saved state, apart from the description, the layers and the code of its form."""

    base: Form | None = None
    scripts: bool = True
    lab: type[Lab] = Lab


_RECIPES: dict[Form, Recipe] = {}


def recipe(*, base: Form | None = None, scripts: bool = True, lab: type[Lab] = Lab) -> Callable[[Form], Form]:
    """Decorates a form.

    base: the form gets running nodes in this saved state, instead of fresh ones.
    scripts: False if the form runs no node script. Its state is then reused when the scripts change.
    lab: the class of the lab that the form gets.
    """

    def register(form: Form) -> Form:
        _RECIPES[form] = Recipe(base, scripts, lab)
        return form

    return register


def fresh(lab: Lab) -> None:
    """Leaves the nodes freshly installed."""


def prepared(lab: Lab) -> None:
    """Creates the cluster on the first node, and prepares the others to join it."""
    first, *others = lab.node
    with ThreadPoolExecutor() as pool:
        early = {name: pool.submit(lab.apply, name) for name in others}
        lab.apply(first).expect(0)
        for name, done in early.items():
            if "cannot log in to" not in get_bail_reason(
                done.result()
            ):  # it ran during the first node's network change
                lab.prepare(name)


def formed(lab: Lab) -> None:
    """Forms a cluster of all nodes of the description, joining one after the other."""
    prepared(lab)
    for name in list(lab.node)[1:]:
        lab.join(name, lab.member(name))
    if lab.view.is_cluster:
        lab.until_whole()


@recipe(scripts=False)
def formed_by_pvecm(lab: Lab) -> None:
    """All nodes are in the cluster, joined through the API as in the web interface, with one link. No script has run."""
    first, *others = lab.node
    address = {name: str(lab.view_of(name).main.address.ip) for name in lab.node}
    cluster = lab.view.description.cluster.name
    lab[first].run(["pvecm", "create", cluster, "--link0", address[first]], timeout=120).check()
    lab.until_whole(first)
    answers = {"(yes/no": "yes", "assword": PASSWORD}
    for count, name in enumerate(others, 2):
        lab.until(lambda: _passes_quorum_check(lab[first]), "the first node accepts a join")
        lab[name].run(["pvecm", "add", address[first], "--link0", address[name]], answers=answers, timeout=120).check()
        lab.until_whole(*list(lab.node)[:count])


def _passes_quorum_check(node: Node) -> bool:
    """Proxmox VE tests the mode of this link (check_cfs_quorum). FUSE caches it, so it can lag behind .members."""
    return node.run("stat -c %A /etc/pve/local").stdout.startswith("lrw")


def state(text: str, form: Form = formed, names: Sequence[str] = ()) -> dict[str, Path]:
    """Returns {node: its disk} for the nodes NAMES (all by default) of a description, after FORM has run on them.

    The result is for Lab(..., state=...). The first call creates the state, which takes as long as FORM.
    """
    needs = _RECIPES.get(form, Recipe())
    base = state(text, needs.base, names) if needs.base else {}
    lab = needs.lab(text, names, state=base)
    root = real.find_root()
    # Only the names of the lab's own folders count, so that checkouts can share one lab folder through links.
    parts: list[str | bytes] = [form.__name__, text, *names, root.fingerprint if root else ""]
    parts += [layer.name for layer in make_base_layers(lab.system)]
    parts += sorted({folder.parent.name for folder in base.values()})
    parts += lab.scripts.values() if needs.scripts else []
    parts += [Path(__file__).read_bytes(), *(Path(inspect.getfile(one)).read_bytes() for one in _list_modules(form))]
    path = (
        workdir.get_folder("states")
        / f"{form.__name__}-{len(names) or len(lab.scripts)}-{workdir.compute_digest(parts)}"
    )
    with workdir.hold_lock(path.name):
        if not path.exists():
            _make(path, lab, form, base)
    return {folder.name: folder for folder in path.iterdir() if folder.is_dir()}


def _list_modules(form: Form) -> list[ModuleType]:
    """Returns the module of a form and the lab modules that it uses."""
    own = inspect.getmodule(form)
    assert own is not None
    if own.__name__ == __name__:
        return []
    return [own, *(one for one in vars(own).values() if inspect.ismodule(one) and one.__package__ == __package__)]


def _make(path: Path, lab: Lab, form: Form, base: dict[str, Path]) -> None:
    new = path.with_suffix(".new")
    shutil.rmtree(new, ignore_errors=True)
    new.mkdir()
    start = time.monotonic()
    try:
        with lab:
            form(lab)
            lab.stop(*lab.node)
            for name, node in lab.node.items():
                (new / name).mkdir()
                if base:
                    (new / name / "base").symlink_to(Path("../..", base[name].parent.name, name))
                for part in ("upper",) if base else ("upper", "own"):
                    (node.folder / part).rename(new / name / part)
                    (node.folder / part).mkdir()
                for file in lab.list_data_disks(name):
                    file.rename(new / name / file.name)
        (new / "made.json").write_text(json.dumps({"seconds": round(time.monotonic() - start, 1)}))
        new.rename(path)
    finally:
        shutil.rmtree(new, ignore_errors=True)
