"""The [bundle] table."""

from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.tables.accounts.model import LOGIN_KEY, LOGIN_KEY_EXAMPLE, PUBLIC_KEY_PATTERN

_SIGNER = kinds.make_regex_value_type(
    "SSH public key", PUBLIC_KEY_PATTERN, error_name="invalid_bundle_signer", max_length=8000
)._replace(faults=LOGIN_KEY.faults)


class BundleSigning(Table):
    """The keys that may sign bundles. Without this table, the nodes have no `pvegen-bundle` command."""

    signers: tuple[str, ...] = declare_toml_key(
        ListOf(_SIGNER),
        "The SSH public keys whose bundles `pvegen-bundle` runs as root. A key that you delete is revoked.",
        applied_to="`/var/lib/pvegen/<cluster>/bundle-signers`, and `/usr/local/sbin/pvegen-bundle`",
        example=LOGIN_KEY_EXAMPLE,
        default=(),
        derived="none",
    )
