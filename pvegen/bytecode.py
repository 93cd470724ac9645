"""Jinja's compiled templates among what is kept from call to call."""

from __future__ import annotations

import jinja2
from jinja2.bccache import Bucket, bc_magic

from pvegen.cache import Cache

_MAGIC = bc_magic + f" {jinja2.__version__} ".encode()


class TemplateCache(jinja2.BytecodeCache):
    """For an environment; each template has a file of its own."""

    def __init__(self) -> None:
        self._kept = Cache()

    def load_bytecode(self, bucket: Bucket) -> None:
        """Take the bucket's code from its file, if that is as it should be."""
        bucket.code = self._kept.load(bucket.key, _MAGIC + bucket.checksum.encode())

    def dump_bytecode(self, bucket: Bucket) -> None:
        """Keep the bucket's code."""
        self._kept.store(bucket.key, _MAGIC + bucket.checksum.encode(), bucket.code)
