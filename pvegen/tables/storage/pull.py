"""How `pvegen pull` treats storages."""

from collections.abc import Iterable

from pvegen.describe.derivation.views import View
from pvegen.probe.facts import Facts
from pvegen.probe.sections import parse_config_sections
from pvegen.pve.storage import OWN, list_unstorable_retention
from pvegen.tables.pull_rules import PullRules, Reading, Values
from pvegen.tables.storage.probe import import_storages
from pvegen.targets import Target


class StorageRules(PullRules):
    """The rules for [[storage]]."""

    TABLES = ("storage",)
    IGNORED = ("storage.keyring", "storage.encrypt")

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        found, _ = import_storages(facts.lines["storage"], target, with_built_in=True)
        reading.data["storage"] = [one.table for one in found]
        for section in parse_config_sections("storage.cfg", facts.lines["storage"]):
            reading.add_existing(f"storage/{section.id}", section.options)
        reading.built_in |= {f"storage/{name}" for name in OWN}

    def list_obsolete_keys(self, edited: Values, now: Values) -> Iterable[str]:
        return list_unstorable_retention(edited, now)
