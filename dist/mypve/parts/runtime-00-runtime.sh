# ---------------------------------------------------------------------------
# The runtime: the functions that the steps above call. It contains nothing specific to this node, and is identical in
# all scripts that one pvegen version builds for the same network manager. To verify the SHA-256 in the RUNTIME line:
#   sed '1,/^# RUNTIME /d' SCRIPT | sha256sum
# RUNTIME 0.5.0 etcnet 6a963d73b89060f91b84f0c7aea8a0d855e9fabffba1dcff4ef6262467b53ae5
# Default timeouts, in seconds. The node's own part may override them.
: "${limit_unit:=60}" "${limit_network:=60}" "${limit_quorum:=120}" "${limit_join:=600}"
: "${limit_api:=90}" "${limit_ssh:=10}" "${limit_clock:=30}" "${limit_password:=300}"

