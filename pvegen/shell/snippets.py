"""Loads snippets (Jinja templates of shell code) and script messages.

`site` is the user's folder of custom snippets, or None. Its files override the built-in ones.

A message has a key, and a text with {placeholders}. A check in a script uses up to three messages: KEY states the
condition, KEY_failed the fault, and KEY_do the fix.
"""

import hashlib
import os
import re
import tomllib
from collections.abc import Iterator
from functools import cached_property
from pathlib import Path
from string import Formatter
from typing import Any

import jinja2
from jinja2.loaders import split_template_path

from pvegen.messages import catalogue
from pvegen.messages.errors import InternalError, UserError
from pvegen.shell import layout, quote
from pvegen.support import textfile
from pvegen.support.cache import Cache
from pvegen.support.file_managers import is_file_manager_file

# The keys of a step's metadata that scripts print.
STEP_WORDS = ("title", "why")

# The key suffix of messages that give the fix for a failure.
DO = "_do"
# The suffix of the message that states the fault when the condition in another message does not hold.
FAILED = "_failed"
# The attribute or index part of a placeholder, as in {name.part} or {name[0]}.
_PLACEHOLDER_SUFFIX = re.compile(r"[.\[].*")
# The exceptions that filling in a message can raise.
_FORMAT_ERRORS = (KeyError, IndexError, AttributeError, TypeError, ValueError)


class SnippetError(Exception):
    """A snippet or message file is invalid."""


class _SiteSnippetError(SnippetError, UserError):
    """A custom snippet is invalid, which the user must fix."""


class _BuiltinSnippetError(SnippetError, InternalError):
    """A built-in snippet is invalid, which is a bug in pvegen."""


def make_snippet_error(site: str | None, name: str, line: int, why: str) -> SnippetError:
    """Returns the exception to raise for an invalid snippet.

    `site` is the custom snippets folder, or None for a built-in snippet. `name` is relative to that folder. `line` is 0
    if it is unknown.
    """
    position = f"{name}:{line}" if line else name
    text = f"snippets/{position}: {why}"
    if site is None:
        return _BuiltinSnippetError(text)
    return _SiteSnippetError(catalogue.format_message("build", "site", path=site, why=text))


# The subfolders of a custom snippets folder that contain only snippets. Files in the last two are refused.
FOLDERS = ("steps", "files", "messages", "runtime", "chapters")


def read_normalized_bytes(path: str) -> bytes:
    """Reads a text file as UTF-8 with Unix line endings, even if an editor or git on Windows converted it."""
    with open(path, "rb") as file:
        return textfile.normalize_text_bytes(file.read())


def read_builtin_file(path: str) -> bytes:
    """Reads a file by its path in the folder of the built-in snippets."""
    return read_normalized_bytes(os.path.join(layout.find_snippets_folder(), path))


def locate_snippet(site: str | None, name: str) -> str:
    """Returns the path of a template in the custom snippets folder `site` if it is there, else the built-in path."""
    return name if site and os.path.isfile(os.path.join(site, name)) else layout.find_builtin_path(name)


class SnippetLoader(jinja2.BaseLoader):
    """A Jinja loader that takes each snippet from the custom snippets folder if it is there, else the built-in one."""

    def __init__(self, site: str | None) -> None:
        self._site = site

    def get_source(self, environment: jinja2.Environment, template: str) -> tuple[str, str, None]:
        """Returns a snippet's text and path. Raises jinja2.TemplateNotFound, or ValueError if it is not text."""
        for folder, name in (
            (self._site, template),
            (layout.find_snippets_folder(), layout.find_builtin_path(template)),
        ):
            if folder and os.path.isfile(path := os.path.join(folder, *split_template_path(name))):
                return read_normalized_bytes(path).decode(), path, None
        raise jinja2.TemplateNotFound(template)


def list_folder(folder: str) -> list[str]:
    """Returns the names in a folder, without the files of file managers, or [] if the folder does not exist."""
    try:
        return [path.name for path in Path(folder).iterdir() if not is_file_manager_file(path)]
    except FileNotFoundError, NotADirectoryError:
        return []


