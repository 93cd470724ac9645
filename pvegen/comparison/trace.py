"""Traces lines of a built script back to the step, template and settings that produced them.

`pvegen trace` prints the result. A setting is either a key of the cluster description, such as cluster.timezone, or an
OS property, such as ssh.unit. The OS properties belong to the `Target`, the system that the nodes run. The code also
calls them facts, and it calls a template a snippet.

No source map is stored. Instead, the script is rendered again with a different value for each setting; such an altered
input is a variant. If another time zone changes line 200, then line 200 depends on cluster.timezone.

A script has this layout. Its lines are numbered from 1.

1. The header: the checksum, the help text and a self-check.
2. The body, from the line `node=...` on: the node's variables, and one shell function for each step. A comment above
   each function states the step's purpose (`why`).
3. The shared code: library functions that contain no data of the node, and are not traced to settings.
4. The last line, which calls `main`.

The header and the body are the node's own lines. The main template, script.sh, produces them and the last line; it
inserts the output of each step's template. `script.origins` says at which line each template's output starts, as in
[(1, "script.sh"), (190, "node/names.step.sh"), (204, "script.sh"), ...].
"""

import difflib
import os
import re
from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import pairwise
from typing import NamedTuple

from pvegen.comparison import variants as vary
from pvegen.comparison.variants import Leaf
from pvegen.compose import plan_node_script_by_index
from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.model.description import Description
from pvegen.document.source import Path
from pvegen.messages import catalogue
from pvegen.script import Step
from pvegen.shell import library
from pvegen.shell.layout import find_builtin_path, get_kind, is_shared_snippet
from pvegen.shell.render import Renderer
from pvegen.shell.snippets import SnippetError, read_builtin_file
from pvegen.shell.source_marks import SourceLine, match_lines_to_template_positions
from pvegen.targets import Target, Targets
from pvegen.targets.validation import SHAPE

# The first line of a shell function, such as "want_file() {".
_FUNCTION = re.compile(r"(?P<name>[a-z_][a-z0-9_]*)\(\) \{")

ChangedLines = dict[int, bool]
"""The script lines that one setting affects, by line number.

{200: True, 201: False} means that another value rewrites line 200, and that line 201 is missing with another value.
"""


class Influence(NamedTuple):
    """A description key or OS property that affects some lines of a script.

    - `name`: its name for users, such as "node[pve2].address" or "ssh.unit".
    - `sets`: True if the setting determines the text of these lines, and False if only whether they are present.
    - `leaf`: the path, declaration and value of a description key. It is None for an OS property.
    """

    name: str
    sets: bool
    leaf: Leaf | None = None


class Trace(NamedTuple):
    """The origin of a range of lines in a built script.

    - `step`, `title`, `why`: the enclosing step's name, title and purpose, or "" outside steps.
    - `snippet`: the template or the step's metadata file, relative to snippets/.
    - `snippet_line`: the line in that file, or 0 if unknown.
    - `function`: the enclosing shared shell function, or "".
    - `keys`, `facts`: the description keys and OS properties that affect the lines. Those that determine the text come
      first.
    """

    first: int
    last: int
    text: str
    step: str
    title: str
    why: str
    snippet: str
    snippet_line: int
    function: str
    keys: list[Influence]
    facts: list[Influence]


