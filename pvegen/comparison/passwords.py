"""Masks the secrets in the old side of a comparison: passwords, and the texts of files that have become secret."""

from collections.abc import Callable, Collection, Mapping
from functools import partial
from typing import Any

from pvegen.comparison.baseline import Baseline
from pvegen.comparison.table_rules import list_diff_rules
from pvegen.describe.checks.passwords import Text, find_texts_with_passwords, list_texts
from pvegen.describe.derivation.views import View, derive_cluster_settings
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.kinds import FrozenMap
from pvegen.describe.model.source_file import SourceFile
from pvegen.document.source import Path
from pvegen.support.passwords import MASK, mask_passwords

_Mask = Callable[[Any], Any]


def mask_baseline(before: Baseline, now: View) -> Baseline:
    """Return the baseline with masked passwords. A value stays if either description declares it harmless."""
    if before.view is None:
        return before
    description = before.view.description
    harmless = {*description.cluster.harmless_values, *now.description.cluster.harmless_values}
    masks: dict[Text, _Mask] = {}
    for text, _ in find_texts_with_passwords(description, harmless):
        masks[text] = partial(_mask_passwords_of, text=text, harmless=harmless)
    secret_paths = {*rules.list_secrets(description, now.description) for rules in list_diff_rules()}
    for text in list_texts(description):
        if text.path in secret_paths:
            masks[text] = _mask_completely
    if not masks:
        return before

    # Masking a text that the new description still has would make it a change, which shows it.
    kept = {(text.path[-1], text.text) for text in list_texts(now.description)}
    for text, mask in masks.items():
        if (text.path[-1], text.text) not in kept:
            description = _mask_at(description, text.path, mask)
    return before._replace(view=derive_cluster_settings(description), plans=())


def _mask_at(value: Any, path: Path, mask: _Mask) -> Any:
    """Return a copy of a table, list or map in which the text at `path` is masked."""
    if not path:
        return mask(value)
    first, rest = path[0], path[1:]
    if isinstance(value, tuple):
        return tuple(_mask_at(item, rest, mask) if at == first else item for at, item in enumerate(value))
    entries: Mapping[Any, Any] = vars(value) if isinstance(value, Table) else value
    masked = {**entries, first: _mask_at(entries[first], rest, mask)}
    return type(value)(**masked) if isinstance(value, Table) else FrozenMap(masked)


def _mask_completely(value: Any) -> Any:
    if isinstance(value, Mapping):
        return FrozenMap({MASK: MASK})
    return SourceFile(value.path, MASK.encode()) if isinstance(value, SourceFile) else MASK


def _mask_passwords_of(value: Any, text: Text, harmless: Collection[str]) -> Any:
    if isinstance(value, Mapping):
        lines = {mask_passwords(start, harmless): mask_passwords(line, harmless) for start, line in value.items()}
        return FrozenMap(lines)
    masked = mask_passwords(text.text, harmless)
    if text.path[-1] == "script":
        # A masked line may have lost a quote, without which the step cannot be planned.
        masked = f": '{MASK}'\n"
    if isinstance(value, SourceFile):
        return SourceFile(value.path, masked.encode(errors="surrogateescape"))
    # Only its name, or the word before it, makes such a value a password.
    return MASK if text.lead else masked
