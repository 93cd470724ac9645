"""Finds the commands, variables and functions in the POSIX shell script of a [[step]].

A [[step]] table of the description names a user's own script, which becomes the body of a function in a node script.

This is no validator; ShellCheck reports wrong syntax. It detects only the faults that would let a script's text run
outside the function that encloses it: an unclosed quote or here-document, and unbalanced braces.
"""

import re
from collections import deque
from typing import NamedTuple

MAX_NESTING = 50

_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")
_ASSIGNMENT = re.compile(rf"({_NAME.pattern})=")
# The start of a here-document, such as <<END or <<-'END'. "word" is the delimiter with its quotes.
_HEREDOC = re.compile(r"""[0-9]?<<(?P<strips_tabs>-?)[ \t]*(?P<word>(?:[^\s;&|<>()'"]|'[^'\n]*'|"[^"\n]*")+)""")
# A redirection operator without its target, such as >, >>, < or 2>&.
_REDIRECTION = re.compile(r"[0-9]?(?:[<>]&|>[>|]?|<>?)[ \t]*")
_EMPTY_PARENTHESES = re.compile(r"\([ \t]*\)")
_BLANKS_OR_COMMENT = re.compile(r"[ \t]+|#.*")
_ESAC = re.compile(r"esac(?![^\s;&|<>()])")
_PATTERN_SEPARATOR = re.compile(r"[ \t|]+")
_OPENING_PARENTHESIS, _CLOSING_PARENTHESIS = re.compile(r"\("), re.compile(r"\)")
# The target of >& that is no file.
_DESCRIPTOR = re.compile(r"[0-9]+|-")
_BACKTICKS = re.compile(r"`((?:[^`\\]|\\.)*)`", re.DOTALL)
_WORD_END = " \t\n;&|<>()"
# The reserved words that a command may follow on the same line.
_BEFORE_COMMAND = frozenset({"if", "then", "elif", "else", "while", "until", "do", "!", "{", "}"})
_BLOCK_STARTS = frozenset({"if", "while", "until", "for", "case", "{"})
_BLOCK_ENDS = frozenset({"fi", "done", "esac", "}"})
# The commands whose arguments name variables.
_ASSIGNING = frozenset({"read", "export", "readonly", "local", "unset"})


class Command(NamedTuple):
    """A simple command: its line, its words as written, and its place in the script.

    - `is_in_subshell`: it is in `( )` or a command substitution.
    - `function`: the innermost function around it, or "".
    """

    line: int
    words: list[str]
    is_in_subshell: bool
    function: str


class OutputFile(NamedTuple):
    """A file that a script redirects output to. Its place is given as for a `Command`."""

    line: int
    name: str
    function: str


class Name(NamedTuple):
    """A variable that a script assigns, or a function that it defines."""

    line: int
    name: str


class Assignment(NamedTuple):
    """A variable and its new value as written. The value is empty for `read` and `for`."""

    name: str
    value: str


class Outline(NamedTuple):
    """What a script calls and defines. The lines in `code_lines` start outside all quotes and here-documents."""

    commands: list[Command]
    variables: list[Name]
    assignments: list[Assignment]
    functions: list[Name]
    output_files: list[OutputFile]
    code_lines: set[int]


class Unbalanced(ValueError):
    """The quote, bracket or here-document `token` in `line` has no counterpart."""

    def __init__(self, line: int, token: str) -> None:
        super().__init__(f"line {line}: {token}")
        self.line, self.token = line, token


def outline_script(text: str) -> Outline:
    """Returns the outline of a script. Raises Unbalanced."""
    scanner = _Scanner(text)
    scanner.scan_commands()
    if scanner.open_braces:
        raise Unbalanced(scanner.open_braces[-1], "{")
    if text.endswith("\\\n") and scanner.ends_in_continuation:
        raise Unbalanced(scanner.line - 1, "\\")
    return scanner.outline


def _is_case_header(words: list[str]) -> bool:
    """Returns whether the words so far are `case WORD in`, possibly after reserved words."""
    return len(words) >= 3 and words[-3] == "case" and words[-1] == "in" and _BEFORE_COMMAND.issuperset(words[:-3])


def _is_for_header(words: list[str]) -> bool:
    """Returns whether the words so far are `for NAME`, possibly after reserved words."""
    return words[-2:-1] == ["for"] and _BEFORE_COMMAND.issuperset(words[:-2])


def _list_variable_arguments(command: str, arguments: list[str]) -> list[str]:
    if command == "for":
        return arguments[:1]
    return arguments if command in _ASSIGNING else []


