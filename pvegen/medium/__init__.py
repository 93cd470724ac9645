"""`pvegen medium`: copies the vendors' signed indexes, and only the packages that the nodes need, to a folder."""

from functools import partial

from pvegen.messages import catalogue

medium_message = partial(catalogue.format_message, "medium")
medium_error = partial(catalogue.make_user_error, "medium")
