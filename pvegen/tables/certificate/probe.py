"""Imports whether a node has a custom certificate that its administrator maintains."""

from pvegen.probe import import_message
from pvegen.probe.context import ImportContext
from pvegen.probe.facts import Notes


def import_table(context: ImportContext) -> Notes:
    """Sets `custom_certificate` in each node's table. Returns a comment instead if the certificate is unusable."""
    notes: Notes = {}
    for number, facts in enumerate(context.nodes):
        if "valid" in facts.lines["custom-certificate"]:
            context.data["node"][number]["custom_certificate"] = True
        elif "invalid" in facts.lines["custom-certificate"]:
            notes["node", number, "custom_certificate"] = [import_message("certificate_invalid")]
    return notes
