"""Decides which built files a pull request shows, and renders the files that tell git about it.

Each node script is also stored as several files in parts/ (see parts.py). A built file is in one of three groups:

- Visible: a node's own parts, such as parts/node-pve1.sh, and any code that the user's custom templates (the site's
  snippets) have changed. Reviewers read these.
- pvegen's own code: the shared parts, and helper scripts such as update.sh. It is trusted like a package. parts/VERSION
  has the version and the checksum of the shared parts, like a lock file.
- Repeating: files whose content is also in other files, such as the assembled pve1.sh.

The last two groups are collapsed: .gitattributes marks them as generated, so that the forges fold their diffs.
With `commit_scripts = false` in the description, they are not committed at all (see reviewed.py). Only the manifest is
then collapsed, so that a file from `git add -f` stays visible.
"""

import hashlib
import re
from collections.abc import Iterable, Mapping

from pvegen.compat.output.gitattributes import list_earlier_rule_sets, render_record_rules, upgrade_first_rule
from pvegen.output.manifest import MANIFEST
from pvegen.output.parts import GIT_FILE_HEADER, GITATTRIBUTES, PARTS
from pvegen.support.textfile import normalize_text_bytes

VERSION = f"{PARTS}/VERSION"
HELPER_SCRIPTS = ("all_nodes.sh", "dead_cluster.sh", "install_pve.sh", "qdevice_host.sh", "update.sh")

_OWN_PARTS = (f"{PARTS}/title-", f"{PARTS}/node-")
_COLLAPSE, _SHOW = "linguist-generated gitlab-generated", "-linguist-generated -gitlab-generated"
# Any number of lines such as "/update.sh -linguist-generated -gitlab-generated".
_SHOW_RULES = re.compile(rf"(?:/[\w./-]+ {_SHOW}\n)*".encode())

# Gitea and Forgejo label everything in a folder named dist as vendored, which means third-party code.
SHOW_EVERYTHING = GIT_FILE_HEADER + f"* -text diff -linguist-vendored {_SHOW}\n".encode()
"""The start of each .gitattributes file. Up to version 0.13.0, that for `commit_scripts = false` had no more rules."""
ATTRIBUTES_WITHOUT_SCRIPTS = SHOW_EVERYTHING + f"/{MANIFEST} {_COLLAPSE}\n".encode()
"""The .gitattributes file for `commit_scripts = false`."""


def commits_only_visible_files(files: Mapping[str, bytes]) -> bool:
    """Returns whether the files of a cluster's folder were built for `commit_scripts = false`."""
    content = upgrade_first_rule(normalize_text_bytes(files.get(GITATTRIBUTES, b"")), GIT_FILE_HEADER)
    starts = (ATTRIBUTES_WITHOUT_SCRIPTS, SHOW_EVERYTHING + render_record_rules(nodes=()))
    return content == SHOW_EVERYTHING or content.startswith(starts)


def list_repeating_files(nodes: Iterable[str]) -> list[str]:
    """Returns the built files whose content repeats that of other files."""
    return [*(f"{node}.sh" for node in sorted(nodes)), "runbook.html"]


def list_shared_parts(files: Iterable[str]) -> list[str]:
    """Returns the parts that hold shared code, sorted by name."""
    parts = (name for name in files if name.startswith(f"{PARTS}/") and name.endswith(".sh"))
    return sorted(name for name in parts if not name.startswith(_OWN_PARTS))


def render_version_file(version: str, files: Mapping[str, bytes]) -> bytes:
    """Returns the pvegen version and the checksum of all shared parts, as `sha256sum` prints it for a pipe."""
    checksum = hashlib.sha256(b"".join(files[name] for name in list_shared_parts(files))).hexdigest()
    return f"pvegen {version}\n{checksum}  -\n".encode()


def render_gitattributes(nodes: Iterable[str], customized: Iterable[str] = ()) -> bytes:
    """Returns the .gitattributes file of a cluster's folder. `customized` are the files with the site's text."""
    collapsed = [*HELPER_SCRIPTS, f"{PARTS}/*.list", f"{PARTS}/*.sh"]
    visible = [*(f"{prefix}*.sh" for prefix in _OWN_PARTS), *sorted(customized)]
    return (
        _render_rules_for_repeating_files(nodes) + _render_rules(collapsed, _COLLAPSE) + _render_rules(visible, _SHOW)
    )


def is_built_gitattributes(content: bytes, nodes: Iterable[str]) -> bool:
    """Returns whether a build for these nodes can have written a .gitattributes file."""
    nodes = list(nodes)
    content = upgrade_first_rule(content, GIT_FILE_HEADER)
    if content in (ATTRIBUTES_WITHOUT_SCRIPTS, SHOW_EVERYTHING, SHOW_EVERYTHING + render_record_rules(nodes)):
        return True
    # Up to version 0.6.0, nothing else was collapsed.
    if content == _render_rules_for_repeating_files(nodes):
        return True

    # The rules that show customized files follow the fixed ones.
    current = render_gitattributes(nodes)
    starts = [current, *list_earlier_rule_sets(current)]
    return any(content.startswith(start) and _SHOW_RULES.fullmatch(content, len(start)) for start in starts)


def render_gitignore(nodes: Iterable[str]) -> bytes:
    """Returns a .gitignore file that keeps the repeating files out of the repository."""
    return GIT_FILE_HEADER + "".join(f"/{name}\n" for name in list_repeating_files(nodes)).encode()


def _render_rules_for_repeating_files(nodes: Iterable[str]) -> bytes:
    """Returns the start of .gitattributes.

    The first rule overrides attributes from parent folders. It also sets `diff`, so that a null byte cannot make git
    hide a part as binary. Collapsed files keep their text diff too: with `-diff`, `git apply` rejects the patch.
    `-text` keeps `core.autocrlf` from converting the line endings, even if no other .gitattributes is committed.
    """
    return SHOW_EVERYTHING + _render_rules(list_repeating_files(nodes), _COLLAPSE)


def _render_rules(patterns: Iterable[str], attributes: str) -> bytes:
    return "".join(f"/{pattern} {attributes}\n" for pattern in patterns).encode()
