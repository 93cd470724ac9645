# ---------------------------------------------------------------------------
# Reading the disks of guests from their configurations.
# CHAPTER guest-disks {{ digest }}

{% include "shared/guest_disks.sh" %}
