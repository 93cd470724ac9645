"""What a description is compared with: what a folder was built of, another file, or a revision of git."""

from __future__ import annotations

import subprocess
from pathlib import Path
from typing import NamedTuple

from pvegen import __version__
from pvegen.catalogue import escape_unprintable, make_user_error
from pvegen.describe.derivation.views import View, derive_view
from pvegen.describe.document.source import Source
from pvegen.describe.load import LoadResult, load_description_text
from pvegen.describe.parsing.converter import convert_to_description
from pvegen.git import run_git
from pvegen.output.manifest import hash_description
from pvegen.plan import Script, plan_scripts
from pvegen.review import built_folder as beside
from pvegen.review.parts import PartChanges, compare_script_parts
from pvegen.shell.render import RenderedScript, Renderer
from pvegen.targets import Targets


class Baseline(NamedTuple):
    """The earlier cluster.

    name: how it is called; view: None where it was not there yet; version: the pvegen
    that built it, "" where nothing was built; scripts: those whose bytes this pvegen
    makes otherwise of the very same cluster; parts: in which of their two parts; plans: what they were made of.
    """

    name: str
    view: View | None
    version: str = ""
    scripts: tuple[str, ...] = ()
    parts: PartChanges | None = None
    plans: tuple[Script, ...] = ()


def load_built_baseline(output: Path, cluster: str, targets: Targets, snippets: Path | None) -> Baseline:
    """What `output`/`cluster` was built of, as its manifest says; Refused where it says nothing."""
    folder = beside.open_built_folder(output / cluster)
    facts = {"path": folder.place, "version": folder.manifest.version}
    stated = folder.manifest.stated
    if stated is None:
        raise make_user_error("review", "not_stated", **facts)
    converted = convert_to_description(Source(str(folder.place), ""), stated)
    view = derive_view(converted.description)
    if converted.mistakes or view.description.cluster.target not in targets.list_names():
        raise make_user_error("review", "unknown_state", **facts)
    if hash_description(view) != folder.manifest.digest and folder.manifest.version == __version__:
        raise make_user_error("review", "edited_manifest", **facts)
    renderer = Renderer(snippets)
    plans = plan_scripts(view, targets.load(view.description.cluster.target))
    scripts = [renderer.render_script(one) for one in plans]
    otherwise, name = tuple(_find_differing_scripts(folder, scripts)), escape_unprintable(str(folder.place))
    made = {f"{script.node}.sh": script.text for script in scripts}
    built = {name: path.read_text("utf-8", "replace") for name in made if (path := folder.place / name).is_file()}
    return Baseline(name, view, folder.manifest.version, otherwise, compare_script_parts(built, made), tuple(plans))


def _find_differing_scripts(folder: beside.BuiltFolder, scripts: list[RenderedScript]) -> list[str]:
    """The scripts that are not what this pvegen makes of the same cluster."""
    import hashlib

    digests = {f"{script.node}.sh": hashlib.sha256(script.text.encode()).hexdigest() for script in scripts}
    return [file for file, digest in digests.items() if folder.get_recorded_checksum(file) != digest]


def load_description_at_revision(path: str, revision: str, targets: Targets) -> LoadResult | None:
    """A description as a revision of git has it, None where it was not there yet; Refused for no revision."""
    place = Path(path)
    done = _run_git_beside(place, "show", "--end-of-options", f"{revision}:./{place.name}")
    tree = f"{revision}^{{tree}}"
    if (
        done.returncode
        and not _run_git_beside(place, "rev-parse", "--verify", "-q", "--end-of-options", tree).returncode
    ):
        return None
    if done.returncode:
        why = done.stderr.decode(errors="replace").strip().split("\n")[0]
        raise make_user_error("review", "no_revision", what=f"{revision}:{path}", why=why)
    return load_description_text(f"{revision}:{path}", done.stdout, targets)


def _run_git_beside(place: Path, *words: str) -> subprocess.CompletedProcess[bytes]:
    """A call of git in the folder of a file; Refused where git cannot be run."""
    try:
        return run_git(place.parent, *words)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise make_user_error("review", "no_git", why=error) from error
