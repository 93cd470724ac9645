# ---------------------------------------------------------------------------
# The runtime: the functions that the steps above call. It contains nothing specific to this node, and is identical in
# all scripts that one pvegen version builds for the same network manager. To verify the SHA-256 in the RUNTIME line:
#   sed '1,/^# RUNTIME /d' SCRIPT | sha256sum
# RUNTIME 0.17.0 etcnet 9cbb749c85b2d10ff8dc76a97b5b23e5d45c14a32b1bafd00f24b97a25a26637
# Default timeouts, in seconds. The node's own part may override them.
: "${limit_unit:=60}" "${limit_network:=60}" "${limit_quorum:=120}" "${limit_join:=600}"
: "${limit_api:=90}" "${limit_ssh:=10}" "${limit_clock:=30}" "${limit_password:=300}"

