"""Knows which commands only read. A command is a list of words without quotes."""

import re
from collections.abc import Sequence
from itertools import pairwise

from pvegen.tables.site_steps import read_only_commands as known

# Some patterns need quadratic time.
_MAX_LENGTH = 10_000
_MAX_WRAPPERS = 10
_SYSTEM_FOLDER = re.compile(r"^(/usr)?/s?bin/")
_PROGRAM_NAMES = {*known.ALWAYS_READING, *known.WITH_VERSION_OPTION, *known.READING_ARGUMENTS, "awk", "sed"}

_AWK_OPTION = re.compile(r"-[Fv].*|--", re.DOTALL)
# A string, a regular expression where no division is possible, or a line break within a statement.
_AWK_LITERAL = re.compile(r'"(?:[^"\\\n]|\\.)*"|(?<![^\n(,~!&|{};]) */(?:[^/\\\n]|\\.)*/|(?:[,\\]|&&|\|\|) *\n')
# POSIX gives awk three ways to act: system(), a redirection of print, and a pipe to getline.
_AWK_EFFECT = re.compile(r"system\s*\(|print[^;}\n]*[>|]|\|\s*getline")

_SED_OPTION = re.compile(r"-[nErsuz]*e?|--quiet|--")
_SED_ADDRESS = r"(?:\d+|\$\{\w+\}|\$|/(?:[^/\\]|\\.)*/I?)"
_SED_COMMAND = re.compile(
    rf"(?:{_SED_ADDRESS}(?:,\+?{_SED_ADDRESS})? *)?(?:! *)?"
    r"(?:\{|[dDgGhHnNpPqQx=}] *(?![^\s;}])|[sy](.)(?:(?:(?!\1)[^\\]|\\.)*\1){2}[gipI\d]* *(?![^\s;}]))[\s;]*"
)


def list_wrapped_commands(words: Sequence[str]) -> list[Sequence[str]]:
    """Return a command, followed by the one that it runs if it is a wrapper such as timeout, and so on."""
    layers = [words]
    while len(layers) < _MAX_WRAPPERS and (own_arguments := known.WRAPPERS.get(_get_name(words))) is not None:
        words = _skip_arguments(words, own_arguments)
        if not words or words[0].startswith("-"):
            break
        layers.append(words)
    return layers


def is_known_to_read(words: Sequence[str]) -> bool:
    """Return whether a command changes nothing but temporary files."""
    name, arguments = _get_name(words), _join_arguments(words)
    if name in known.ALWAYS_READING or (arguments == " --version" and name in known.WITH_VERSION_OPTION):
        return True
    if len(arguments) > _MAX_LENGTH:
        return False
    if name == "awk":
        return all(map(_is_reading_awk_argument, words[1:]))
    if name == "sed":
        return _is_reading_sed_command(words[1:])
    if name in known.READING_ARGUMENTS and re.fullmatch(known.READING_ARGUMENTS[name], arguments):
        return True
    queries = known.QUERIES.get(name)
    return queries is not None and re.fullmatch(queries.pattern, arguments) is not None


def is_specific(words: Sequence[str], depth: int = 0) -> bool:
    """Return whether the first words of a command say more than which program, or which of its subjects, it uses."""
    words = list_wrapped_commands(words)[-1]
    # python3.13 is python3.
    name = re.sub(r"(?<=\d)\.\d+$", "", words[0].rpartition("/")[2])
    runner_arguments = {**known.WRAPPERS, **known.INTERPRETERS}.get(name)
    if runner_arguments is not None:
        inner = _skip_arguments(words, runner_arguments)
        return bool(inner) and not inner[0].startswith("-") and depth < _MAX_WRAPPERS and is_specific(inner, depth + 1)
    if queries := known.QUERIES.get(name):
        subject = " ".join(_skip_arguments(words, queries.options))
        is_start_of_query = any(query.startswith(f"{subject} ") for query in queries.subcommands)
        return not is_start_of_query and (bool(subject) or (len(words) > 1 and is_known_to_read(words)))
    return len(words) > 1 or not (name in _PROGRAM_NAMES or name.startswith("$"))


def _get_name(words: Sequence[str]) -> str:
    return _SYSTEM_FOLDER.sub("", words[0])


def _join_arguments(words: Sequence[str]) -> str:
    """Return the arguments, each after one space. Their own white space becomes an underscore."""
    return "".join(" " + re.sub(r"\s", "_", word) for word in words[1:])


def _skip_arguments(words: Sequence[str], pattern: str) -> Sequence[str]:
    """Return the words after the program's name and those of its first arguments that match a pattern."""
    skipped = re.match(f"(?:{pattern})(?= |$)", _join_arguments(words))
    return words[1 + skipped[0].count(" ") :] if skipped else words[1:]


def _is_reading_awk_argument(word: str) -> bool:
    if word.startswith("-"):
        return _AWK_OPTION.fullmatch(word) is not None
    return _AWK_EFFECT.search(_AWK_LITERAL.sub(" ", word)) is None


def _is_reading_sed_command(arguments: Sequence[str]) -> bool:
    options = [word for word in arguments if word.startswith("-")]
    if not all(map(_SED_OPTION.fullmatch, options)):
        return False
    scripts = [word for option, word in pairwise(arguments) if re.fullmatch(r"-\w*e", option)]
    operands = [word for word in arguments if not word.startswith("-")]
    return all(map(_is_reading_sed_script, scripts or operands[:1]))


def _is_reading_sed_script(script: str) -> bool:
    position = len(script) - len(script.lstrip())
    while command := _SED_COMMAND.match(script, position):
        position = command.end()
    return position == len(script)