class _Scanner:
    """Reads a script once, from left to right. `_peek` returns the next character, and `_take` consumes a match.

    `open_braces` has the line of each unclosed brace. `_blocks` has the function around each unclosed compound command,
    and `_new_function` is a function whose body comes next. `_heredocs` are those whose text starts after the current
    line, each with its function.
    """

    def __init__(self, text: str, line: int = 1) -> None:
        self.outline = Outline(commands=[], variables=[], assignments=[], functions=[], output_files=[], code_lines={1})
        self.line = line
        self.open_braces: list[int] = []
        self.ends_in_continuation = False
        self._text, self._position = text, 0
        self._nesting = self._subshells = 0
        self._heredocs: list[tuple[re.Match[str], str]] = []
        self._blocks = [""]
        self._new_function = ""

    def scan_commands(self, *, is_substitution: bool = False) -> None:
        """Reads commands up to the end of the text, or of the command substitution."""
        words: list[str] = []
        first_line = command_line = self.line
        parentheses = open_cases = 0
        is_first_word = True  # only reserved words precede the last word
        while character := self._peek():
            if self._take(_BLANKS_OR_COMMENT):
                continue
            if self._text.startswith("\\\n", self._position):
                self._skip_escape()
                self.outline.code_lines.add(self.line)
            elif heredoc := self._take(_HEREDOC):
                self._heredocs.append((heredoc, self._blocks[-1]))
            elif redirection := self._take(_REDIRECTION):
                line, file = self.line, self._scan_word()
                is_descriptor = "&" in redirection[0] and _DESCRIPTOR.fullmatch(file)
                if ">" in redirection[0] and not is_descriptor:
                    self.outline.output_files.append(OutputFile(line, file, self._blocks[-1]))
            elif character not in _WORD_END:
                if not words:
                    command_line = self.line
                word = self._scan_word()
                # In `fi done` and `for NAME do`, a command ends without a separator.
                if (words and is_first_word and words[-1] in _BLOCK_ENDS) or (word == "do" and _is_for_header(words)):
                    open_cases += self._record_command(command_line, words)
                    words = []
                is_first_word = not words or (is_first_word and words[-1] in _BEFORE_COMMAND)
                if is_first_word:
                    self._follow_reserved_word(word)
                words.append(word)
                if _is_case_header(words):
                    open_cases += self._record_command(command_line, words)
                    words = []
                    self._skip_case_pattern()
            elif open_cases and self._text.startswith(";;", self._position):
                open_cases += self._record_command(command_line, words)
                words = []
                self._advance(2)
                self._skip_case_pattern()
            elif words and self._take(_EMPTY_PARENTHESES):
                self._new_function = words.pop()
                self.outline.functions.append(Name(command_line, self._new_function))
            else:
                # A separator or a parenthesis ends the command.
                open_cases += self._record_command(command_line, words)
                words = []
                self._advance(1)
                if character == "\n":
                    self._skip_heredocs()
                elif character == "(":
                    parentheses += 1
                    self._subshells += 1
                    self._open_block()
                elif character == ")" and parentheses:
                    parentheses -= 1
                    self._subshells -= 1
                    self._close_block()
                elif character == ")" and is_substitution and not open_cases:
                    return

        self._record_command(command_line, words)
        if is_substitution or parentheses:
            raise Unbalanced(first_line, "(")

    def _record_command(self, line: int, words: list[str]) -> int:
        """Adds a command to the outline. Returns 1 if it opens a `case`, -1 if it closes one, and otherwise 0."""
        remaining = deque(words)
        while remaining and remaining[0] in _BEFORE_COMMAND:
            self._count_brace(line, remaining.popleft())
        while remaining and (assignment := _ASSIGNMENT.match(remaining[0])):
            self.outline.variables.append(Name(line, assignment[1]))
            self.outline.assignments.append(Assignment(assignment[1], remaining.popleft()[assignment.end() :]))
        if not remaining:
            return 0

        command, *arguments = remaining
        self.outline.commands.append(Command(line, [command, *arguments], self._subshells > 0, self._blocks[-1]))
        for argument in _list_variable_arguments(command, arguments):
            if variable := _NAME.match(argument):
                self.outline.variables.append(Name(line, variable[0]))
                if command in ("read", "for") or "=" in argument:
                    self.outline.assignments.append(Assignment(variable[0], argument.partition("=")[2]))
        return {"case": 1, "esac": -1}.get(command, 0)

    def _follow_reserved_word(self, word: str) -> None:
        """Updates the unclosed compound commands for a word that starts a command."""
        if word in _BLOCK_STARTS:
            self._open_block()
        elif word in _BLOCK_ENDS:
            self._close_block()
        self._new_function = ""

    def _open_block(self) -> None:
        self._blocks.append(self._new_function or self._blocks[-1])
        self._new_function = ""

    def _close_block(self) -> None:
        if len(self._blocks) > 1:
            self._blocks.pop()

    def _skip_case_pattern(self) -> None:
        """Skips the pattern that starts a branch of a `case`, unless `esac` comes first."""
        while self._take(_BLANKS_OR_COMMENT) or self._peek() == "\n":
            if self._peek() == "\n":
                self._advance(1)
                self._skip_heredocs()
        if _ESAC.match(self._text, self._position):
            return
        self._take(_OPENING_PARENTHESIS)
        while self._scan_word() or self._take(_PATTERN_SEPARATOR):
            pass
        self._take(_CLOSING_PARENTHESIS)

    def _count_brace(self, line: int, word: str) -> None:
        if word == "{":
            self.open_braces.append(line)
        elif word == "}":
            if not self.open_braces:
                raise Unbalanced(line, word)
            self.open_braces.pop()

    def _scan_word(self) -> str:
        start = self._position
        while (character := self._peek()) and character not in _WORD_END:
            self._scan_part(is_in_double_quotes=False)
        return self._text[start : self._position]

    def _scan_part(self, *, is_in_double_quotes: bool) -> None:
        """Reads one character of a word, or the whole quotation or expansion that starts there."""
        character, pair = self._peek(), self._text[self._position : self._position + 2]
        if character == "\\":
            self._skip_escape()
        elif character == "'" and not is_in_double_quotes:
            end = self._text.find("'", self._position + 1)
            if end < 0:
                raise Unbalanced(self.line, "'")
            self._advance(end + 1 - self._position)
        elif character == "`":
            self._scan_backticks(is_in_double_quotes=is_in_double_quotes)
        elif pair in ("$(", "${") or character == '"':
            self._scan_enclosed(pair if character == "$" else character, is_in_double_quotes=is_in_double_quotes)
        else:
            self._advance(1)

    def _scan_backticks(self, *, is_in_double_quotes: bool) -> None:
        """Reads a command substitution in backticks, whose text is a script of its own after one level of escapes."""
        line = self.line
        substitution = self._take(_BACKTICKS)
        if substitution is None:
            raise Unbalanced(line, "`")
        escape = r'\\([$`\\"])' if is_in_double_quotes else r"\\([$`\\])"
        inner = _Scanner(re.sub(escape, r"\1", substitution[1]), line)
        inner._nesting = self._nesting + 1
        inner.scan_commands()
        function = self._blocks[-1]
        for command in inner.outline.commands:
            self.outline.commands.append(command._replace(is_in_subshell=True, function=function))
        self.outline.output_files.extend(file._replace(function=function) for file in inner.outline.output_files)
        self.outline.assignments.extend(inner.outline.assignments)

    def _scan_enclosed(self, opening: str, *, is_in_double_quotes: bool) -> None:
        """Reads a double-quoted text, a parameter expansion or a substitution, from its `opening` characters."""
        line = self.line
        self._nesting += 1
        if self._nesting > MAX_NESTING:
            raise Unbalanced(line, opening)
        self._advance(len(opening))
        if opening == "$(" and self._peek() == "(":
            self._scan_arithmetic()
        elif opening == "$(":
            self._subshells += 1
            self._open_block()
            self.scan_commands(is_substitution=True)
            self._close_block()
            self._subshells -= 1
        else:
            closing = "}" if opening == "${" else opening
            while self._peek() != closing:
                if not self._peek():
                    raise Unbalanced(line, opening)
                self._scan_part(is_in_double_quotes=opening == '"' or is_in_double_quotes)
            self._advance(1)
        self._nesting -= 1

    def _scan_arithmetic(self) -> None:
        line, parentheses = self.line, 1
        known_variables = len(self.outline.variables)
        while parentheses:
            if not self._peek():
                raise Unbalanced(line, "$((")
            parentheses += {"(": 1, ")": -1}.get(self._peek(), 0)
            self._scan_expanded_text()
        # As in backticks, these variables belong to a subshell.
        del self.outline.variables[known_variables:]

    def _scan_expanded_text(self) -> None:
        """Reads one character of a here-document or a calculation, or the whole substitution that starts there."""
        if self._text.startswith(("\\", "$(", "`"), self._position):
            self._scan_part(is_in_double_quotes=True)
        else:
            self._advance(1)

    def _skip_heredocs(self) -> None:
        """Skips the here-documents that the previous line has announced, apart from their command substitutions."""
        heredocs, self._heredocs = self._heredocs, []
        for heredoc, function in heredocs:
            line = self.line - 1
            delimiter = re.sub(r"""['"\\]""", "", heredoc["word"])
            indent = "\t*" if heredoc["strips_tabs"] else ""
            end = re.compile(f"^{indent}{re.escape(delimiter)}$\n?", re.MULTILINE).search(self._text, self._position)
            if end is None:
                raise Unbalanced(line, heredoc[0])

            is_expanded = delimiter == heredoc["word"]
            self._blocks.append(function)
            while is_expanded and self._position < end.start():
                self._scan_expanded_text()
            self._close_block()
            if self._position > end.start():
                raise Unbalanced(line, heredoc[0])
            self._advance(end.end() - self._position)
        self.outline.code_lines.add(self.line)

    def _skip_escape(self) -> None:
        self._advance(2)
        self.ends_in_continuation = not self._peek()

    def _peek(self) -> str:
        return self._text[self._position : self._position + 1]

    def _take(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        if match := pattern.match(self._text, self._position):
            self._advance(len(match[0]))
        return match

    def _advance(self, count: int) -> None:
        self.line += self._text.count("\n", self._position, self._position + count)
        self._position += count
