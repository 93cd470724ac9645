# ---------------------------------------------------------------------------
# Reading JSON.
# CHAPTER json {{ digest }}

{% include "shared/json.sh" %}
