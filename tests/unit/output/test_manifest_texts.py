"""The manifest stores texts line by line, and reads them back unchanged."""

from __future__ import annotations

import random
import tomllib

import tomli_w

from pvegen.describe.model.source_file import SourceFile
from pvegen.output.manifest_texts import join_texts, split_texts

PIECES = [b"\n", b"\r\n", b"a = 1", b'"""', b"\\", b"<<<<<<< HEAD\n", b"\0", b"\xff", "é".encode(), b"\xef\xbb\xbf"]


def test_any_text_or_source_file_survives_the_manifest() -> None:
    generator = random.Random(1)
    for _ in range(300):
        data = b"".join(generator.choices(PIECES, k=generator.randrange(8)))
        stated = {"file": [{"source": SourceFile("a", data).to_record(), "content": data.decode("latin-1")}]}
        text = tomli_w.dumps(split_texts(stated))
        assert join_texts(tomllib.loads(text)) == stated
        assert "\n<<<<<<<" not in text


def test_a_record_of_an_earlier_release_is_read_unchanged() -> None:
    stated = {"file": [{"source": {"path": "a", "base64": "YQpiCg=="}, "content": "a\nb\n"}]}
    assert join_texts(stated) == stated
