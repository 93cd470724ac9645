# ---------------------------------------------------------------------------
# Deleted keys that have left an unsafe value. Resetting one could stop a service, so verify fails instead.
# $state_dir/unsafe-keys has a line "SUBJECT KEY" for each key that was applied with a value not known to be safe.
# CHAPTER stated-keys c5729b8ef49aa936d127c7857a6684de2c16a28aa5ad51c6d498483666ace0fd

# expect_stated_key SUBJECT KIND.KEY DESCRIBED COMMAND...: fails verify if the key is deleted, and the value that the
# command prints is still unsafe. DESCRIBED is its described value, or empty.
expect_stated_key() {
    if [ "$phase" = need ] || [ -n "${secret:-}" ]; then return 0; fi
    stated_subject=$1 stated_key=$2 stated_value=$3
    shift 3
    stated_line="$stated_subject ${stated_key##*.}"
    if [ -z "${unsafe_keys:-}" ]; then
        unsafe_keys=$line_break$(query_file "$state_dir/unsafe-keys")$line_break
    fi
    case $unsafe_keys in
        *"$line_break$stated_line$line_break"*) was_unsafe=yes ;;
        *) was_unsafe='' ;;
    esac
    # An import has found the value, and the key was deleted before an apply could record it.
    case ${described_objects:-}$line_break in
        *"imported key/$stated_subject/${stated_key##*.}$line_break"*) was_unsafe=${was_unsafe:-imported} ;;
    esac
    if [ -n "$stated_value" ] && ! is_safe_value "$stated_key" "$stated_value"; then
        if [ -z "$was_unsafe" ] && is_applying; then record_unsafe_key "$stated_line"; fi
    elif [ -z "$was_unsafe" ] || ! kept_value=$("$@"); then
        return 0
    elif is_safe_value "$stated_key" "$kept_value"; then
        if [ "$was_unsafe" = yes ] && is_applying; then forget_unsafe_key "$stated_line"; fi
    elif [ -z "$stated_value" ]; then
        report_unsafe_value "$stated_subject" "$(printf '%s' "${stated_key##*.}" | tr - _)" "$kept_value" "$1"
    fi
}

# find_stated_value KEY WORD...: sets $found_stated_value to the value of the word KEY=VALUE, or to ''.
find_stated_value() {
    stated_name=$1 found_stated_value=''
    shift
    for stated_word in "$@"; do
        case $stated_word in "$stated_name"=* | "$stated_name"[:?]=*) found_stated_value=${stated_word#*=} ;; esac
    done
}

# is_safe_value KIND.KEY VALUE: returns whether the value is known to give no access, and to weaken nothing.
is_safe_value() {
    for safe_pattern in \
        'file.mode=[0-7][0145][0145]' file.owner=root file.owner=0 file.group=root file.group=0 \
        dataset.sync=standard dataset.sync=always 'ceph.pool.size=[2-9]' ceph.pool.size=10 \
        'ceph.pool.min_size=[2-9]' ceph.pool.min_size=10 storage.shared= storage.shared=0 \
        storage.smbversion= storage.smbversion=default 'storage.smbversion=3*' realm.groups-claim= \
        realm.groups-autocreate= realm.groups-autocreate=0 realm.sslversion= \
        'realm.sslversion=tlsv1_[23]' job.script= job.notification-mode= job.notification-mode=auto \
        job.notification-mode=legacy-sendmail job.notification-mode=notification-system \
        status.cfg.influxdbproto= status.cfg.influxdbproto=udp status.cfg.influxdbproto=https \
        status.cfg.otel-protocol= status.cfg.otel-protocol=https notifications.cfg.mode= \
        notifications.cfg.mode=tls notifications.cfg.mode=starttls notifications.cfg.mode=all \
        notifications.cfg.mode=any notifications.cfg.disable= notifications.cfg.disable=0 \
        notifications.cfg.disable=false; do
        # shellcheck disable=SC2254 # it is a pattern
        case $1=$2 in $safe_pattern) return 0 ;; esac
    done
    return 1
}

# report_unsafe_value SUBJECT KEY VALUE [FUNCTION]: reports the manual task. FUNCTION has printed the value.
report_unsafe_value() {
    unsafe_advice="Describe $2 again, with the value that it should have, or set a safe value manually."
    case ${4:-}:$2 in
        cluster_values:mode) ;; # Proxmox VE cannot delete it
        cluster_values:*) unsafe_advice="Describe $2 again, with the value that it should have, or write unset = [\"$2\"]." ;;
        print_inherited_value:*) unsafe_advice="The job inherits this value from /etc/vzdump.conf. Delete it there, or describe it: in a [[file]] for that path, or as $2 of the job." ;;
    esac
    if is_verifying; then
        failed --fault "stated.unsafe|subject=$1|key=$2" "$1: $2 is no longer described, but keeps a value that may be unsafe" found "$2 = $3" help "$unsafe_advice"
    else
        report_task --fault "stated.unsafe|subject=$1|key=$2" "$1: $2 is no longer described, but keeps a value that may be unsafe" "TODO by hand: "'describe the value that it should have'
        detail found "$2 = $3" help "$unsafe_advice"
    fi
}

# record_unsafe_key LINE: adds a line to the record. It comes before the change, so that an interrupted run has it too.
record_unsafe_key() {
    unsafe_keys=$unsafe_keys$1$line_break
    save_unsafe_keys
}

# forget_unsafe_key LINE: deletes a line from the record.
forget_unsafe_key() {
    unsafe_keys=${unsafe_keys%%"$line_break$1$line_break"*}$line_break${unsafe_keys#*"$line_break$1$line_break"}
    save_unsafe_keys
}

# save_unsafe_keys: writes the record.
save_unsafe_keys() {
    save "$state_dir/unsafe-keys" "$(printf '%s' "$unsafe_keys" | sed '/^$/d')$line_break"
}

