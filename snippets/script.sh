#!/bin/sh
digest={{ digest | string }}
{{ t("head.title", node=node, cluster=cluster, title=title) | comment }}
{% if creates and is_cluster %}
{{ t("head.creates") | comment }}
{% elif is_cluster %}
{{ t("head.joins", member=member) | comment }}
{% endif %}
#
{{ usage_text | comment }}
#
{{ t("head.made", version=version) | comment }}
{!# A full disk truncates a file at a block boundary, so everything up to the trap must fit into 4096 bytes. That is
    why most comments in this part are template comments, which the script does not contain. "help" prints the
    comments above. The code below checks the line endings and descriptors, and restarts in a clean /bin/sh. #!}
export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LC_ALL=C TMPDIR=/run
{!# Commands inherit the descriptor of the lock on purpose, which LVM reports as a leak; see lvm(8). #!}
export LVM_SUPPRESS_FD_WARNINGS=1
damaged={{ m("head.damaged") }}
damaged_do={{ m("head.damaged_do") }}
{!# With Windows line endings this variable gets a carriage return. The "#" after "fi" hides the one on that line. #!}
line_end=
if [ -n "$line_end" ]; then printf '%s\n' "$damaged" "$damaged_do" >&2; exit 78; fi #

{!# If descriptor 0, 1 or 2 were closed, the next file opened would take its number and receive our messages. #!}
if [ ! -e /proc/self/fd/0 ]; then exec </dev/null; fi
if [ ! -e /proc/self/fd/1 ]; then exec >/dev/null; fi
if [ ! -e /proc/self/fd/2 ]; then exec 2>/dev/null; fi
{!# A named pipe, as in "sh <(cat FILE)", can be read only once. #!}
if [ -p "$0" ]; then printf '%s\n' {{ m("head.piped") }} >&2; exit 78; fi
{!# If a pipe breaks, or a file ends before the test of its digest, the shell exits early. #!}
trap {{ ('echo "' ~ t("head.cut_off") ~ '" >&2; exit 78') | string }} EXIT
copy=$0
case $- in
    *s*) copy=/proc/$$/fd/0 ;;
    *)
        {!# Restart with an empty environment: the caller's variables and functions could clash with ours. #!}
        if [ "${pvegen:-}" != clean ]; then
            exec env -i pvegen=clean ${PVEGEN_RUN:+PVEGEN_RUN=yes} SSH_CONNECTION="${SSH_CONNECTION:-}" \
                ${PVEGEN_NEW_ADDRESS:+PVEGEN_NEW_ADDRESS="$PVEGEN_NEW_ADDRESS"} \
                ${PVEGEN_NO_MEMBERS:+PVEGEN_NO_MEMBERS=yes} \
                ${PVEGEN_LOGIN:+PVEGEN_LOGIN="$PVEGEN_LOGIN"} /bin/sh "$0" "$@"
        fi
        {!# The busybox shell prefers its built-in cp, sed and others, which lack options that we need. #!}
        if [ "$(command -v cp)" = cp ]; then exec /bin/bash --posix "$0" "$@"; fi
        ;;
esac
# Line 2 has the SHA-256 of all other lines, so that a modified copy refuses to run. A pipe cannot be checked.
if { [ "$copy" = "$0" ] || [ -f "$copy" ]; } && [ "$(sed 2d "$copy" 2>/dev/null | sha256sum)" != "$digest  -" ]; then
    trap - EXIT
    printf '%s\n' "$damaged" "$damaged_do" >&2
    exit 78
fi
{!# A file is now known to be complete. For standard input, main removes the trap. #!}
if [ "$copy" = "$0" ]; then trap - EXIT; fi
set -u

{{ t("head.words") | comment(116) }}
{% if has_host_code %}
{{ t("head.undoes") | comment(116) }}
{% endif %}

node={{ node | string }}
cluster={{ cluster | string }}
target={{ target | string }}
{% if undoes_deletions %}
undoes_deletions=yes # format 3: undoes the entries of /etc/pve/pvegen-described that this script lacks
{% endif %}
{% if "packages" in step_names %}
packages_by={{ packages_by | string }}
{% endif %}
other_nodes={{ others | string }}
{% if member %}
trust={{ trust | string }}
{% endif %}
{% if admits or member %}
open_minutes={{ open_minutes }} # how long "admit" allows root password login
{% endif %}
ssh_dir={{ ssh_dir | string }}
sshd_config=$ssh_dir/sshd_config
# All units that the steps use, so that check can query systemd once.
{% for row in units.split() | rows %}
unit_names={% if not loop.first %}$unit_names{% endif %}{{ (("" if loop.first else " ") ~ row | join(" ")) | string }}
{% endfor %}
{% if "root-login" in step_names %}
sshd_unit={{ ssh_unit | string }}
root_by_key={{ root_by_key | string }} # this sshd's spelling of "keys only"
{% endif %}
{% if secrets %}
secret_names={{ secrets | string }}
{% endif %}
{% if certified_joiners %}
certified_joiners={{ certified_joiners | string }} # these get a custom or ACME certificate once they have joined
{% endif %}
{% if certificate_nodes %}
# These members have a custom certificate. Backups of /etc/pve leave out its key.
certificate_nodes={{ certificate_nodes | string }}
database_copier='copy_database_without_keys'
{% endif %}

{% if stated_limits %}
{{ t("head.limits") | comment }}
{% for name, seconds in stated_limits.items() %}
limit_{{ name | sh }}={{ seconds }}
{% endfor %}

{% endif %}
# On a cluster member, rollback undoes only the files, and the units, of these steps.
member_undoes_files={{ steps | selectattr("undoes_files") | map(attribute="name") | join(" ") | string }}
member_undoes_units={{ steps | selectattr("undoes_units") | map(attribute="name") | join(" ") | string }}
{% if watches %}
# The watch reports the findings of these steps once for the whole cluster.
cluster_steps={{ steps | selectattr("of_cluster") | map(attribute="name") | join(" ") | string }}
{% endif %}

{{ t("head.order") | comment }}
step_names='{{ step_names | sh }}'
each_step() {
{% for step in steps %}
    if step {{ step.name | sh }} {{ step.title_word }}; then {% if step.is_batched %}in_batch {% endif %}step_{{ step.function | sh }}; fi
{% endfor %}
}

{% for step in steps %}
{{ step.why | comment(116) }}
{{ step.text }}
{% endfor %}
# ===========================================================================
{{ t("head.ends") | comment(116) }}

@runtime@
main "$@"
