# --- Undoing the step "acme-ca". Its files are named pvegen-acme-ACCOUNT.crt.

# undo_acme_ca: removes the CA of each account that is no longer described from the trust store.
undo_acme_ca() {
    gone_ca_paths=$(list_gone_paths) || stop_for_records
    for_each_line undo_acme_ca_path "$gone_ca_paths"
}

# undo_acme_ca_path 'SERVICE PATH': handles one file as a removal.
undo_acme_ca_path() {
    ca_path=${1#* } ca_name=acme-ca/${1##*/pvegen-acme-}
    ca_name=${ca_name%.crt} ca_task='remove from the trust store: no longer described'
    if [ "$phase" != want ] || [ -d "$ca_path" ] || is_undo_declined "$ca_name"; then return 0; fi
    if [ -z "$overwrite" ] && ! is_restored "$ca_path" && ! is_ours "$ca_path"; then
        report_edited_path "$ca_path" -
    elif request_undo "$ca_name" "$ca_task" --fault "acme.ca_stays|file=$ca_path" "the system still trusts the CA of $ca_path, whose ACME account is no longer described"; then
        if is_managed_by_dpkg; then ca_command=update-ca-certificates; else ca_command=update-ca-trust; fi
        differs "$ca_name" "$ca_task" '' distrust_ca "$ca_name" "$ca_path" "$ca_command"
    fi
}

# describe_distrust_ca NAME PATH COMMAND: describes the removal, for a plan.
describe_distrust_ca() {
    printf '%s\n' "removal $1" "run rm $2" "run $3"
    print_effect 3 'the node no longer trusts certificates from this CA; the nodes'\'' present ones may be among them'
}

