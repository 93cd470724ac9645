"""The files of a description in memory, and their replacement on disk."""

import difflib
import os
from collections.abc import Iterator, Mapping
from contextlib import ExitStack
from pathlib import Path

from pvegen.bundle.file import rewrite_atomically
from pvegen.describe.load import LoadResult, list_included_files, load_description_text
from pvegen.describe.parsing.includes import merge_included_files
from pvegen.describe.parsing.reader import Read, parse_description_bytes
from pvegen.describe.parsing.source_folder import DiskFolder
from pvegen.pull import pull_error
from pvegen.support import textfile
from pvegen.targets import Targets

Texts = Mapping[str, str]
"""The text of each file, with Unix line endings, by its path in the description's folder."""


class DescriptionFiles:
    """A valid description and the files that it includes, as they were on disk at the start."""

    def __init__(self, path: Path) -> None:
        self.folder, self.main = path.parent, path.name
        names = [self.main, *list_included_files(path)]
        self._contents = {name: (self.folder / name).read_bytes() for name in names}
        self.texts: Texts = {name: textfile.decode_text(content) for name, content in self._contents.items()}

    def parse(self, texts: Texts) -> Read:
        """Return the merged TOML data of edited files."""
        main = parse_description_bytes(self.main, texts[self.main].encode())
        _, data, _ = main
        if "include" not in data:
            return main
        return merge_included_files(main, lambda name: texts[name].encode())

    def load(self, texts: Texts, targets: Targets, *, as_baseline: bool = False) -> LoadResult:
        """Load and check edited files as `pvegen check` does."""

        def read_file(name: str) -> bytes:
            return texts[name].encode() if name in texts else DiskFolder(self.folder).read_file(name)

        return load_description_text(self.main, texts[self.main], targets, read_file, as_baseline=as_baseline)

    def list_edited(self, texts: Texts) -> list[str]:
        """Return the files whose text differs."""
        return [name for name in texts if texts[name] != self.texts[name]]

    def format_diff(self, texts: Texts) -> Iterator[str]:
        """Yield the lines of a unified diff."""
        for name in self.list_edited(texts):
            old = self.texts[name].removesuffix("\n").split("\n")
            new = texts[name].removesuffix("\n").split("\n")
            path = str(self.folder / name)
            yield from difflib.unified_diff(old, new, path, path, lineterm="")

    def write(self, texts: Texts) -> None:
        """Replace all edited files, or none. Raises UserError if a file has changed on disk, or cannot be written.

        The main file comes last, so that a killed conversion leaves the old format, and can be repeated.
        """
        for name, content in self._contents.items():
            if (self.folder / name).read_bytes() != content:
                raise pull_error("edited_meanwhile", file=self.folder / name)

        with ExitStack() as undo:
            for name in sorted(self.list_edited(texts), key=lambda name: name == self.main):
                path = self.folder / name
                if not os.access(path, os.W_OK):
                    raise pull_error("read_only", file=path)
                rewrite_atomically(path, textfile.encode_like(self._contents[name], texts[name]))
                undo.callback(rewrite_atomically, path, self._contents[name])
            undo.pop_all()
