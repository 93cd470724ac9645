# --- Functions for the awk programs that read network configuration

# shellcheck disable=SC1003,SC1004,SC2016,SC2034 # awk text; used by the files that follow
awk_common={{ awk("shared/words", "shared/addresses", "network/commands", "network/ip_commands") }}
