# --- The cluster's record of what applied descriptions had. It has names and checksums, but no values. A line is the
# name of a user, token, membership or permission, or starts with a keyword and a space. Scripts before 0.9.0 drop the
# latter

described_record=/etc/pve/pvegen-described

# has_described_record: returns whether there is a record. It starts no process, so a plain node's check stays quick.
has_described_record() {
    [ -f "$described_record" ] || [ -f "$state_dir/described" ]
}

# prefetch_described_record: lets check and verify, which do not change the record, read it once for all steps.
prefetch_described_record() {
    prefetched_record=''
    case $call in check | verify) ;; *) return 0 ;; esac
    if [ ! -f "$described_record" ]; then return 0; fi
    # After a failure, each reader asks for itself.
    prefetched_record=$(try_query cat "$described_record" "$(existing "$state_dir/described")") || prefetched_record=''
}

# print_described_record: prints the record, with the lines that the store keeps while /etc/pve is read-only.
print_described_record() {
    if [ -n "${prefetched_record:-}" ]; then
        printf '%s\n' "$prefetched_record"
    else
        query_file "$described_record" "$state_dir/described"
    fi
}

# read_described_lines KEYWORD: prints the record's lines with this keyword, without the keyword.
read_described_lines() {
    case ${prefetched_record:-} in '' | *"$1 "*) ;; *) return 0 ;; esac
    print_described_record | sed -n "s/^$1 //p"
}

