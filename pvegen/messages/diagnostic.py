"""Diagnostics: the errors and warnings found in a description. Their texts are in `messages/`."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from pvegen.document.source import Path, Place, Source
from pvegen.messages.files import read_english_errors


def is_warning(code: str) -> bool:
    """Returns whether a diagnostic code is a warning (PVE900 and above) rather than an error."""
    return code >= "PVE9"


@dataclass(eq=False)
class Diagnostic:
    """An error or warning in a cluster description: its name, its position and the values for its message.

    - `error_name`: its entry in the message catalogue.
    - `path`: the TOML key that it concerns.
    - `part`: what to underline: "key", "value", or "file" for the whole file.
    - `inside`: a character range within a string value.
    - `facts`: the values for the placeholders of its message.
    - `place`: the position, if the text is not valid TOML and therefore has no keys.
    - `merged_path`: after `move_to_origin`, the key in the description that is merged with its included files.
    """

    error_name: str
    source: Source
    path: Path = ()
    part: str = "value"
    inside: tuple[int, int] | None = None
    facts: dict[str, Any] = field(default_factory=dict)
    place: Place | None = None
    merged_path: Path = ()

    @property
    def code(self) -> str:
        """The code by which users know this error, such as PVE104."""
        return str(read_english_errors()[self.error_name]["code"])

    @property
    def is_warning(self) -> bool:
        """Whether this is a warning, which does not stop a build."""
        return is_warning(self.code)

    @property
    def is_build_only(self) -> bool:
        """Whether this error is ignored in a baseline, because an earlier release accepted such a description."""
        return bool(read_english_errors()[self.error_name].get("build_only"))

    def move_to_origin(self) -> None:
        """Makes this diagnostic and its references point to the files in which their keys are written."""
        for name, fact in self.facts.items():
            if isinstance(fact, LineReference) and fact.source is None:
                source, path = self.source.find_origin(fact.path)
                self.facts[name] = LineReference(path, fact.part, source)
        self.merged_path = self.path
        self.source, self.path = self.source.find_origin(self.path)


class LineReference(NamedTuple):
    """A reference to another TOML key. An error message shows it as that key's line number.

    `source` is the key's file, if it may differ from that of the diagnostic.
    """

    path: Path
    part: str = "value"
    source: Source | None = None


class GlossaryTerm(str):
    """A term in an error message that is translated through the [words] table of the message catalogue."""

    __slots__ = ()


class VerbatimText(str):
    """Text in a message that the user may copy. It is not shortened, and its line breaks are kept."""

    __slots__ = ()


def has_errors(diagnostics: Iterable[Diagnostic], strict: bool = False) -> bool:
    """Returns whether any diagnostic stops a build. With `strict`, warnings do too."""
    return any(strict or not diagnostic.is_warning for diagnostic in diagnostics)
