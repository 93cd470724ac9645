"""Runs built scripts on their nodes, using the workstation's own ssh client."""

from functools import partial

from pvegen.messages import catalogue

run_message, run_error = partial(catalogue.format_message, "run"), partial(catalogue.make_user_error, "run")
"""Format a [run] message from its key and placeholder values, as a string or as an exception to raise."""
