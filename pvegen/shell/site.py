"""Checks a custom snippets folder: its version, and that pvegen would use all its files.

Each file must override a built-in snippet or be included by another one. Without this check, a file with a misspelled
name would be ignored silently.

A snippet is a template of shell code, and `site` is the user's folder of them. For example, its file steps/time.sh
overrides the template of the step "time".
"""

import re
from collections.abc import Iterator
from pathlib import Path

lazy import jinja2
lazy from jinja2 import meta

from pvegen import __version__
from pvegen.messages import catalogue
from pvegen.messages.diagnostic import VerbatimText
from pvegen.shell.layout import find_snippets_folder, map_overridable_names
from pvegen.shell.snippets import FOLDERS, list_folder, list_snippet_files
from pvegen.support import textfile
from pvegen.support.spelling import find_closest_match
lazy from pvegen.shell.templates import SYNTAX

# Messages are overridden by key, so all these files are used.
_MESSAGE_FILE = re.compile(r"messages/en(?:/[^/]+)?\.toml")
_MAX_VERSION_SIZE = 1024


def require_current_version(site: Path) -> None:
    """Raises UserError if a folder replaces built-in shell code, and its file VERSION does not name this release."""
    built_in = map_overridable_names()
    copies = sorted(name for name in list_snippet_files(str(site)) if name.endswith(".sh") and name in built_in)
    if not copies:
        return
    file = site / "VERSION"
    try:
        version = textfile.read_text_file(str(file), _MAX_VERSION_SIZE).strip()
    except FileNotFoundError:
        version = ""
    except (OSError, ValueError) as error:
        why = getattr(error, "strerror", None) or error
        raise catalogue.make_user_error("build", "site", path=site, why=f"{file.name}: {why}") from error
    if version == __version__:
        return

    pairs = [f"  {site / name}: {Path(find_snippets_folder(), built_in[name])}" for name in copies]
    found = catalogue.format_message("build", "copied_from" if version else "no_version", version=version)
    files = VerbatimText("\n".join(map(catalogue.escape_unprintable, pairs)))
    raise catalogue.make_user_error(
        "build", "other_version", path=site, found=found, version=__version__, files=files, file=file
    )


def find_unused_snippets(site: Path) -> list[str]:
    """Returns one message line for each unused file in a custom snippets folder."""
    names = sorted(_list_snippet_paths(site))
    usable = {*map_overridable_names(), "messages/en.toml", *filter(_MESSAGE_FILE.fullmatch, names)}
    included = _find_included_snippets(site, names)

    problems = []
    for name in names:
        path = site / name
        if path.is_dir() and name not in usable:
            continue
        if not path.is_file():
            problems.append(catalogue.format_message("build", "unused_kind", name=name))
        elif name not in usable and name not in included:
            near = find_closest_match(name, sorted(usable))
            shown = catalogue.escape_unprintable(name)
            problems.append(catalogue.format_message("build", "unused_near", name=name, near=near) if near else shown)
    return problems


def find_misplaced_snippets(site: Path) -> dict[str, str]:
    """Maps each file in an unknown subfolder that is named like a snippet to the path at which it would be used.

    Such subfolders may hold anything else, also older versions of snippets that are in their right place.
    """
    usable = {name.rpartition("/")[2]: name for name in (*map_overridable_names(), "messages/en.toml")}
    included = _find_included_snippets(site, sorted(_list_snippet_paths(site)))
    misplaced = {}
    for path in sorted([*site.glob("*/*"), *site.glob("*/*/*")]):
        name = path.relative_to(site).as_posix()
        right_name = usable.get(path.name.replace(".step.", "."))
        if right_name is None or name in included or name.startswith(".") or name.partition("/")[0] in FOLDERS:
            continue
        is_built = (path.parent / "SHA256SUMS").exists()  # a build has auxiliary scripts with these names
        if not is_built and not (site / right_name).exists():
            misplaced[name] = right_name
    return misplaced


def _list_snippet_paths(folder: Path) -> Iterator[str]:
    """Yields the relative paths of top-level .sh files and of all non-hidden entries in the snippet subfolders."""
    todo = [name for name in list_folder(str(folder)) if name in FOLDERS or name.endswith(".sh")]
    while todo:
        name = todo.pop()
        yield name
        if (folder / name).is_dir():
            todo += [f"{name}/{entry}" for entry in list_folder(str(folder / name)) if not entry.startswith(".")]


def _find_included_snippets(site: Path, names: list[str]) -> set[str]:
    """Returns the snippets that custom snippets include. Syntax errors are reported later, during rendering."""
    environment = jinja2.Environment(**SYNTAX)
    included: set[str] = set()
    for name in names:
        if not (site / name).is_file() or name.startswith("messages/"):
            continue
        try:
            parsed = environment.parse(textfile.read_text_file(str(site / name)))
        except jinja2.TemplateError, ValueError:
            continue
        for used in meta.find_referenced_templates(parsed):
            if used is None:  # a computed name could be any file
                return set(names)
            included.add(used)
    return included
