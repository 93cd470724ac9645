"""The [[file]] table."""

import re
from typing import Any

from pvegen.describe.model import characters, downloads, kinds
from pvegen.describe.model.declarations import Table, declare_toml_key
from pvegen.describe.model.kinds import FILE_MODE, FrozenMap, InvalidValue, Kind, ListOf, MapOf, make_regex_value_type
from pvegen.describe.model.node_scope import declare_nodes_key
from pvegen.describe.model.source_file import SOURCE_FILE, SourceFile, reject_private_key

# systemd writes some characters of a unit's name as \xHH (systemd-escape(1)).
_ESCAPE = r"\\x[0-9a-f]{2}"
# One component of a path, other than "." and "..".
_NAME = rf"(?!\.\.?(?:/|$))(?:[A-Za-z0-9_@+=,:.-]|{_ESCAPE}){{1,100}}"
# The control characters, apart from the tab.
_CONTROL = r"[\x00-\x08\x0a-\x1f\x7f]"


def _find_invalid_path_characters(text: str) -> list[characters.Fault]:
    """Return the errors of a path. Escapes are masked by text of the same length, so that positions stay right."""
    return characters.find_invalid_characters(re.sub(_ESCAPE, "xxxx", text))


def _find_unprintable_characters(text: str) -> list[characters.Fault]:
    """Return the errors of a text that may be empty, start with a hyphen, or have spaces at its ends."""
    if text.isprintable():
        return []
    return characters.find_invalid_free_text_characters(re.sub("[ -]", "x", text))


def _parse_content(text: str) -> str:
    reject_private_key(text.encode())
    return text


def _parse_line(text: str) -> str:
    if not text.strip() or re.search(_CONTROL, text):
        raise InvalidValue("invalid_file_line")
    return _parse_content(text)


def _parse_value(value: str | int) -> str | int:
    return _parse_content(value) if isinstance(value, str) else value


PATH = make_regex_value_type(
    "absolute path", f"(?:/{_NAME})+", error_name="invalid_file_path", max_length=240
)._replace(faults=_find_invalid_path_characters)
CONTENT = Kind("any text", "string", _parse_content, {"type": "string"}, faults=lambda _: [])
OWNER = make_regex_value_type(
    "name or number", "[A-Za-z_][A-Za-z0-9_.-]{0,31}|0|[1-9][0-9]{0,8}", error_name="invalid_file_owner"
)
UNIT = make_regex_value_type(
    "systemd unit", "[A-Za-z0-9][A-Za-z0-9_@.-]*(?<![@.])", error_name="invalid_unit_to_reload", max_length=100
)
LINE = Kind("line of text", "string", _parse_line, {"type": "string"}, faults=lambda _: [])
LINK_TARGET = make_regex_value_type(
    "path", rf"(?!-)(?:[A-Za-z0-9_@+=,:./-]|{_ESCAPE})+", error_name="invalid_link_target", max_length=240
)._replace(faults=_find_invalid_path_characters)
ARGUMENT = Kind("text", "string", _parse_content, {"type": "string"}, faults=_find_unprintable_characters)
COMMAND = ListOf(ARGUMENT, at_least=1, may_repeat=True)
VALUE_NAME = make_regex_value_type(
    "value name", "[a-z][a-z0-9_]*", error_name="invalid_template_value_name", max_length=40
)
VALUE = Kind(
    "text or integer",
    "integer or string",
    _parse_value,
    {"type": ["string", "integer"]},
    faults=_find_unprintable_characters,
)


def declare_values_key(doc: str) -> Any:
    """Declare the table of values for templates, for the cluster or for one node."""
    return declare_toml_key(
        MapOf(VALUE_NAME, VALUE),
        doc,
        applied_to="each `[[file]]` with `template = true`",
        example='{ relay = "mail.example.org" }',
        default=None,
        derived="none",
    )


