# --- A deleted mode, owner or group that still gives access

# expect_stated_attributes PATH MODE OWNER: calls expect_stated_key for each attribute.
expect_stated_attributes() {
    split_owner "$3"
    expect_stated_key "$1" file.mode "${2#0}" print_attribute "$1" %a
    expect_stated_key "$1" file.owner "$owner_user" print_attribute "$1" %U
    expect_stated_key "$1" file.group "$owner_group" print_privileged_group "$1"
}

# print_attribute PATH FORMAT: prints what stat knows of PATH. Fails if it does not exist.
print_attribute() {
    [ -e "$1" ] && run_query stat -c "$2" "$1"
}

# print_privileged_group PATH: prints its group, or "root" if that may do no more than any other user.
print_privileged_group() {
    group_mode=$(print_attribute "$1" %a) || return 1
    if [ $((0$group_mode / 8 & ~0$group_mode & 7)) = 0 ]; then echo root; else print_attribute "$1" %G; fi
}
