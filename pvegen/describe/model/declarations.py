"""What tables and keys of a description are made of.

The tables themselves: `model` and what it imports.
"""

from __future__ import annotations

from typing import Any, ClassVar, NamedTuple

from pvegen.describe.model.kinds import Kind, ListOf

REQUIRED: Any = object()
_UNMANAGED = "the current setting is left unchanged"


class Key(NamedTuple):
    """What is known of one key, beside its name.

    kind: Kind, ListOf or a subclass of Table (many: an array of such tables);
    default: the value when absent, REQUIRED where there is none;
    derived: in words, where the value comes from when absent and default is None;
    doc: what it says; lands: the file or command it ends up in; example: TOML.
    """

    kind: Kind | ListOf | type
    default: Any
    doc: str
    lands: str
    example: str
    derived: str = ""
    many: bool = False
    is_unmanaged_if_omitted: bool = False


class Table:
    """One table of the description: its keys' values as attributes, not to be changed.

    A subclass declares its keys by key(), table() and tables(); KEYS holds them.
    Plain classes, since making a frozen dataclass of each would cost more than
    reading a description does. TypeError for an unknown key or a missing one.
    """

    KEYS: ClassVar[dict[str, Key]] = {}
    FILE: ClassVar[str] = ""
    """The file where its values land; keys say what they are called there, or nothing if that is their name."""
    ALONE: ClassVar[dict[str, Any]] = {}
    """What the table states by being there, by its keys, unless they say something else."""

    def __init_subclass__(cls) -> None:
        cls.KEYS = {name: value for name, value in vars(cls).items() if isinstance(value, Key)}
        for name, known in cls.KEYS.items() if cls.FILE else ():
            if not known.lands.startswith("`/"):
                cls.KEYS[name] = known._replace(lands=cls.FILE + (known.lands or f"`{name}`"))

    def __init__(self, **values: Any) -> None:
        for name, known in self.KEYS.items():
            value = values.pop(name, known.default)
            if value is REQUIRED:
                raise TypeError(f"{type(self).__name__} needs {name}")
            self.__dict__[name] = value
        if values:
            raise TypeError(f"{type(self).__name__} has no {', '.join(values)}")

    def list_explicit_keys(self) -> list[str]:
        """The keys that say something else than nothing does."""
        return [name for name, key in self.KEYS.items() if getattr(self, name) != key.default]

    def __setattr__(self, name: str, value: object) -> None:
        raise AttributeError(f"{type(self).__name__}.{name} cannot be changed")


def declare_key(
    kind: Kind | ListOf,
    doc: str,
    lands: str,
    example: str,
    *,
    default: Any = REQUIRED,
    derived: str = "",
    unmanaged: bool = False,
) -> Any:
    """Declare a key that holds a value. With `unmanaged`, omitting the key leaves the current setting unchanged."""
    if unmanaged:
        derived = f"{_UNMANAGED}; {derived}" if derived else _UNMANAGED
    return Key(kind, default, doc, lands, example, derived, is_unmanaged_if_omitted=unmanaged)


def declare_option(
    kind: Kind | ListOf,
    doc: str,
    example: str,
    lands: str = "",
    *,
    default: Any = None,
    derived: str = "",
    unmanaged: bool = True,
) -> Any:
    """Declare an optional key of a table that has a FILE."""
    return declare_key(kind, doc, lands, example, default=default, derived=derived, unmanaged=unmanaged)


def declare_table(kind: type[Table], doc: str, *, required: bool = False) -> Any:
    """Declare a key that holds a table."""
    return Key(kind, REQUIRED if required else None, doc, "", "")


def declare_table_array(kind: type[Table], doc: str, *, required: bool = False) -> Any:
    """Declare a key that holds an array of tables."""
    return Key(kind, REQUIRED if required else (), doc, "", "", many=True)
