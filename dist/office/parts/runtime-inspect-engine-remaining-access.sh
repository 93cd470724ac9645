# --- Access that the description has withdrawn, but that remains on this node
#
# Steps mark it with a comment in $tap, the run's output. Unless something has failed, the run then exits with 2.

# note_access NAME: marks the next result as remaining access. "pvegen run" and the last line read these marks.
note_access() {
    note "access: $1"
}

# note_unrevoked NAME: marks the next result as remaining access in verify, and as a pending revocation in check.
note_unrevoked() {
    if [ "$call" = verify ]; then note_access "$1"; else note_revocation ''; fi
}

# leave_revocation NAME --fault ID TEXT ADVICE: reports a revocation that this run must not, or cannot, make, and fails.
leave_revocation() {
    note_access "$1"
    shift
    leave_access "$@"
}

# end_if_access_remains: ends an apply or verify with a last line that names the remaining access, if there is any.
end_if_access_remains() {
    if [ "$call" = check ]; then return 0; fi
    access_names=$(list_remaining_access)
    if [ -z "$access_names" ]; then return 0; fi
    access_names=$(printf '%s\n' "$access_names" | join_access_names)
    access_sentence="Access remains on $node for: $access_names."
    if [ "$bad" -gt 0 ]; then end_with_failures "$access_sentence "; fi
    if [ "$call" = verify ] && [ "$changes_left" != 0 ]; then
        end 1 "$access_sentence ""Manual tasks are left: $changes_left; see above."
    fi
    if [ -n "${is_part_of_ask:-}" ]; then end 2 "$access_sentence"; fi
    if [ "$call" = verify ]; then end 2 "$access_sentence "'Remove that access, or add it to except in [exclusive].'; fi
    case $tap in
        *'# TODO by plan'*) end 2 "$access_sentence ""Changes: $changes. To review and make the removals: sh $again apply --ask" ;;
    esac
    if [ "$changes_left" = 0 ]; then end 2 "$access_sentence ""Changes: $changes. Remove that access manually, or add it to except in [exclusive]."; fi
    end 2 "$access_sentence $(describe_applied)"
}

# list_remaining_access: prints the marked names. A run with the steps for Proxmox VE's users adds the deleted ones.
list_remaining_access() {
    case $tap in *"# access: "*)
        printf '%s' "$tap" | awk "$awk_tap"'TapKind == "note" && sub(/^access: /, "", TapText) { print TapText }'
        ;;
    esac
    if [ -n "${secret:-}" ] || is_superseded_verify; then return 0; fi
    if [ -z "$only$from" ] || comes_to access || comes_to exclusive; then list_deleted_access; fi
}

# join_access_names <NAMES: prints up to twenty different names on one line, and the number of the others.
join_access_names() {
    awk '!seen[$0]++ && ++count <= 20 { names = names ", " $0 }
        END { print substr(names, 3) (count > 20 ? " (+" count - 20 ")" : "") }'
}

