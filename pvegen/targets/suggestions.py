"""Suggests targets for misspelled or informal system names."""

import re

from pvegen.support.spelling import find_closest_match
from pvegen.targets import Targets


def guess_target_name(name: str, targets: Targets) -> str | None:
    """Return the supported OS that the user probably meant by a name such as PVE-9, "ALT p10" or trixie, or None."""
    names = targets.list_names()
    by_normalized_name = {_normalize_name(target): target for target in names}
    normalized = _normalize_name(name)
    if normalized in by_normalized_name:
        return by_normalized_name[normalized]

    number = re.search(r"\d+", name)
    if number is None:
        by_title = [target for target in names if _split_words(name) <= _split_words(targets.load(target).title)]
        return by_title[0] if len(by_title) == 1 else find_closest_match(name, names)

    release = number[0]
    if "debian" in normalized:
        for target in names:
            if f"debian {release} " in f"{targets.load(target).title.lower()} ":
                return target
        return None

    is_alt = re.search(r"alt|(?<![a-z])p\d", name.lower())
    guess = f"altp{release}" if is_alt else f"pve{release}"
    return by_normalized_name.get(guess) or find_closest_match(name, names)


def _split_words(text: str) -> set[str]:
    return set(re.findall(r"\w+", text.lower()))


def _normalize_name(name: str) -> str:
    """Reduce a name to its lower-case letters and digits."""
    return re.sub("[^a-z0-9]", "", name.lower())


def format_target_choices(targets: Targets) -> list[str]:
    """Return one TOML line `target = ...` for each supported OS, with the OS's full name as a comment."""
    width = max(len(name) for name in targets.list_names())
    return [
        f'target = "{name}"{" " * (width - len(name))}  # {targets.load(name).title}' for name in targets.list_names()
    ]
