# ---------------------------------------------------------------------------
# The state-changing functions. To verify their checksum:
#   sed '1,/^# HANDS /d; /^# -----/,$d' SCRIPT | sha256sum
# HANDS 0ecb518dbf91a1af068501ec1fb9f917f772cc54a0b72527818b9c4aa56c4ff3

# A state-changing function gets its object as arguments. It may also read these values, which are fixed for a run:
#   from the node's own part  node, cluster, digest, step_names, sshd_config, limit_..., network_..., is_classic,
#                             described_objects
#   from a chapter            reference_keeper, a function, if the script refers to guests
#                             copy_limit_keeper, a function, if it has scheduled copies
#   from the command line     call, and the options only, from, overwrite, take_back, activate, confirm, receipt_to,
#                             plan_to, plan_from; secret, the name given to that command
#   from the shared readers   awk_access_items
#   from the store            recorded_steps, those of undo_steps that have something to undo
#   from the requirements     is_format_confirmed, if the run completes the move from format 1 or 2
#   paths                     script_file; state_dir (the store); switch (the directory of a network change);
#                             described_record, guest_record and realm_user_record (the cluster's records)
# These variables hold the state of the run:
#   phase     "need" while requirements are tested, then "want"
#   step      the current step; on_change is the service to reload if the step changes a file
#   log       set once changes are allowed; descriptor 8 writes to the log, and descriptor 9 holds the lock
#   first_output  what the standard output was when the run began
#   undo      the function to call if the run ends early; it reverts an operation that must not stay half done
#   allows_commands  set while a planned change or a backup is being made
#   preview_root  the directory of the preview, while one exists; no_preview is a fixed status
#   unit_...  the state that look_at_unit read last
# Functions that are not defined here are read-only and follow below; "refuse" and "stop" also end the run. The two
# exceptions are end_admission and keep_firewall, which are in the chapters above. line_break is a newline.

