# ---------------------------------------------------------------------------
# Accounts, groups and keys that an import has found, and that were deleted from the description before an apply
# recorded them. Only "apply --plan" removes them. A recorded one (has_entry) is left to its undo.
# CHAPTER imported-access {{ digest }}

# want_no_imported_accounts ITEM...: ensures that each account NAME is closed, and that each NAME/key/FINGERPRINT and
# NAME/group/GROUP is revoked.
want_no_imported_accounts() {
    if [ "$phase" = need ]; then return 0; fi
    for former_item in "$@"; do
        imported_account=${former_item%%/*}
        if has_entry "$former_item" || ! is_regular_account "$imported_account"; then continue; fi
        keeping_exception=account/$imported_account
        case ${former_item#"$imported_account"} in
            '') close_undescribed_account "$imported_account" ;;
            /group/*) revoke_imported_group "$imported_account" "${former_item#*/group/}" ;;
            *)
                revoke_key_of "$imported_account" "${former_item#*/key/}" now by-plan
                require_no_key_session "$imported_account" "${former_item#*/key/}" "$(list_key_sessions)"
                ;;
        esac
    done
    keeping_exception='' former_item=''
}

# revoke_imported_group NAME GROUP: ensures, by a plan, that the account is not in the group.
revoke_imported_group() {
    if lacks_group "$1" "$2"; then return 0; fi
    if is_login_account "$1"; then spare_revocation "$1" {{ m("account.leave_group", group=v("$2")) }} || return 0; fi
    remove_by_plan "account/$1 group/$2" "-group $2" "$node" run "account/$1" gpasswd -d "$1" "$2"
}
