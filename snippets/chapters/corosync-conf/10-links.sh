# ---------------------------------------------------------------------------
# Reading corosync.conf.
# CHAPTER corosync-conf {{ digest }}

{% include "shared/corosync.sh" %}
