# join_by_api [OPTION...]: checks the member, then joins through its API.
join_by_api() {
    prepare_join
    is_right_member || stop "$wrong" "$wrong_do"
    ask_member_password
    ask_by_api
    judge_member || stop "$wrong" "$wrong_do"
    if member_state_matches '^quorum-unread'; then note_warning {{ m("api.options_unread", member=v("$join_member")) }}; fi
    stop_for_unsafe_links
    warn_of_foreign_storages
    lock_by_api
    add_node ask_by_api "$@"
    password=''
}

# lock_by_api: takes the join lock, like lock_join. The lock is an empty user group whose comment names the joining
# node: the API creates it only once.
lock_by_api() {
    undo=unlock_by_api
    holder=$(ask_api lock | sed -n 's/^holder //p')
    if [ "$holder" = "$node" ]; then return 0; fi
    undo=''
    if [ -z "$holder" ]; then
        stop {{ m("join.no_lock", member=v("$join_member")) }} {{ m("join.no_quorum_do", member=v("$join_member"), node=v("$node")) }}
    fi
    stop {{ m("join.locked", holder=v("$holder")) }} {{ m("api.locked_do", member=v("$join_member")) }}
}

# unlock_by_api: releases the join lock, like unlock_join.
unlock_by_api() {
    undo=''
    ask_api unlock >/dev/null
}
