"""Adds the comments in cluster.fw and host.fw to the tables that `pvegen import` or `pvegen pull` has read.

`facts` has the lines that the probe, a shell script, has printed on a node. `cluster` is the TOML data of [firewall],
and `nodes` has that of each [node.firewall], by node name.
"""

import re
from collections.abc import Hashable, Iterator, Mapping

from pvegen.describe.model.characters import find_invalid_comment_characters
from pvegen.probe.facts import Facts
from pvegen.support.passwords import find_passwords
from pvegen.tables.firewall.parsing import Data, read_line

# The facts about cluster.fw have this in place of a node's name.
_CLUSTER = "-"
# The node, the section's header, the line within it if any, and the comment (print_firewall_comments in the probe).
# Examples are "pve1 [RULES] IN ACCEPT -p icmp # monitoring" and "- [IPSET office] # second floor".
_FACT = re.compile(r"(\S+) (\[[^]]*\]) ?([^#]*?) ?# ?(.+)")


def add_comments(facts: Facts, cluster: Data, nodes: Mapping[str, Data]) -> None:
    """Set the key `comment` of the aliases, IP sets, groups and rules that have one."""
    for table, comment in _match_comments(facts, cluster, nodes):
        table["comment"] = " ".join(comment.split())


def import_comments(facts: Facts, cluster: Data, nodes: Mapping[str, Data]) -> None:
    """Set only the comments that a script would write exactly as they are. Scripts leave the others unchanged."""
    for table, comment in _match_comments(facts, cluster, nodes):
        is_describable = comment == " ".join(comment.split()) and not find_invalid_comment_characters(comment)
        if is_describable and not find_passwords(comment):
            table["comment"] = comment


def _match_comments(facts: Facts, cluster: Data, nodes: Mapping[str, Data]) -> Iterator[tuple[Data, str]]:
    """Yield each table whose line has a comment, with that comment."""
    comments: dict[Hashable, str] = {}
    for fact in facts.lines["firewall-comment"]:
        if match := _FACT.fullmatch(fact):
            owner, header, line, text = match.groups()
            section, identity = read_line(header, line)
            comments.setdefault((owner, section, frozenset(identity.items())), text.strip())

    for owner, firewall in {_CLUSTER: cluster, **nodes}.items():
        for section, identity, table in _list_tables(firewall):
            if comment := comments.get((owner, section, frozenset(identity.items()))):
                yield table, comment


def _list_tables(firewall: Data) -> Iterator[tuple[str, Data, Data]]:
    """Yield (section, identity, table) for each table that can have a comment.

    As in `read_line`, an alias is identified by its name, a rule by all its keys, and a section's header by none.
    """
    for alias in firewall.get("alias", ()):
        yield "aliases", {"name": alias["name"]}, alias
    for rule in firewall.get("rule", ()):
        yield "rules", rule, rule
    for kind in ("ipset", "group"):
        for table in firewall.get(kind, ()):
            section = f"{kind} {table['name']}"
            yield section, {}, table
            for rule in table.get("rule", ()):
                yield section, rule, rule
