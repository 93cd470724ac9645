"""Which texts count as having a literal password, and how it is masked."""

from __future__ import annotations

import random
import string

import pytest
from helpers.password_samples import CERTAIN, HARMLESS, NAMED, SECRET, SHAPED, UNCERTAIN

from pvegen.support.passwords import find_password_references, find_passwords, mask_passwords, mask_setting


@pytest.mark.parametrize("form", CERTAIN + UNCERTAIN + NAMED)
def test_password_is_found_and_masked(form: str) -> None:
    text = f"first\n{form.format(SECRET)}\nlast\n"
    assert [password.line for password in find_passwords(text)] == [2]
    masked = mask_passwords(text)
    assert "harbour" not in masked
    assert masked.startswith("first\n")
    assert masked.endswith("***\nlast\n")


@pytest.mark.parametrize("form", CERTAIN + UNCERTAIN)
def test_plain_word_counts_only_in_a_certain_place(form: str) -> None:
    assert bool(find_passwords(form.format("harbour"))) == (form in CERTAIN)


@pytest.mark.parametrize("form", CERTAIN + UNCERTAIN)
def test_every_password_can_be_declared_harmless(form: str) -> None:
    assert not find_passwords(form.format(SECRET), [SECRET])
    assert find_passwords(form.format(SECRET + "x"), [SECRET])


@pytest.mark.parametrize("form", CERTAIN + UNCERTAIN)
def test_whole_line_can_be_declared_harmless(form: str) -> None:
    line = form.format(SECRET)
    text = f"first\n{line}\npassword = {SECRET}x\n"
    for declared in (line, line.strip()):
        assert [password.line for password in find_passwords(text, [declared])] == [3]


def test_end_of_a_line_excuses_no_password_before_it() -> None:
    assert find_passwords(f"tool --password {SECRET} --user me", ["--user me", "me", ""])


@pytest.mark.parametrize("secret", SHAPED)
def test_secret_is_found_by_its_shape(secret: str) -> None:
    assert mask_passwords(f"tool '{secret}' a") == "tool '***"
    assert mask_passwords(f"anna:{secret}") == "anna:***"


@pytest.mark.not_quick
@pytest.mark.parametrize(("length", "missed_at_most"), [(12, 20), (20, 5)])
def test_generated_password_does_not_pass_as_code(length: int, missed_at_most: int) -> None:
    generator = random.Random(1)
    characters = string.ascii_letters + string.digits + string.punctuation.replace("'", "")
    passwords = ["".join(generator.choices(characters, k=length)) for _ in range(2000)]
    missed = [password for password in passwords if not find_passwords(f"password = '{password}'")]
    assert len(missed) <= missed_at_most


@pytest.mark.parametrize("text", HARMLESS)
def test_text_without_a_password_passes(text: str) -> None:
    assert not find_passwords(text)
    assert mask_passwords(text) == text


def test_all_words_of_a_passphrase_are_masked() -> None:
    assert mask_passwords("passphrase = correct horse battery") == "passphrase = ***"


def test_references_are_the_values_in_the_place_of_a_password() -> None:
    text = 'user = {{ login }}\npassword = {{ word }}\nhttps://me:{{ other }}@host\nPASSWORD="$site_third"\n'
    assert find_password_references(text) == {("word", "password"), ("other", "password"), ("third", "password")}
    assert find_password_references("tool --key {{ word }}") == {("word", "token")}


def test_name_of_a_setting_makes_its_value_a_password() -> None:
    assert mask_setting("db_password", "harbour") == "***"
    assert mask_setting("comment", ["harbour", "password: harbour", 1]) == ["harbour", "password: ***", 1]


def test_random_texts_are_masked_completely_and_keep_their_lines() -> None:
    generator = random.Random(1)
    pieces = ["password", "token", " ", "=", ":", '"', "'", "\n", "#", "$", "{{", "}}", "://", "@", "a1b2c3d4e5f6", "x"]
    for _ in range(500):
        text = "".join(generator.choices(pieces, k=generator.randrange(20)))
        masked = mask_passwords(text)
        assert masked.count("\n") == text.count("\n")
        for password in find_passwords(text):
            start_of_line = text[: password.start].rpartition("\n")[2]
            assert len(masked.split("\n")[password.line - 1]) <= len(start_of_line + "***")
