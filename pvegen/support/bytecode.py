"""Stores compiled Jinja templates in the user's cache folder."""

import jinja2
from jinja2.bccache import Bucket, bc_magic

from pvegen.support.cache import Cache

_MAGIC = bc_magic + f" {jinja2.__version__} ".encode()


class TemplateCache(jinja2.BytecodeCache):
    """A Jinja bytecode cache with one file per template."""

    def __init__(self) -> None:
        self._cache = Cache()

    def load_bytecode(self, bucket: Bucket) -> None:
        """Loads a compiled template from the cache, if a valid one exists."""
        bucket.code = self._cache.load(bucket.key, _MAGIC + bucket.checksum.encode())

    def dump_bytecode(self, bucket: Bucket) -> None:
        """Stores a compiled template in the cache."""
        self._cache.store(bucket.key, _MAGIC + bucket.checksum.encode(), bucket.code)
