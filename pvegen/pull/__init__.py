"""Compares the last apply, the cluster and the description: for `pvegen pull`, and to say what a plan would undo."""

from functools import partial

from pvegen.messages import catalogue

pull_message = partial(catalogue.format_message, "pull")
pull_error = partial(catalogue.make_user_error, "pull")
"""Format a [pull] message from its key and placeholder values, as a string or as an exception to raise."""
