# ---------------------------------------------------------------------------
# The runtime: the functions that the steps above call. It contains nothing specific to this node, and is identical in
# all scripts that one pvegen version builds for the same network manager. To verify the SHA-256 in the RUNTIME line:
#   sed '1,/^# RUNTIME /d' SCRIPT | sha256sum
# RUNTIME 0.17.0 etcnet 8ed3b24cade08a562eee2d07e34c4f4474ad533c29434dec376ee174a14a89c6
# Default timeouts, in seconds. The node's own part may override them.
: "${limit_unit:=60}" "${limit_network:=60}" "${limit_quorum:=120}" "${limit_join:=600}"
: "${limit_api:=90}" "${limit_ssh:=10}" "${limit_clock:=30}" "${limit_password:=300}"

