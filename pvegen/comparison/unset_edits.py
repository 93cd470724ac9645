"""Converts a change of `unset` into an edit of each key that it adds, so that the rules for those keys judge it."""

from pvegen.comparison.deleted_keys import find_new_entry
from pvegen.pve.unset import list_unset_keys
from pvegen.script.risks import Risk
from pvegen.shell.steps import get_step_metadata
from pvegen.tables.edit import Edit


def resolve_unset(edit: Edit) -> list[Edit]:
    """Returns the edits to assess in place of this one. Those of an unset key have `is_unset`."""
    if edit.kind != "changed":
        return [edit]
    old, place = edit.old.description, edit.path[:-1]
    unset_keys = list_unset_keys(find_new_entry(old, place, edit.new.description))
    if edit.path[-1] in unset_keys:
        # Deleting the key only omits a value from its step, but `unset` changes the option.
        steps = [
            step._replace(risk=get_step_metadata(step.step).risk) if step.risk == Risk.LEFT_UNCHANGED else step
            for step in edit.steps
        ]
        return [edit._replace(steps=steps, is_unset=True)]
    if edit.path[-1] != "unset":
        return [edit]

    old_entry = find_new_entry(old, place, old)
    added = [key for key in unset_keys if key not in list_unset_keys(old_entry)]
    edits = [edit._replace(path=(*place, key), was=getattr(old_entry, key), now=None, is_unset=True) for key in added]
    return edits or [edit._replace(steps=edit.set_risk(Risk.LEFT_UNCHANGED))]