def list_snippet_files(folder: str) -> Iterator[str]:
    """Yields the relative paths of the custom snippets in a folder. Unrelated files and subfolders are skipped."""
    for name in list_folder(folder):
        if name.endswith(".sh"):
            yield name
        elif name in FOLDERS:
            yield from _list_subfolder_snippets(folder, f"{name}/")


def _list_subfolder_snippets(folder: str, prefix: str) -> Iterator[str]:
    for name in list_folder(os.path.join(folder, prefix)):
        if name.endswith((".sh", ".toml", ".conf")):
            yield prefix + name
        else:
            yield from _list_subfolder_snippets(folder, f"{prefix}{name}/")


def make_cache_key(folder: str, *names: str) -> str:
    """Returns a cache file name that is unique for the folder and the names, whatever the working directory is."""
    key = "\0".join([os.path.abspath(folder), *names])
    return hashlib.sha256(key.encode(errors="surrogateescape")).hexdigest()[:40]


class Messages:
    """The messages that scripts print. Custom messages override the built-in ones.

    `source` changes whenever a message file does, for use in cache keys.
    """

    def __init__(self, site: str | None = None, language: str = "en") -> None:
        """Loads the built-in messages, then those of the custom snippets folder `site`. Raises SnippetError."""
        self._texts: dict[str, str] = {}
        self._custom_file_by_key: dict[str, str] = {}
        self._site = site
        self.source = b""
        names = [*layout.list_files(".step.toml"), *layout.list_files("messages.toml")]
        self._load_folder(layout.find_snippets_folder(), names, is_site=False)
        if site is not None:
            names = [*_list_step_metadata_files(site), *_list_message_files(site, language)]
            self._load_folder(site, names, is_site=True)

    @property
    def custom_folder(self) -> str | None:
        """The custom snippets folder, if it overrides or adds a message."""
        return self._site if self._custom_file_by_key else None

    def find_custom_file(self, name: str) -> str | None:
        """Returns the file in the custom snippets folder that overrides a message, if there is one."""
        return self._custom_file_by_key.get(name)

    def _load_folder(self, folder: str, names: list[str], *, is_site: bool) -> None:
        """Adds the messages from the named files of one snippets folder."""
        site = folder if is_site else None

        def read(name: str) -> bytes:
            return read_normalized_bytes(os.path.join(folder, name))

        source = b"\0".join([*map(str.encode, names), *map(read, names)]) if is_site else layout.compute_fingerprint()
        self.source += source
        texts_by_file = Cache().get_or_compute(
            make_cache_key(folder),
            source,
            lambda: {name: _parse_message_file(site, name, read(name)) for name in names},
        )

        for name, texts in texts_by_file.items():
            if site is not None:
                self._custom_file_by_key |= dict.fromkeys(texts, name)
                for message, text in texts.items():
                    if why := _find_message_template_error(text):
                        raise make_snippet_error(site, name, line=0, why=f'"{message}" {why}')
            self._texts |= texts

    def format_shell_quoted_message(self, name: str, /, **values: object) -> quote.Sh:
        """Fills in a message and returns it as one quoted shell word."""
        try:
            return quote.quote_message(self._texts[name], values)
        except _FORMAT_ERRORS as error:
            raise self._make_message_format_error(name, error) from error

    def format_failure_arguments(self, name: str, /, *, not_in_id: str = "", **values: object) -> quote.Sh:
        """Returns the shell arguments `--fault ID TEXT`, which identify and describe a failed check.

        The ID consists of the message key and the placeholder values, so it does not depend on wording. `not_in_id`
        names a placeholder to leave out of the ID, such as one whose value is itself a message.
        """
        id_template = "|".join([name, *(f"{key}={{{key}}}" for key in values if key != not_in_id)])
        if name + FAILED not in self._texts:
            text = self.format_shell_quoted_message(name, **values)
        elif name in self._custom_file_by_key and name + FAILED not in self._custom_file_by_key:
            # The site has reworded or translated only the condition, so its text is kept.
            text = quote.Sh(
                self.format_shell_quoted_message("expect.not_true", what="")
                + self.format_shell_quoted_message(name, **values)
            )
        else:
            text = self.format_shell_quoted_message(name + FAILED, **values)
        return quote.Sh(f"--fault {quote.quote_message(id_template, values)} {text}")

    def format_check_arguments(self, name: str, /, *, not_in_id: str = "", **values: object) -> quote.Sh:
        """Returns the quoted arguments that describe a check in a script: its failure message, then its condition.

        They are the first arguments of the shell functions `need`, `expect` and `leave_to_people`.
        """
        if name + FAILED not in self._texts:
            raise KeyError(name + FAILED)
        fault = self.format_failure_arguments(name, not_in_id=not_in_id, **values)
        return quote.Sh(f"{fault} \\\n        {self.format_shell_quoted_message(name, **values)}")

    def format_plain_message(self, name: str, /, **values: object) -> quote.Data:
        """Fills in a message and returns it as plain text."""
        shown = {key: ", ".join(value) if isinstance(value, list) else value for key, value in values.items()}
        try:
            return quote.Data(self._texts[name].format_map(shown))
        except _FORMAT_ERRORS as error:
            raise self._make_message_format_error(name, error) from error

    @cached_property
    def fields(self) -> dict[str, frozenset[str]]:
        """The placeholder names of each message, by message key."""
        return {name: self.list_fields(name) for name in self._texts}

    def list_fields(self, name: str) -> frozenset[str]:
        """Returns the placeholder names of one message. An unknown message has none."""
        fields = (field for _, field, _, _ in Formatter().parse(self._texts.get(name, "")))
        return frozenset(_PLACEHOLDER_SUFFIX.sub("", field) for field in fields if field)

    def _make_message_format_error(self, name: str, error: Exception) -> Exception:
        """Returns the exception to raise for a formatting error. For a custom message, it names the message file."""
        if name not in self._custom_file_by_key:
            is_value_missing = name in self._texts and isinstance(error, KeyError)
            return ValueError(f'the message "{name}" needs the value {error}') if is_value_missing else error
        why = f"there is no {{{error.args[0]}}}" if isinstance(error, KeyError) else str(error)
        return make_snippet_error(self._site, self._custom_file_by_key[name], line=0, why=f'"{name}": {why}')


