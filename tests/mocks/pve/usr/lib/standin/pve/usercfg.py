"""/etc/pve/user.cfg: users, tokens, groups, pools, roles and ACLs, written as PVE::AccessControl does.

Entries are sorted. Empty lines separate the kinds, even if a kind has no entries (facts-tried 5). Users, groups and
tokens with the same roles on a path share a line. The ACL entries of deleted ones are dropped by the next write.
"""

from collections.abc import Iterator
from itertools import groupby

from .sections import decode_text, encode_text

Fields = dict[str, str]


class Users:
    """The content of user.cfg: users, tokens, pools, roles and groups by name; ACLs as (path, who, role) ->
    propagate.
    """

    def __init__(self, text: str) -> None:
        self.users: dict[str, Fields] = {}
        self.tokens: dict[str, Fields] = {}
        self.groups: dict[str, Fields] = {}
        self.pools: dict[str, Fields] = {}
        self.roles: dict[str, str] = {}
        self.acls: dict[tuple[str, str, str], str] = {}
        for line in text.splitlines():
            kind, *rest = line.split(":")
            fields = [decode_text(field) for field in rest] + [""] * 8
            name = fields[0]
            if kind == "user":
                names = ("enable", "expire", "firstname", "lastname", "email", "comment", "keys")
                self.users[name] = dict(zip(names, fields[1:], strict=False))
            elif kind == "token":
                self.tokens[name] = dict(zip(("expire", "privsep", "comment"), fields[1:], strict=False))
            elif kind == "group":
                self.groups[name] = {"users": fields[1], "comment": fields[2]}
            elif kind == "pool":
                self.pools[name] = {"comment": fields[1], "vms": fields[2], "storage": fields[3]}
            elif kind == "role":
                self.roles[name] = fields[1]
            elif kind == "acl":
                for who in fields[2].split(","):
                    for role in fields[3].split(","):
                        self.acls[fields[1], who, role] = name
        self.users.setdefault("root@pam", {"enable": "1"})

    def __str__(self) -> str:
        def line(*fields: str) -> str:
            return ":".join(fields) + ":\n"

        kinds = [
            "".join(self._format_users()),
            "".join(
                line(
                    "group", name, ",".join(sorted(filter(None, one["users"].split(",")))), encode_text(one["comment"])
                )
                for name, one in sorted(self.groups.items())
            ),
            "".join(
                line(
                    "pool",
                    name,
                    encode_text(one["comment"]),
                    one["vms"],
                    ",".join(sorted(filter(None, one["storage"].split(",")))),
                )
                for name, one in sorted(self.pools.items())
            ),
            "".join(
                line("role", name, ",".join(sorted(privs.split(",")))) for name, privs in sorted(self.roles.items())
            ),
            "".join(self._format_acls()),
        ]
        return "\n".join(kinds)

    def _format_users(self) -> Iterator[str]:
        for name, user in sorted(self.users.items()):
            names = ("firstname", "lastname", "email", "comment", "keys")
            rest = [encode_text(user.get(key, "")) for key in names]
            yield ":".join(["user", name, user.get("enable") or "0", user.get("expire") or "0", *rest]) + ":\n"
            for token, one in sorted(self.tokens.items()):
                if token.startswith(f"{name}!"):
                    yield f"token:{token}:{one.get('expire') or 0}:{one['privsep']}:{encode_text(one['comment'])}:\n"

    def _exists(self, who: str) -> bool:
        return who[1:] in self.groups if who.startswith("@") else who in self.users or who in self.tokens

    def _format_acls(self) -> Iterator[str]:
        """Yields the ACL lines. Users, groups and tokens with the same roles on a path share a line."""
        kept = {key: value for key, value in self.acls.items() if self._exists(key[1])}
        for (path, propagate), entries in groupby(
            sorted(kept, key=lambda k: (k[0], kept[k])), key=lambda k: (k[0], kept[k])
        ):
            roles: dict[str, list[str]] = {}
            for _, who, role in entries:
                roles.setdefault(who, []).append(role)
            alike: dict[str, list[str]] = {}
            for who, his in roles.items():
                alike.setdefault(",".join(sorted(his)), []).append(who)
            for his, members in sorted(alike.items()):
                yield f"acl:{propagate}:{path}:{','.join(sorted(members))}:{his}:\n"
