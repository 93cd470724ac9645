"""Selects the files that git gets with `commit_scripts = false`.

Independent changes must merge, so these files have no checksum that depends on the description. They determine all
other built files nevertheless: the manifest has the description, and parts/VERSION identifies pvegen itself.
"""

from collections.abc import Iterable, Mapping

from pvegen import __version__
from pvegen.output import collapsed, parts
from pvegen.script import Script
from pvegen.shell.layout import hash_own_files
from pvegen.shell.render import Renderer


def render_version_file() -> bytes:
    """Returns parts/VERSION, with pvegen's version and the checksum of its own files."""
    return f"pvegen {__version__}\nfiles {hash_own_files()}\n".encode()


def select_reviewed_files(
    files: Mapping[str, bytes], nodes: Iterable[str], customized: Iterable[str]
) -> dict[str, bytes]:
    """Returns the built files that a reviewer reads. `customized` are the shared files with the site's text."""
    names = [*map(parts.get_own_part_name, nodes), *customized]
    return {name: files[name] for name in names} | {collapsed.VERSION: render_version_file()}


def list_customized_parts(files: Mapping[str, bytes], plans: Iterable[Script]) -> list[str]:
    """Returns the shared parts among the built `files` that pvegen would not build without the custom snippets."""
    renderer = Renderer()
    scripts = [renderer.render_script(plan) for plan in plans]
    builtin_contents = set(parts.split_scripts_into_part_files(scripts).values())
    # A custom step can call a chapter that no built-in step of these scripts needs.
    builtin_contents |= {chapter.text.encode() for script in scripts for chapter in script.runtime.chapters}
    return [name for name in collapsed.list_shared_parts(files) if files[name] not in builtin_contents]
