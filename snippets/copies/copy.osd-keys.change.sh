# --- The keys of encrypted OSDs, which only Ceph's monitors have. A copy has them in its file ceph-osd-keys, as lines
# "UUID KEY". They are passed only through pipes and through files in memory.
# The record $state_dir/copy/osds names the newest copy with each key, and pruning spares those copies.
{!# A copy is an encrypted archive of /etc/pve in $copy_folder. #!}

# collect_osd_keys WORKSPACE NEW-NAME: writes the keys to WORKSPACE/keys, and their record to WORKSPACE/record. A key
# that Ceph does not provide comes from an earlier copy. If that cannot be opened, the record continues to name it.
collect_osd_keys() {
    list_osd_map | awk '$1 == "osd" { print $6 }' >"$1/osds" || return 1
    list_osd_keys >"$1/keys" || : >"$1/keys"
    for earlier_copy in $(list_osd_key_sources "$1" "$2"); do
        print_copied_osd_keys "$copy_folder/$earlier_copy" "$1" >"$1/earlier-keys" || continue
        select_missing_osds "$1" <"$1/earlier-keys" >"$1/missing-keys" || return 1
        cat "$1/missing-keys" >>"$1/keys" || return 1
    done
    awk -v name="$2" '{ print $1, name }' "$1/keys" >"$1/record" || return 1
    select_missing_osds "$1" <"$(existing "$state_dir/copy/osds")" >>"$1/record"
}

# list_osd_keys: prints "UUID KEY" for each key that the monitors have (KVMonitor::do_osd_new).
list_osd_keys() {
    query_ceph config-key dump dm-crypt/osd/ | awk "$awk_ceph_json"'
        NF == 2 && split(Path[2], word, "_") == 4 && word[4] == "luks" { print word[3], Value }'
}

# select_missing_osds WORKSPACE: passes on each line that starts with the UUID of an OSD whose key is still missing.
# An OSD that has left the OSD map needs no key. A silent Ceph, or a new one without OSDs, is no evidence of that.
select_missing_osds() {
    awk '
        input == "osds" { is_listed[$1] = has_osds = 1 }
        input == "keys" { has_key[$1] = 1 }
        input == "lines" && !($1 in has_key) && (!has_osds || $1 in is_listed)
    ' input=osds "$1/osds" input=keys "$1/keys" input=lines -
}

# list_osd_key_sources WORKSPACE NEW-NAME: prints the names of the copies that may have missing keys. A new installation
# has no record, and tries the last copy of the installation that it replaces.
list_osd_key_sources() {
    if [ -e "$state_dir/copy/osds" ]; then
        select_missing_osds "$1" <"$state_dir/copy/osds" | cut -d ' ' -f 2 | sort -u
    else
        access_copy_storage ls "$copy_folder" | grep -x -E '[0-9-]{10}T[0-9]{6}Z_[0-9a-f]{8}[.]copy' |
            sort_copies_by_age "$2" | head -n 1
    fi
}

# print_copied_osd_keys COPY WORKSPACE: prints the keys in that file. Fails if it has none, or cannot be opened.
print_copied_osd_keys() {
    access_copy_storage dd if="$1" of="$2/earlier-copy" bs=1M iflag=nofollow status=none >/dev/null || return 1
    decrypt_copy "$2/earlier-copy" <"$copy_secret_file" | tar -x -z -O -f - ceph-osd-keys 2>/dev/null
}

# warn_of_missing_osd_keys NEW-NAME: names the earlier copies that have keys which the new one lacks.
warn_of_missing_osd_keys() {
    spared_copies=$(list_copies_with_osd_keys | grep -v -x -F -e "$1" | paste -s -d ' ' -)
    if [ -z "$spared_copies" ]; then return 0; fi
    announce {{ m("copy.lacks_osd_keys", names=v("$spared_copies")) }}
}
