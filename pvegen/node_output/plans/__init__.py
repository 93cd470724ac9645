"""Reads the plans that `sh NODE.sh plan` saves, as untrusted input, and combines them into one summary for review."""

from functools import partial

from pvegen.messages import catalogue

plan_message = partial(catalogue.format_message, "plans")
plan_error = partial(catalogue.make_user_error, "plans")
"""Format a [plans] message from its key and placeholder values, as a string or as an exception to raise."""