class Tracer:
    """Finds the templates and settings that produced given lines of one node's script.

    It renders the script once for each altered setting, and reuses the results for all lines.
    """

    def __init__(self, view: View, index: int, target: Target, renderer: Renderer | None = None) -> None:
        """Renders the script of the node at `index` in the description. Raises SnippetError."""
        self._view, self._index, self._target = view, index, target
        self._renderer = renderer or Renderer()
        self._plan = plan_node_script_by_index(view, target, index)
        self.script = self._renderer.render_script(self._plan)
        self.lines = self.script.text.split("\n")
        self._own_lines = self._renderer.render_node_lines(self._plan)
        self._source_lines: dict[str, dict[int, SourceLine]] = {}

    def list_steps(self) -> list[str]:
        """Returns the names of the script's steps, in order."""
        return [step.name for step in self._plan.steps]

    def find_step_lines(self, name: str) -> tuple[int, int]:
        """Returns the first and last line number of a step in the built script. Raises KeyError for an unknown step."""
        if name not in self.list_steps():
            raise KeyError(name)

        ranges = []
        for (start, snippet), (next_start, _) in pairwise(self.script.origins):
            if get_kind(snippet) == "step":
                ranges.append((start, next_start - 1))
        return ranges[self.list_steps().index(name)]

    def trace_lines(self, first: int, last: int) -> Trace:
        """Returns the origin of the lines from `first` to `last`, which must come from one snippet."""
        snippet = self.script.find_snippet_for_line(first)
        step = self._find_step_at_line(first) if get_kind(snippet) == "step" else ""
        printed_by, number = self._find_source_line(snippet, first) if first == last else (snippet, 0)
        if explained := self._find_step_explained_by(first):
            step = explained.name
            printed_by, number = self._find_source_of_purpose(explained)

        title, why = self._renderer.steps.describe(self._plan, step) if step else ("", "")
        influences = self._find_settings_affecting_lines(first, last)
        return Trace(
            first,
            last,
            "\n".join(self.lines[first - 1 : last]),
            step,
            title,
            why,
            printed_by,
            number,
            self._find_function_at_line(first) if is_shared_snippet(snippet) else "",
            keys=[influence for influence in influences if influence.leaf],
            facts=[influence for influence in influences if not influence.leaf],
        )

    def _find_step_at_line(self, line: int) -> str:
        """Returns the name of the step that contains a line, or ""."""
        for name in self.list_steps():
            first, last = self.find_step_lines(name)
            if first <= line <= last:
                return name
        return ""

    def _find_step_explained_by(self, line: int) -> Step | None:
        """Returns the step whose purpose a line states, in the comment above that step."""
        code_line = line
        while self.lines[code_line - 1].startswith("# ") and not self._find_step_at_line(code_line):
            code_line += 1
        name = self._find_step_at_line(code_line) if code_line > line else ""
        if not name:
            return None

        # A user's own script.sh may put other comments there, so all words of the line must occur in the purpose.
        _, why = self._renderer.steps.describe(self._plan, name)
        if not set(self.lines[line - 1].removeprefix("#").split()) <= set(why.split()):
            return None
        return next(step for step in self._plan.steps if step.name == name)

    def _find_source_of_purpose(self, step: Step) -> tuple[str, int]:
        """Returns the file and the line number that define a step's purpose.

        That is the line `why = "..."` of the step's metadata file. If the user overrides the text in a custom snippets
        folder, the result is the user's file, with the line number 0.
        """
        if custom_file := self._renderer.messages.find_custom_file(f"step.{step.snippet}.why"):
            return custom_file, 0
        file = find_builtin_path(f"steps/{step.snippet}.toml")
        lines = read_builtin_file(file).decode().split("\n")
        return file, next(number for number, text in enumerate(lines, 1) if text.startswith("why ="))

    def _find_function_at_line(self, line: int) -> str:
        """Returns the shared function that contains a line in its body or leading comment, or ""."""
        for number in range(line, 0, -1):
            if found := _FUNCTION.fullmatch(self.lines[number - 1]):
                return found["name"]
            if self.lines[number - 1] == "}" and number < line:
                break
        for text in self.lines[line - 1 :]:
            if found := _FUNCTION.fullmatch(text):
                return found["name"]
            if not text.startswith("#"):
                break
        return ""

    def _find_source_line(self, snippet: str, line: int) -> tuple[str, int]:
        """Returns the template file and line number that produced a line of the built script.

        The file may be one that another template includes. The line number is 0 if unknown. All lines of a multi-line
        value are attributed to the template line that inserts the value.
        """
        # Library files are no templates: their functions are copied into the script unchanged.
        if get_kind(snippet) == "library":
            return snippet, library.find_source_line(snippet, self.lines, line - 1)
        file = snippet if is_shared_snippet(snippet) else "script.sh"
        if file not in self._source_lines:
            self._source_lines[file] = self._map_source_lines(file)
        found = self._source_lines[file].get(line)
        return (found.snippet, found.number) if found else (snippet, 0)

    def _map_source_lines(self, file: str) -> dict[int, SourceLine]:
        """Maps line numbers of the script to template lines, for one shared file or for the node-specific code.

        The template `file` is rendered again, with a tag on each output line that names its template line. That output
        is then matched with the script's lines by text.
        """
        if file == "script.sh":
            last = len(self.lines) - 1  # the call of main, after the shared code
            numbers = [*range(1, len(self._own_lines) + 1), last]
            texts = [*self._own_lines, self.lines[last - 1]]
        else:
            start = next(first for first, snippet in self.script.origins if snippet == file)
            end = next(first for first, _ in self.script.origins if first > start)
            numbers = list(range(start, end))
            texts = self.lines[start - 1 : end - 1]
        try:
            printed = self._renderer.render_with_source_positions(self._plan, file)
        except SnippetError:  # a user's template processes its output in a way that breaks the tags
            return {}
        return dict(zip(numbers, match_lines_to_template_positions(texts, printed), strict=False))

    def _find_settings_affecting_lines(self, first: int, last: int) -> list[Influence]:
        if first > len(self._own_lines):  # the shared code, or the last line
            return []

        influences = []
        for influence, changed in self._lines_by_setting:
            sets_text = [sets for line, sets in changed.items() if first <= line <= last]
            if sets_text:
                influences.append(influence._replace(sets=any(sets_text)))
        return sorted(influences, key=lambda influence: not influence.sets)

    @cached_property
    def _lines_by_setting(self) -> list[tuple[Influence, ChangedLines]]:
        return [*self._map_description_keys_to_script_lines(), *self._map_os_properties_to_script_lines()]

    def _map_description_keys_to_script_lines(self) -> Iterator[tuple[Influence, ChangedLines]]:
        description = self._view.description
        for leaf in vary.list_leaf_keys(description):
            # Only the target's name is altered here. Its properties are traced one by one, in another method.
            if leaf.path == ("cluster", "target"):
                renamed_target = Target("another", self._target.title, self._target.data)
                variants = [(vary.copy_with_value(description, leaf.path, "another"), renamed_target)]
            elif self._can_affect_node(leaf):
                descriptions = vary.generate_description_variants(description, leaf)
                variants = [(variant, self._target) for variant in descriptions]
            else:
                continue
            influence = Influence(format_key_path(leaf.path, description), sets=False, leaf=leaf)
            yield influence, self._find_lines_changed_by_variants(variants)

    def _can_affect_node(self, leaf: Leaf) -> bool:
        """Returns whether a description key might affect this node's script. Unset keys of other nodes cannot."""
        is_of_other_node = leaf.path[0] == "node" and leaf.path[1] != self._index
        is_set = leaf.value is not None and leaf.value != leaf.key.default
        return is_set or not is_of_other_node

    def _map_os_properties_to_script_lines(self) -> Iterator[tuple[Influence, ChangedLines]]:
        description = self._view.description
        retitled = Target(self._target.name, self._target.title + "x", self._target.data)
        yield Influence("title", sets=False), self._find_lines_changed_by_variants([(description, retitled)])
        for section, keys in SHAPE.items():  # the names of all OS properties, by section
            for key in keys:
                variants = (
                    (description, changed) for changed in vary.generate_os_property_variants(self._target, section, key)
                )
                yield Influence(f"{section}.{key}", sets=False), self._find_lines_changed_by_variants(variants)

    def _find_lines_changed_by_variants(self, variants: Iterable[tuple[Description, Target]]) -> ChangedLines:
        """Renders the node's script with each altered set of settings, and returns the lines that ever change."""
        changed: ChangedLines = {}
        for description, target in variants:
            try:
                plan = plan_node_script_by_index(derive_cluster_settings(description), target, self._index)
                if plan == self._plan:
                    continue
                lines = self._renderer.render_node_lines(plan)
            except ValueError, KeyError, SnippetError:  # this variant is invalid
                continue
            for line, sets in _diff_header_and_body(self._own_lines, lines).items():
                changed[line] = changed.get(line, False) or sets
        return changed


