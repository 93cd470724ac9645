# ---------------------------------------------------------------------------
# The runtime: the functions that the steps above call. It contains nothing specific to this node, and is identical in
# all scripts that one pvegen version builds for the same network manager. To verify the SHA-256 in the RUNTIME line:
#   sed '1,/^# RUNTIME /d' SCRIPT | sha256sum
# RUNTIME 0.16.0 ifupdown2 d17f92387591ff558b5dad85630fb072b83ad45754f6c1f9e6e94284ddbd6f5a
# Default timeouts, in seconds. The node's own part may override them.
: "${limit_unit:=60}" "${limit_network:=60}" "${limit_quorum:=120}" "${limit_join:=600}"
: "${limit_api:=90}" "${limit_ssh:=10}" "${limit_clock:=30}" "${limit_password:=300}"

