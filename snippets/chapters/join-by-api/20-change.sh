# join_by_api [OPTION...]: joins through the member, which is asked first.
join_by_api() {
    prepare_join
    is_right_member || stop "$wrong" "$wrong_do"
    ask_password {{ m("api.asks", member=v("$join_member")) }} {{ m("api.prompt", member=v("$join_member")) }}
    ask_by_api
    judge_member || stop "$wrong" "$wrong_do"
    warn_of_storage_changes
    lock_by_api
    add_node ask_by_api "$@"
    password=''
}

# lock_by_api: does what lock_join does. A group of users, without users and rights, names the node that joins: the API
# makes it once.
lock_by_api() {
    undo=unlock_by_api
    member_said=$(ask_api lock)
    holder=$(member_says holder)
    if [ "$holder" = "$node" ]; then return 0; fi
    undo=''
    if [ -z "$holder" ]; then
        stop {{ m("join.no_quorum", member=v("$join_member")) }} {{ m("join.no_quorum_do", member=v("$join_member"), node=v("$node")) }}
    fi
    stop {{ m("join.locked", holder=v("$holder")) }} {{ m("api.locked_do", member=v("$join_member")) }}
}

# unlock_by_api: does what unlock_join does.
unlock_by_api() {
    undo=''
    ask_api unlock >/dev/null
}
