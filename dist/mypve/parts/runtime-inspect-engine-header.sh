# ---------------------------------------------------------------------------
# The runtime: the functions that the steps above call. It contains nothing specific to this node, and is identical in
# all scripts that one pvegen version builds for the same network manager, without the undo and guard code of
# host tables. To verify the SHA-256 in the RUNTIME line:
#   sed '1,/^# RUNTIME /d' SCRIPT | sha256sum
# RUNTIME 0.8.0 etcnet ab9fba319b550068aa45c6ee3b49cb89c1fe4b985473bbf5fe21e02ec38d3537
# Default timeouts, in seconds. The node's own part may override them.
: "${limit_unit:=60}" "${limit_network:=60}" "${limit_quorum:=120}" "${limit_join:=600}"
: "${limit_api:=90}" "${limit_ssh:=10}" "${limit_clock:=30}" "${limit_password:=300}"

