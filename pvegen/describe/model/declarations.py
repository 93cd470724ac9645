"""The base class of description tables, and the functions that declare their keys."""

import tomllib
from typing import Any, ClassVar, NamedTuple

from pvegen.describe.model.kinds import Kind, ListOf, MapOf
from pvegen.describe.model.spelling import spell_key
from pvegen.script.risks import Risk

REQUIRED: Any = object()
UNMANAGED = "the current setting is left unchanged"


class Key(NamedTuple):
    """The declaration of one TOML key of a cluster description.

    - `kind`: its value type: a Kind, ListOf, MapOf or subclass of Table. With `many`, an array of such tables.
    - `default`: the value if the key is omitted, or REQUIRED.
    - `doc`: the key's text in the reference manual.
    - `applied_to`: the file or command on the node in which the value ends up.
    - `example`: an example value in TOML syntax.
    - `derived`: for the reference manual, what happens if the key is omitted and has no default value.
    - `is_unmanaged_if_omitted`: whether omitting the key leaves the node's current setting unchanged.
    - `risk`: for `pvegen diff`, the risk of changing the key, if it is not the usual one of its step.
    """

    kind: Kind | ListOf | MapOf | type
    default: Any
    doc: str
    applied_to: str
    example: str
    derived: str = ""
    many: bool = False
    is_unmanaged_if_omitted: bool = False
    risk: Risk | None = None

    def parse_example(self) -> Any:
        """Returns the example as a TOML value."""
        return tomllib.loads(f"example = {self.example}")["example"]


class Table:
    """One immutable table of a description, with its values as attributes.

    A subclass declares its keys with the declare_* functions, and KEYS collects them, followed by those of its base
    classes. These are plain classes because creating a frozen dataclass for each table would take longer than reading a
    description. The constructor raises TypeError for unknown or missing keys.
    """

    KEYS: ClassVar[dict[str, Key]] = {}
    ID_KEY: ClassVar[str] = "name"
    """In an array of tables, the key that identifies an entry."""
    DUPLICATE_ERROR: ClassVar[str | None] = "duplicate_object_name"
    """The error for two entries for which `identify` returns the same, or None if the table checks that itself."""
    FILE: ClassVar[str] = ""
    """For the manual, the file that stores the table's values, such as "`/etc/pve/user.cfg`: ".

    A key's `applied_to` then gives only the option's name in that file, or is empty if the key has the same name.
    """
    ALONE: ClassVar[dict[str, Any]] = {}
    """The values that the header alone implies, such as {"every": "daily"} for [watch]. Explicit keys override them."""
    CONTENT_KEYS: ClassVar[tuple[str, ...]] = ()
    """The keys that hold the content of a file, such as `content` in [[file]].

    Where pvegen stores the applied values for a later comparison, it stores only the checksums of these.
    """
    OPTIONS: ClassVar[dict[str, Key]] = {}
    """Further keys, which are generated from data such as pve/options.toml. In KEYS, they follow the declared keys."""

    def __init_subclass__(cls) -> None:
        declared = {name: value for name, value in vars(cls).items() if isinstance(value, Key)}
        inherited = {name: key for base in cls.__bases__ if issubclass(base, Table) for name, key in base.KEYS.items()}
        cls.KEYS = declared | inherited | cls.OPTIONS
        if not cls.FILE:
            return

        for name, key in cls.KEYS.items():
            names_another_file = key.applied_to.startswith("`/")
            if not names_another_file:
                cls.KEYS[name] = key._replace(applied_to=cls.FILE + (key.applied_to or f"`{name}`"))

    def __init__(self, **values: Any) -> None:
        for name, key in self.KEYS.items():
            value = values.pop(name, key.default)
            if value is REQUIRED:
                raise TypeError(f"{type(self).__name__} needs {name}")
            self.__dict__[name] = value
        if values:
            raise TypeError(f"{type(self).__name__} has no {', '.join(values)}")

    @classmethod
    def find_key(cls, name: str) -> str | None:
        """Return the declared name of the key that is written like this, with `-` or `_`, or None if there is none."""
        if name in cls.KEYS:
            return name
        return next((declared for declared in cls.KEYS if spell_key(declared) == spell_key(name)), None)

    def identify(self) -> str:
        """Return the text that distinguishes this entry from the others in its array, such as a user's name, or ""."""
        value = getattr(self, self.ID_KEY, None)
        return "" if value is None else str(value)

    def list_explicit_keys(self) -> list[str]:
        """Return the keys whose values differ from their defaults."""
        return [name for name, key in self.KEYS.items() if getattr(self, name) != key.default]

    def __setattr__(self, name: str, value: object) -> None:
        raise AttributeError(f"{type(self).__name__}.{name} cannot be changed")


def declare_toml_key(
    kind: Kind | ListOf | MapOf,
    doc: str,
    *,
    applied_to: str,
    example: str,
    default: Any = REQUIRED,
    derived: str = "",
    unmanaged: bool = False,
    risk: Risk | None = None,
) -> Any:
    """Declare a TOML key of the cluster description that holds a value.

    If `unmanaged` is true, omitting the key leaves the node's current setting unchanged.
    """
    if unmanaged:
        derived = f"{UNMANAGED}; {derived}" if derived else UNMANAGED
    return Key(kind, default, doc, applied_to, example, derived, is_unmanaged_if_omitted=unmanaged, risk=risk)


def declare_optional_key(
    kind: Kind | ListOf,
    doc: str,
    *,
    example: str,
    applied_to: str = "",
    default: Any = None,
    derived: str = "",
    unmanaged: bool = True,
) -> Any:
    """Declare an optional TOML key for an option in a Proxmox VE configuration file, which the table's `FILE` names."""
    return declare_toml_key(
        kind, doc, applied_to=applied_to, example=example, default=default, derived=derived, unmanaged=unmanaged
    )


def declare_table(kind: type[Table], doc: str, *, required: bool = False) -> Any:
    """Declare a key that holds a table."""
    return Key(kind, REQUIRED if required else None, doc, applied_to="", example="")


def declare_table_array(kind: type[Table], doc: str, *, required: bool = False) -> Any:
    """Declare a key that holds an array of tables."""
    return Key(kind, REQUIRED if required else (), doc, applied_to="", example="", many=True)
