"""Converts a description of format 1 or 2 to format 3: `pvegen migrate`."""

from functools import partial

from pvegen.messages import catalogue

migration_message = partial(catalogue.format_message, "migration")
"""Formats a [migration] message from its key and placeholder values."""
