# ---------------------------------------------------------------------------
# Scheduled copies: a timer writes an encrypted copy of /etc/pve to a storage. The folder "copy" of the store has:
#   installation   a random ID, which is part of each copy's name. No copy contains it, so no restore brings it back
#   keep           how many copies the timer keeps, if that is more than the script says
#   newest         the last copy that was written: NAME SECONDS-SINCE-1970 SHA-256 CHECKSUM-OF-ITS-SECRET
#   osds           for each encrypted OSD, the newest copy with its key: UUID NAME
# CHAPTER copy {{ digest }}
{!# The step sets $copy_storage to the storage's ID, and $copy_hours to two periods of the schedule. $secret is "copies"
    during the command "secret copies". with_password passes the entered secret to a command on its standard input. #!}

copy_secret_file=/etc/pve/priv/pvegen-copies.secret

# want_copy_timer SCHEDULE: ensures that a systemd timer runs the "copy" command of the last applied script.
want_copy_timer() {
    if [ "$phase" = need ]; then
        need_script_file copy
    elif has_timer_scripts copy && [ -s "$state_dir/copy/installation" ]; then
        same {{ m("copy.scheduled", every=v("$1")) }}
    else
        differs {{ fault("copy.not_set_up") }} \
            {{ m("copy.scheduled", every=v("$1")) }} {{ m("watch.begin") }} '' begin_copies
    fi
    # A copy that was missed is made after the boot, when there is quorum and a guest may serve the storage.
    want_timer copy "$1" 'Write an encrypted copy of /etc/pve' pve-guests.service
}

# describe_begin_copies: describes the scripts that the timer runs, for a plan.
describe_begin_copies() {
    printf 'directory %s\n' "$state_dir/copy"
}

# want_copy_secret NODE: ensures that the cluster has the secret of the copies. That node's script asks for it.
want_copy_secret() {
    if [ "$phase" = need ]; then return 0; fi
    end_verify_without_pmxcfs
    set_maker "$1"
    if ! in_its_cluster copies; then return 0; fi
    if [ "$secret" = copies ]; then ask_copy_secret; fi
    if [ "$secret" = copies ] && ! with_password cmp -s - "$copy_secret_file"; then
        differs {{ m("copy.secret") }} {{ m("copy.secret_set") }} '' save_copy_secret
    elif [ -s "$copy_secret_file" ]; then
        same {{ m("copy.secret") }}
    else
        wait_for_secret copies {{ m("copy.secret_do") }}
    fi
}

# ask_copy_secret: reads the secret into $password, and stops if it is weak or mistyped. A prompt asks twice.
ask_copy_secret() {
    ask_secret
    if ! with_password is_strong_secret; then stop {{ m("copy.weak_secret") }} {{ m("copy.secret_do") }}; fi
    confirm_password {{ m("copy.asks_again") }}
}

# is_strong_secret <SECRET: returns whether it is long and varied enough, and can be typed again on any console.
is_strong_secret() {
    # shellcheck disable=SC2016 # for perl
    perl -e '
        my ($secret) = <STDIN> =~ /\A([!-~][ -~]{18,}[!-~])\r?\n\z/ or exit 1;
        my %characters = map { $_ => 1 } split //, $secret;
        exit(keys %characters < 8)'
}

# want_recent_copy: ensures that the storage has an intact copy with the present secret, from the last two periods.
want_recent_copy() {
    if [ "$phase" = need ]; then return 0; fi
    if is_cluster_state_unknown; then
        conditionally request_copy
    elif [ ! -s "$copy_secret_file" ]; then
        plan_after_secret request_copy
    elif find_copy_folder; then
        want_copy_limit
        check_newest_copy
    elif [ "$call" = check ]; then
        request_copy # an earlier step may add or mount the storage
    else
        await_ceph_storage "$copy_storage" leave_to_people {{ check("copy.storage", id=v("$copy_storage")) }} \
            {{ m("copy.storage_todo") }} {{ m("copy.storage_do") }} false
    fi
}

# check_newest_copy: compares the last copy of this installation with its record, and requests a new one if necessary.
check_newest_copy() {
    newest_name='' newest_time=0 newest_sum='' newest_secret=''
    read -r newest_name newest_time newest_sum newest_secret <"$(existing "$state_dir/copy/newest")"
    newest_age=$(($(date +%s) - ${newest_time:-0}))
    if [ -z "$newest_name" ]; then
        request_copy {{ fault("copy.none") }}
    # A date far in the future comes from a wrong clock, and would hide a timer that no longer runs.
    elif [ "${newest_age#-}" -gt "$((copy_hours * 3600))" ]; then
        request_copy {{ fault("copy.old", name=v("$newest_name"), hours=v("$copy_hours"), not_in_id="name") }}
    elif [ "$newest_secret" != "$(print_copy_secret_checksum)" ]; then
        request_copy {{ fault("copy.earlier_secret", name=v("$newest_name"), not_in_id="name") }}
    elif [ "$(access_copy_storage sha256sum "$copy_folder/$newest_name" | cut -c -64)" != "$newest_sum" ]; then
        request_copy {{ fault("copy.damaged", path=v("$copy_folder/$newest_name"), not_in_id="path") }}
    elif [ -n "${osd_without_copy:-}" ]; then
        request_copy {{ fault("copy.lacks_new_key", osd=v("$osd_without_copy")) }}
    else
        same {{ m("copy.recent", name=v("$newest_name")) }}
        if [ -n "${awaits_encrypted_osd:-}" ]; then conditionally request_copy; fi
    fi
}

# request_copy [--fault ID TEXT]: handles the lack of a usable copy.
request_copy() {
    differs "$@" {{ m("copy.on_storage", id=v("$copy_storage")) }} {{ m("copy.write") }} '' make_copy_in_apply
}

# describe_make_copy_in_apply: describes a new copy, for a plan.
describe_make_copy_in_apply() {
    printf 'command copy\n'
    print_plan_command run sh "$node.sh" copy
}

# print_copy_secret_checksum: prints a checksum that changes with the secret.
print_copy_secret_checksum() {
    cat "$state_dir/copy/installation" "$copy_secret_file" | sha256sum | cut -c -64
}
