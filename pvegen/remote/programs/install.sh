# Runs install_pve.sh. The marker separates its output from that of the login shell.
require_own_uploads
echo pvegen-output
PVEGEN_MARKERS=yes sh "$@" </dev/null 2>&1
