"""Questions on the terminal that only a whole word approves."""

from collections.abc import Collection

from pvegen.messages import errors
from pvegen.remote import run_message


def read_answer(question: str) -> str:
    """Return the answer in lower case. Raises KeyboardInterrupt at Ctrl-C and at the end of the input."""
    try:
        return input(question).strip().lower()
    except KeyboardInterrupt, EOFError:
        raise errors.abort_prompt() from None


def ask_for_word(question: str, words: Collection[str]) -> str | None:
    """Return one of the words, or None if the user declines. An unclear answer, such as "y", asks again."""
    while True:
        answer = read_answer(question)
        if answer in words:
            return answer
        if answer in ("", "n", "no", "q"):
            return None
        print(run_message("unclear_answer"))


def ask_yes(question: str) -> bool:
    """Return whether the user types "yes"."""
    return ask_for_word(question, ["yes"]) is not None
