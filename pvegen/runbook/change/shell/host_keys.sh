# forget_host_keys NODE ADDRESS: makes all members forget the host keys of a removed node. A join leaves the keys of
# the member that it went through in root's known_hosts, where Proxmox VE never removes them. A member that this
# change removes too needs no warning.
forget_host_keys() {
    domain=$(hostname -d 2>/dev/null)
    old_names="$1${domain:+ $1.$domain}${2:+ $2}"
    for member in $(list_members); do
        # shellcheck disable=SC2086 # split into words
        if is_up "$member" && print_key_removal | pipe_to_node "$member" sh -s "$member" $old_names; then continue; fi
        case " $leaving_nodes " in *" $member "*) continue ;; *) ;; esac
        echo "Warning: $member may still trust the host keys of $1. Run there:" \
            "for name in $old_names; do ssh-keygen -R \$name; done"
    done
}

# print_key_removal: prints a program that deletes the lines of these hosts. Unlike "ssh-keygen -R", it keeps patterns,
# and the block of described keys, which the next apply replaces. The system's file may be a link into /etc/pve.
print_key_removal() {
    cat <<'END'
member=$1
shift
for file in /root/.ssh/known_hosts /etc/*ssh/ssh_known_hosts; do
    [ -f "$file" ] || continue
    file=$(readlink -f "$file")
    lines=$(for name in "$@"; do ssh-keygen -F "$name" -f "$file"; done | grep -v -e '^[#@]' -e '^[^ ]*[*?]') || continue
    cp -p "$file" "$file.new" 2>/dev/null # for the mode, which pmxcfs sets by itself
    lines=$lines awk '
        /^# BEGIN pvegen / { is_described = 1 }
        /^# END pvegen / { is_described = 0 }
        is_described || !index("\n" ENVIRON["lines"] "\n", "\n" $0 "\n")' "$file" >"$file.new" || exit
    if cmp -s "$file" "$file.new"; then
        rm "$file.new"
    else
        mv "$file.new" "$file" || exit
        echo "Removed the host keys of $1 from $file on $member."
    fi
done
END
}
