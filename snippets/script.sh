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
{!# A full disk truncates a file at a block boundary, so everything up to the trap must fit into 4096 bytes.
    "help" prints all comments up to the first line of code. #!}
export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LC_ALL=C TMPDIR=/run
export LVM_SUPPRESS_FD_WARNINGS=1 # commands inherit our lock, which LVM would report as a leak
damaged={{ m("head.damaged") }}
damaged_do={{ m("head.damaged_do") }}
# Refuse Windows line endings, which put a carriage return into this variable. They would break a multi-line "if",
# and the final "#" hides the one after "fi".
line_end=
if [ -n "$line_end" ]; then printf '%s\n' "$damaged" "$damaged_do" >&2; exit 78; fi #

# Refuse "sh <(cat FILE)": the script must read itself again.
if [ -p "$0" ]; then
    printf '%s\n' {{ m("head.piped") }} >&2
    exit 78
fi

# Until the script is known to be complete, an exit means that the shell has run out of text.
trap {{ ('echo "' ~ t("head.cut_off") ~ '" >&2; exit 78') | string }} EXIT

# Open any closed standard stream. Otherwise the next file opened would take its number and receive our messages.
if [ ! -e /proc/self/fd/0 ]; then exec </dev/null; fi
if [ ! -e /proc/self/fd/1 ]; then exec >/dev/null; fi
if [ ! -e /proc/self/fd/2 ]; then exec 2>/dev/null; fi

# $copy is the path of this script's text. The shell has the option "s" if it reads that from standard input.
case $- in
    *s*) copy=/proc/$$/fd/0 ;;
    *) copy=$0 ;;
esac

if [ "$copy" = "$0" ]; then
    # Restart once in a clean environment, because the caller's variables and functions could clash with ours. Keep
    # only the SSH connection, and what pvegen and its helper scripts pass to this script.
{% set uses_apt = "packages" in step_names or "repositories" in step_names or "install" in step_names %}
{% if uses_apt %}
    # A failed download names the proxy variables that were set. Their values may have passwords.
{% endif %}
    if [ "${pvegen:-}" != clean ]; then
        exec env -i pvegen=clean \
            SSH_CONNECTION="${SSH_CONNECTION:-}" \
            ${PVEGEN_RUN:+PVEGEN_RUN=yes} \
            ${PVEGEN_NEW_ADDRESS:+PVEGEN_NEW_ADDRESS="$PVEGEN_NEW_ADDRESS"} \
            ${PVEGEN_NO_MEMBERS:+PVEGEN_NO_MEMBERS=yes} \
            ${PVEGEN_ASKED:+PVEGEN_ASKED=yes} \
            ${PVEGEN_LOGIN:+PVEGEN_LOGIN="$PVEGEN_LOGIN"} \
            ${PVEGEN_TERMINAL:+PVEGEN_TERMINAL="$PVEGEN_TERMINAL"} \
            ${PVEGEN_TIME:+PVEGEN_TIME="$PVEGEN_TIME"} \
            ${PVEGEN_RETURNS:+PVEGEN_RETURNS="$PVEGEN_RETURNS"} \
            ${PVEGEN_APPLIES:+PVEGEN_APPLIES=yes} \
{% if secrets %}
            ${PVEGEN_SEALED_VERSION:+PVEGEN_SEALED_VERSION="$PVEGEN_SEALED_VERSION"} \
{% endif %}
{% if uses_apt %}
            PVEGEN_PROXY_VARIABLES="${http_proxy:+ http_proxy}${https_proxy:+ https_proxy}" \
{% endif %}
            /bin/sh "$0" "$@"
    fi
    # Restart in bash if cp is built in. The built-in cp and sed of busybox lack options that we need.
    if [ "$(command -v cp)" = cp ]; then exec /bin/bash --posix "$0" "$@"; fi
fi

# Line 2 has the SHA-256 of all other lines, so that a modified copy refuses to run. A pipe cannot be checked.
if [ "$copy" = "$0" ] || [ -f "$copy" ]; then
    if [ "$(sed 2d "$copy" 2>/dev/null | sha256sum)" != "$digest  -" ]; then
        trap - EXIT
        printf '%s\n' "$damaged" "$damaged_do" >&2
        exit 78
    fi
fi

# A file is now known to be complete. Standard input is complete once its last line calls main, which removes the trap.
if [ "$copy" = "$0" ]; then trap - EXIT; fi
set -u

{!# Almost every change rewrites one of these lines, so they are a part of their own. It ends at the first empty line. #!}
{{ t("head.summary", node=node) | comment(116) }}
step_names='{{ step_names | sh }}'
# On a cluster member, rollback undoes only the files, and the units, of these steps.
member_undoes_files={{ steps | selectattr("undoes_files") | map(attribute="name") | join(" ") | string }}
member_undoes_units={{ steps | selectattr("undoes_units") | map(attribute="name") | join(" ") | string }}
{% if watches %}
# The watch reports the findings of these steps once for the whole cluster.
cluster_steps={{ steps | selectattr("of_cluster") | map(attribute="name") | join(" ") | string }}
{% endif %}
{% for row in secrets.split() | rows %}
secret_names={% if not loop.first %}$secret_names{% endif %}{{ (("" if loop.first else " ") ~ row | join(" ")) | string }}
{% endfor %}
{% if cluster_checksum %}
cluster_build={{ cluster_checksum | string }} # the checksum of the cluster-wide settings
{% endif %}

{{ t("head.words") | comment(116) }}
{{ t("head.undoes") | comment(116) }}

node={{ node | string }}
node_address={{ node_address | string }}
cluster={{ cluster | string }}
target={{ target | string }}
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
sshd_unit={{ ssh_unit | string }}
root_by_key={{ root_by_key | string }} # this sshd's spelling of "keys only"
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
{{ t("head.order") | comment }}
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
