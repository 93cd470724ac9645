"""The short output of `pvegen update`: an overview, one line for each stage of each node, and the result."""

from functools import partial

from pvegen.messages import catalogue

update_message = partial(catalogue.format_message, "update")
"""Format an [update] message from its key and placeholder values."""
