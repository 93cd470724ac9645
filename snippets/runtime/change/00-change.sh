# ---------------------------------------------------------------------------
# The hands: code that can change a node. To compare it with the text that was read:
#   sed '1,/^# HANDS /d; /^# -----/,$d' SCRIPT | sha256sum
# HANDS {{ digest }}

# A hand gets what it works on as arguments. Beside them it may read what is the same for a whole run:
#   of the node's own part  node, cluster, digest, sshd_config, limit_..., network_..., is_classic
#   of the command line     call, and the options only, overwrite, activate, confirm, receipt_to
#   places                  script_file; state_dir, which is the store; switch, the folder of the network's switch
# These say how far the run is:
#   phase        "need" while requirements are looked at, then "want"
#   step         the step that runs; on_change is the service that has to be told when the step changes a file
#   log          set once something may be changed; descriptor 8 writes to the log, and 9 holds the lock
#   undo         the function to call if the run ends early: it takes back what must not stay half done
#   unit_...     what look_at_unit has last found out about a unit
# Functions that are not defined here are further down. They only look or speak; "refuse" and "stop" also end the run.
# But two are in chapters above, and change the node: end_admission and keep_firewall. line_break is a newline.
