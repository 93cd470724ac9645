"""Suggests targets for misspelled or informal system names."""

from __future__ import annotations

import re

from pvegen.support.spelling import find_closest_match
from pvegen.targets import Targets


def guess_target_name(name: str, targets: Targets) -> str | None:
    """Return the supported OS that the user probably meant by a name such as PVE-9, "ALT p10" or trixie, or None."""
    known = {_normalize_name(target): target for target in targets.list_names()}
    if (normalized := _normalize_name(name)) in known:
        return known[normalized]
    if (release := re.search(r"\d+", name)) is None:
        words = set(re.findall(r"\w+", name.lower()))
        titled = [
            one for one in targets.list_names() if words <= set(re.findall(r"\w+", targets.load(one).title.lower()))
        ]
        return titled[0] if len(titled) == 1 else find_closest_match(name, targets.list_names())
    if "debian" in normalized:
        systems = {target: targets.load(target).title.lower() for target in targets.list_names()}
        return next((target for target, title in systems.items() if f"debian {release[0]} " in f"{title} "), None)
    is_alt = re.search(r"alt|(?<![a-z])p\d", name.lower())
    return known.get(f"altp{release[0]}" if is_alt else f"pve{release[0]}") or find_closest_match(
        name, targets.list_names()
    )


def _normalize_name(name: str) -> str:
    """Reduce a name to its lower-case letters and digits."""
    return re.sub("[^a-z0-9]", "", name.lower())


def format_target_choices(targets: Targets) -> list[str]:
    """Return one TOML line `target = ...` for each supported OS, with the OS's full name as a comment."""
    width = max(len(name) for name in targets.list_names())
    return [
        f'target = "{name}"{" " * (width - len(name))}  # {targets.load(name).title}' for name in targets.list_names()
    ]
