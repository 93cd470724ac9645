"""A rendered node script, and the template from which each of its lines comes."""

from collections.abc import Iterator
from typing import NamedTuple, TypedDict

from pvegen.shell import quote, site_code
from pvegen.shell.chapters import Chapter
from pvegen.shell.index import format_index
from pvegen.shell.pieces import Piece
from pvegen.shell.runtime import END, Runtime

# The help lists its commands indented. It is followed by the self-check.
_FIRST_HELP_LINE, _SELF_CHECK_END = "\n#   ", "\nset -u\n\n"
_EMPTY_LINE = "\n\n"


class RenderedStep(TypedDict):
    """A step as snippets/script.sh reads it. `text` is its shell function, and `title_word` its quoted title.

    - `of_cluster`: whether one node applies the step for the whole cluster.
    - `is_batched`: whether the step may run its Proxmox VE commands through helper processes.
    - `undoes_files`, `undoes_units`: whether a rollback on a cluster member reverts its files, and its systemd units.
    - `why`: its purpose, which becomes the comment above its function.
    """

    name: str
    of_cluster: bool
    is_batched: bool
    undoes_files: bool
    undoes_units: bool
    function: str
    snippet: str
    text: quote.Sh
    title: quote.Data
    title_word: quote.Sh
    why: quote.Data


class RenderedScript(NamedTuple):
    """A rendered node script.

    - `head`: everything above the shared code: the title, the help, the self-check, a summary and the node's own part.
    - `own`: the same code without its quoted data.
    - `chapters`: the optional shell modules that follow it and the index.
    - `runtime`: the shell library that all scripts share.
    - `origins`: (first line, template file) pairs, in ascending order.
    - `site_scripts`: where the code of each [[step]] is.
    """

    node: str
    head: str
    own: str
    chapters: list[Chapter]
    runtime: Runtime
    origins: list[tuple[int, str]]
    site_scripts: tuple[site_code.SiteScript, ...] = ()

    @property
    def text(self) -> str:
        """The complete text of the script."""
        return "".join([self.head, *list_shared_texts(self.chapters, self.runtime)])

    def split_head(self) -> tuple[str, str, str, str]:
        """Splits `head` into the title, the help with the self-check, the summary, and the node's own part."""
        start = self.head.index(_FIRST_HELP_LINE) + 1
        summary = self.head.index(_SELF_CHECK_END) + len(_SELF_CHECK_END)
        own = self.head.index(_EMPTY_LINE, summary) + len(_EMPTY_LINE)
        return self.head[:start], self.head[start:summary], self.head[summary:own], self.head[own:]

    def find_snippet_for_line(self, line: int) -> str:
        """Returns the name of the snippet that produced a line of the script."""
        origin = "script.sh"
        for first_line, snippet in self.origins:
            if first_line > line:
                break
            origin = snippet
        return origin


def list_shared_texts(chapters: list[Chapter], runtime: Runtime) -> list[str]:
    """Returns the texts that follow the head of a script. They are large, so callers avoid joining them twice."""
    return [format_index(chapters), *(chapter.text for chapter in chapters), runtime.text, END]


def find_step_line_numbers(head: str, steps: list[RenderedStep]) -> Iterator[tuple[int, str]]:
    """Finds where each step begins and ends in a rendered script, and yields (line number, template file) pairs.

    A step's first line is paired with its template. The line after the step is paired with the main template,
    script.sh.
    """
    position, line = 0, 1
    for step in steps:
        start = head.find(step["text"], position)
        line += head.count("\n", position, start)
        yield line, step["snippet"]
        position = start + len(step["text"])
        line += step["text"].count("\n")
        yield line, "script.sh"


def find_shared_file_line_numbers(line: int, pieces: list[Piece]) -> Iterator[tuple[int, str]]:
    """Yields (first line number, file name) for each shared shell file in a script. The first file starts at `line`.

    A final pair assigns the remaining lines to the main template, script.sh.
    """
    for piece in pieces:
        yield line, piece.name
        line += piece.lines
    yield line, "script.sh"
