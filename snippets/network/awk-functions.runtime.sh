# --- Functions for the awk programs that read network configuration

# shellcheck disable=SC1003,SC1004,SC2016,SC2034 # awk text; used by the files that follow
awk_addresses={{ awk("shared/words", "shared/addresses") }}
# shellcheck disable=SC2016 # awk text
awk_commands={{ awk("network/commands") }}

awk_common=$awk_addresses$awk_commands
