"""The stages of `pvegen plan`, `apply` and `verify`, which build, run over ssh and report in one screen."""

from functools import partial

from pvegen.messages import catalogue

workflow_message = partial(catalogue.format_message, "workflow")
workflow_error = partial(catalogue.make_user_error, "workflow")
"""Format a [workflow] message from its key and placeholder values, as a string or as an exception to raise."""
