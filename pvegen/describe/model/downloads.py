"""The value types of a download, which [[file]] and [[storage.download]] share."""

from pvegen.describe.model.kinds import make_regex_value_type

_HOST = r"(?:[A-Za-z0-9][A-Za-z0-9._-]*|\[[0-9A-Fa-f:]+\])(?::[0-9]{1,5})?"

# Plans and logs show the URL, so it has no user, password or query.
URL = make_regex_value_type(
    "HTTP, HTTPS or file URL",
    f"(?:https?://{_HOST}|file://)/[A-Za-z0-9._~%+=,:/-]+",
    error_name="invalid_download_url",
    max_length=500,
)
SHA256 = make_regex_value_type(
    "SHA-256 checksum", "[0-9A-Fa-f]{64}", error_name="invalid_checksum", make=lambda found: found[0].lower()
)