class File(Table):
    """A file, directory or link on the nodes.

    It needs exactly one of `source`, `content`, `url`, `secret`, `directory`, `lines`, `link` and `absent`. If the
    entry is deleted, the next `apply` restores the original file, or the original lines.
    """

    ID_KEY = "path"
    CONTENT_KEYS = ("content", "lines")

    path: str = declare_toml_key(
        PATH,
        "The path on the node. Missing parent directories are created. A path that pvegen or Proxmox VE manages is "
        "refused, and so is one that leads through a symbolic link.",
        applied_to="the file",
        example='"/etc/fail2ban/jail.d/proxmox.conf"',
    )
    source: SourceFile | None = declare_toml_key(
        SOURCE_FILE,
        "The file to copy, byte for byte. It must be inside the description's folder, and can have up to 1 MiB; all "
        "source files together can have 4 MiB. Mark it `-text` in `.gitattributes` if git might convert its line ends.",
        applied_to="the file",
        example='"files/jail.conf"',
        default=None,
        derived="none",
    )
    content: str | None = declare_toml_key(
        CONTENT,
        "The text of the file, in UTF-8. Line breaks in the description are always LF.",
        applied_to="the file",
        example='"[sshd]\\nenabled = true\\n"',
        default=None,
        derived="none",
    )
    url: str | None = declare_toml_key(
        downloads.URL,
        "The address from which each node downloads the file, through the datacenter's `http_proxy`. Only `apply` does "
        "so, and only if the file has another checksum than `sha256`. The node keeps a second copy for the undo. "
        "`file:///PATH` is a file on the node, such as on a mounted medium.",
        applied_to="the file",
        example='"https://downloads.example.org/agent-1.4"',
        default=None,
        derived="none",
    )
    sha256: str | None = declare_toml_key(
        downloads.SHA256,
        "The checksum of the file at `url`, which requires it.",
        applied_to="`sha256sum`",
        example=f'"{"0123456789abcdef" * 4}"',
        default=None,
        derived="none",
    )
    secret: bool = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the content comes from `sh NODE.sh secret file/PATH --data-file FILE`. It can have up to 1 MiB. "
        "`verify` fails until it has been given, and after a manual edit. If `mode` keeps other users from reading a "
        "`content` or `source`, write `secret = false` to publish that text. Sudoers files and cron tables are exempt.",
        applied_to="the file",
        example="true",
        default=False,
    )
    directory: bool = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the path is a directory, such as a mount point. It is removed again only if it is empty.",
        applied_to="`mkdir`",
        example="true",
        default=False,
    )
    lines: FrozenMap | None = declare_toml_key(
        MapOf(LINE, LINE, is_ordered=True),
        "Single lines of an existing file. Each value is a whole line, and replaces the one active line that starts "
        "with its key. Spaces around `=` and `:` do not count, and a longer first word matches only if the new line "
        "has it. A key such as `#Port` matches the active line, or else that comment. Without a match the line is "
        "appended, in the order of the description. Several matches, a continued line, and a match with another "
        "indentation are refused, unless the file already has the new line; `--overwrite` then compares character "
        "for character. `verify` fails if a later line in the same section has the key.",
        applied_to="the file",
        example='{ "relayhost =" = "relayhost = [mail.example.org]:587" }',
        default=None,
        derived="none",
    )
    link: str | None = declare_toml_key(
        LINK_TARGET,
        "Makes the path a symbolic link to this absolute or relative target, which need not exist.",
        applied_to="`ln -s`",
        example='"/usr/share/munin/plugins/cpu"',
        default=None,
        derived="none",
    )
    absent: bool = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the path must not exist. A file or a link is removed; a directory is refused.",
        applied_to="`rm`",
        example="true",
        default=False,
    )
    template: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the build fills in names in double braces, in `source`, `content` or the values of `lines`: "
        "`node.name`, `node.fqdn`, `node.address`, `cluster.name`, `cluster.domain`, and those of `[values]`. "
        "The node fills in [`secret.NAME`](#secret-values), in `source` or `content`.",
        applied_to="the file",
        example="true",
        default=None,
        derived="nothing is filled in, and one of these names in double braces is an error",
    )
    mode: str | None = declare_toml_key(
        FILE_MODE,
        "The permissions.",
        applied_to="`chmod`",
        example='"0644"',
        default=None,
        derived='a new file gets `"0644"` and a new directory `"0755"`. A file with a secret gets `"0600"`, '
        'also if it exists, and a file for sudo `"0440"` (on ALT `"0400"`)',
        unmanaged=True,
    )
    owner: str | None = declare_toml_key(
        OWNER,
        "The user who owns it. An `[[account]]` or a package may create the user in the same run.",
        applied_to="`chown`",
        example='"anna"',
        default=None,
        derived="a new file belongs to root",
        unmanaged=True,
    )
    group: str | None = declare_toml_key(
        OWNER,
        "The group that owns it.",
        applied_to="`chown`",
        example='"adm"',
        default=None,
        derived="a new file belongs to the group root",
        unmanaged=True,
    )
    validate: tuple[str, ...] = declare_toml_key(
        COMMAND,
        "A program and its arguments, which must accept the new content before the file is changed. `%s` stands for "
        "a copy in another folder. It runs as root, without a shell, and never in `check` or `plan`. If it fails "
        "while a secret file with the same `reload` or `restart` is missing, the file is left as a TO DO.",
        applied_to="a command of `apply` and `secret`",
        example='["logrotate", "--debug", "%s"]',
        default=(),
        derived="none",
    )
    run: tuple[str, ...] = declare_toml_key(
        COMMAND,
        "A program and its arguments, which run after the file has changed, and before `reload` or `restart`. A new "
        "or changed command also runs once. It runs as root, without a shell. When the entry is deleted, "
        "[a plan runs it again](#reloads-and-commands).",
        applied_to="a command of `apply` and `secret`",
        example='["postmap", "/etc/postfix/sasl_passwd"]',
        default=(),
        derived="none",
    )
    reload: str | None = declare_toml_key(
        UNIT,
        "The unit to reload or restart after the file has changed, if it is running. After a change of a unit file, "
        "systemd always reads it again, and this unit is restarted.",
        applied_to="`systemctl reload-or-try-restart`",
        example='"fail2ban"',
        default=None,
        derived="sshd for its own files, otherwise none",
    )
    restart: str | None = declare_toml_key(
        UNIT,
        "The unit to restart after the file has changed, if it is running. Use it instead of `reload` for a setting "
        "that the service reads only at its start, as with most files in `/etc/default`.",
        applied_to="`systemctl try-restart`",
        example='"prometheus-node-exporter"',
        default=None,
        derived="none",
    )
    nodes: tuple[str, ...] = declare_nodes_key()

    @property
    def data(self) -> bytes:
        """The described text, before a template is filled in: the content, or the new lines. It can be empty."""
        if self.lines:
            return "".join(f"{line}\n" for line in self.lines.values()).encode()
        return self.source.data if self.source else (self.content or "").encode()
