"""[secret_versions]: a number for each secret, which is raised to have its value replaced."""

from collections.abc import Mapping

from pvegen.describe.model.declarations import declare_toml_key
from pvegen.describe.model.kinds import MapOf, make_integer_value_type, make_regex_value_type
from pvegen.tables.keys import Deletion, Outline, TableKeys

_SECRET_NAME = make_regex_value_type("secret name", "[!-~]+", error_name="invalid_secret_name")


class Keys(TableKeys):
    secret_versions: Mapping[str, int] | None = declare_toml_key(
        MapOf(_SECRET_NAME, make_integer_value_type(1, 999_999_999)),
        "The version of each secret, by the name that `pvegen secret` takes. A secret that is not listed has version "
        "1. A value that was set under a lower version stays in use, but `verify` fails until a new one is set.",
        applied_to="`/etc/pve/pvegen-secret-versions` and the node's store, when the secret is set",
        example='{ "user/anna@pve" = 2 }',
        default=None,
        derived="none",
    )

    OUTLINE = Outline(deletions=(Deletion("secret_versions", fate="stays"),))