def format_settings_behind_lint_finding(
    views: list[View], node: str, line: int, site: str | os.PathLike[str] | None, targets: Targets
) -> str:
    """Returns a note to append to a ShellCheck finding, naming the settings that produced the line, or "" if none.

    `views` are the clusters of the build, and `site` is the user's folder of custom templates, if any.
    """
    view = next(view for view in views if view.node(node))
    index = next(candidate.index for candidate in view.nodes if candidate.name == node)
    tracer = Tracer(view, index, targets.load(view.description.cluster.target), Renderer(site))
    traced = tracer.trace_lines(line, line)
    names = [influence.name for influence in (*traced.keys, *traced.facts) if influence.sets]
    return " " + catalogue.format_message("review", "finding", names=", ".join(names)) if names else ""


def _diff_header_and_body(old: list[str], new: list[str]) -> ChangedLines:
    """Returns the lines that differ between two versions of a script.

    The header and the body are compared separately, because the header repeats values of the body.
    """
    old_start, new_start = _find_body_start(old), _find_body_start(new)
    in_header = find_differing_lines(old[:old_start], new[:new_start])
    in_body = find_differing_lines(old[old_start:], new[new_start:])
    return in_header | {old_start + line: sets for line, sets in in_body.items()}


def _find_body_start(lines: list[str]) -> int:
    return next((index for index, line in enumerate(lines) if line.startswith("node=")), 0)


def find_differing_lines(old: list[str], new: list[str]) -> ChangedLines:
    """Returns the numbers (from 1) of the lines in `old` that are changed or missing in `new`.

    Each number maps to True if the line was replaced by exactly one other line, and otherwise to False.
    """
    # difflib is slow, so it gets only the lines between the common start and the common end.
    start = 0
    while start < min(len(old), len(new)) and old[start] == new[start]:
        start += 1
    end = 0
    while end < min(len(old), len(new)) - start and old[-1 - end] == new[-1 - end]:
        end += 1
    old_middle, new_middle = old[start : len(old) - end], new[start : len(new) - end]

    changed = {}
    for tag, old_from, old_to, new_from, new_to in difflib.SequenceMatcher(
        None, old_middle, new_middle, autojunk=False
    ).get_opcodes():
        if tag in ("replace", "delete"):
            is_line_by_line = tag == "replace" and old_to - old_from == new_to - new_from
            for index in range(old_from, old_to):
                changed[start + index + 1] = is_line_by_line
    return changed


def format_key_path(path: Path, description: Description) -> str:
    """Formats a key path for users, such as node[pve2].vlan[1].id.

    Tables other than nodes, files and Ceph pools are numbered from 1.
    """
    words: list[str] = []
    for i, part in enumerate(path):
        if isinstance(part, int):
            name = description.node[part].name if path[0] == "node" and i == 1 else str(part + 1)
            if path[:i] == ("ceph", "pool"):
                name = description.ceph.pool[part].name
            if path[:i] == ("file",):
                name = description.file[part].path
            words[-1] += f"[{name}]"
        else:
            words.append(part)
    return ".".join(words)
