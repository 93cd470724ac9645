"""Imports a running cluster: the probe prints each node's facts, and this package turns them into a description."""

from functools import partial

from pvegen.messages import catalogue

import_message = partial(catalogue.format_message, "import")
"""Format a message of the [import] catalogue, given its key and its placeholders."""
