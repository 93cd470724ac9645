"""How `pvegen pull` treats ACME accounts. The plugins are a collection."""

from pvegen.describe.derivation.views import View
from pvegen.probe.facts import Facts
from pvegen.pve.harmless import HIDDEN
from pvegen.tables.acme.probe import read_accounts
from pvegen.tables.pull_rules import PullRules, Reading
from pvegen.targets import Target


class AcmeRules(PullRules):
    """The rules for [[acme.account]]."""

    TABLES = ("acme.account",)
    # Each node has its own copy of the CA.
    IGNORED = ("acme.account.ca",)

    def read(self, facts: Facts, view: View, target: Target, reading: Reading) -> None:
        for account, hidden in read_accounts([facts]):
            reading.add_existing(f"acme.account[{account['name']}]", [(option, HIDDEN) for option in hidden])
            # Without its directory, it would describe an account of Let's Encrypt.
            if "directory" not in hidden:
                reading.data.setdefault("acme", {}).setdefault("account", []).append(account)
