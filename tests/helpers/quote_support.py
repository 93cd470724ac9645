"""Strings that break or inject commands into a shell script unless they are quoted correctly."""

from __future__ import annotations

HOSTILE = [
    "$(touch canary)", "`touch canary`", "';touch canary;'", '";touch canary;"', "x;touch canary", "x|touch canary",
    "x&touch canary", ">canary", "${x:-$(touch canary)}", "$'\\x74ouch'", "\\", "\\\\", "'", "''", '"', "!!", "~root",
    "*", "[a-z]*", "{a,b}", "%s%n", "-n", "--", "-e", "$x", "$$", "$1", "${", "$((", "((", "))", "}", "# x", "a b",
    " lead", "trail ", "END", "done", "esac", "in", "узел 'пве' «1»", "ё" * 300, "a\\'b\"c$d`e",
]  # fmt: skip