def _list_step_metadata_files(folder: str) -> list[str]:
    """Returns the steps/NAME.toml files of a custom snippets folder, which hold step titles."""
    return [f"steps/{name}" for name in sorted(list_folder(os.path.join(folder, "steps"))) if name.endswith(".toml")]


def _list_message_files(folder: str, language: str) -> list[str]:
    """Returns the custom message files: those in messages/LANGUAGE/, then messages/LANGUAGE.toml."""
    subfolder = f"messages/{language}"
    names = sorted(list_folder(os.path.join(folder, subfolder)))
    paths = [f"{subfolder}/{name}" for name in names if name.endswith(".toml")]
    if f"{language}.toml" in list_folder(os.path.join(folder, "messages")):
        paths.append(f"messages/{language}.toml")
    return paths


def _parse_message_file(site: str | None, name: str, source: bytes) -> dict[str, Any]:
    """Parses one TOML file of script messages. Raises SnippetError if it is invalid.

    `site` is the custom snippets folder that contains the file, or None for a built-in file.
    """
    try:
        table = tomllib.loads(source.decode())
    except ValueError as error:
        raise make_snippet_error(site, name, line=0, why=str(error)) from error
    if not (name.startswith("steps/") or name.endswith(".step.toml")):
        return table
    step = layout.get_stem(name)
    return {f"step.{step}.{word}": table[word] for word in STEP_WORDS if word in table}


def _find_message_template_error(text: object) -> str:
    """Returns why a value is not a valid message template, or "" if it is valid."""
    if not isinstance(text, str):
        return "is not a string"
    try:
        list(Formatter().parse(text))
    except ValueError as error:
        return f"cannot be filled in: {error}"
    return "" if text.replace("\n", "").isprintable() else "contains an unprintable character"
