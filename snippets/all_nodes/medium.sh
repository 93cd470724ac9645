# --- The members' copies of a medium of "pvegen medium"
{!# A medium is a folder with APT repositories for air-gapped nodes. $package_folder is the DIR on the command line.
    PVEGEN_BUNDLE is set if pvegen-bundle has started this script. $keeps_medium is set if a later run needs the
    copies. #!}

# $medium_folder is the medium of this run, if any. The nodes in $medium_nodes have it at this path.
medium_copy=/var/cache/pvegen-medium
medium_nodes=''

# find_medium: prints the folder of the medium that is given, or beside the bundle. A full mirror does not count.
find_medium() {
    searched_folder=$(print_bundle_folder)
    # The printed instructions unpack a copy of the bundle.
    if [ -z "${PVEGEN_BUNDLE:-}" ] && [ ! -f "$searched_folder/$cluster.tar" ]; then
        if [ -f "$printed_mount_point/$cluster.tar" ]; then searched_folder=$printed_mount_point; fi
    fi
    searched_folder=$(select_cluster_folder "${package_folder:-$searched_folder}")
    if is_pvegen_medium "$searched_folder"; then printf '%s\n' "$searched_folder"; fi
}

# select_cluster_folder DIR: prints DIR/CLUSTER if that is a medium, as on a stick for several sites, and else DIR.
select_cluster_folder() {
    if is_pvegen_medium "${1%/}/$cluster"; then printf '%s\n' "${1%/}/$cluster"; else printf '%s\n' "$1"; fi
}

# supply_missing_packages: copies the medium to the nodes that lack a described package. After a failure, such a node
# uses its own repositories.
supply_missing_packages() {
    is_word "${only:-install}" 'install repositories' || return 0
    medium_folder=$(find_medium)
    [ -n "$medium_folder" ] || return 0
    for queried_node in $selected_nodes; do
        query_node "$queried_node" sh "$run_folder/$queried_node.sh" lacks-packages </dev/null >/dev/null || continue
        copy_medium "$queried_node" 2>"$results/error" ||
            print_wrapped "Warning: $queried_node cannot use the medium: $(print_last_error)"
    done
}

# print_medium_option NODE: prints a space and the option for the node's script, if the node has got a copy.
print_medium_option() {
    if is_word "$1" "${medium_nodes:-}"; then echo " --medium $medium_copy"; fi
}

# copy_medium NODE: gives the node an intact copy, and adds it to $medium_nodes.
copy_medium() {
    [ -e "$results/medium/SHA256SUMS" ] || index_medium || return 1
    if ! has_intact_medium "$1" "$medium_copy"; then
        print_wrapped "Copying the medium in $medium_folder to $1 ..."
        send_medium "$1" || return 1
        has_intact_medium "$1" "$medium_copy.new" || { echo 'the copy differs from the medium' >&2 && return 1; }
        remove_medium_copy "$1" || return 1
        on_node "$1" mv -T "$medium_copy.new" "$medium_copy" </dev/null || return 1
    fi
    medium_nodes="$medium_nodes $1"
}

# index_medium: lists the files to copy. It writes new source files to $results/medium, and last the checksums of all.
index_medium() (
    mkdir -p "$results/medium" && cd "$results/medium" || exit 1
    list_medium_files "$medium_folder" >../medium.files || exit 1
    list_medium_source_files "$medium_folder" >../medium.sources || exit 1
    while read -r source_file; do
        mkdir -p "${source_file%/*}"
        print_medium_entries "$medium_folder" "$source_file" "$medium_copy" >"./$source_file" || exit 1
    done <../medium.sources
    xargs sha256sum <../medium.sources >../medium.checksums || exit 1
    (cd "$medium_folder" && xargs sha256sum) <../medium.files >>../medium.checksums || exit 1
    mv ../medium.checksums SHA256SUMS
)

# has_intact_medium NODE FOLDER: returns whether the folder has the indexed medium.
has_intact_medium() {
    # shellcheck disable=SC2016
    on_node "$1" sh -c 'cd "$1" && cmp -s - SHA256SUMS && sha256sum -c --status SHA256SUMS' sh "$2" \
        <"$results/medium/SHA256SUMS" >/dev/null 2>&1
}

# send_medium NODE: unpacks it beside the node's copy, readable for APT's user. Installed packages take up to four
# times their size, and an initramfs needs room too.
send_medium() {
    needed_mib=$(cd "$medium_folder" && xargs stat -c %s <"$results/medium.files" |
        awk '{ bytes += $1 } END { print int(5 * bytes / 1048576) + 256 }')
    # shellcheck disable=SC2016,SC2046 # for the node's shell; the names are plain words
    tar -c -f - --no-recursion --dereference --hard-dereference --mode=644 \
        -C "$results/medium" SHA256SUMS $(cat "$results/medium.sources") \
        -C "$medium_folder" -T "$results/medium.files" | on_node "$1" sh -c '
        new_copy=$1 needed_mib=$2
        umask 022
        rm -rf "$new_copy" && mkdir "$new_copy" || exit 1
        free_mib=$(df -m --output=avail "$new_copy" | tr -c -d 0-9)
        if [ "${free_mib:-0}" -lt "$needed_mib" ]; then
            echo "${new_copy%/*} has $free_mib MiB free, but the copy and the installation need $needed_mib MiB." >&2
            exit 1
        fi
        tar -x -m -o -f - -C "$new_copy"' sh "$medium_copy.new" "$needed_mib"
}

# remove_medium_copy NODE: fails while packages are being installed. That outlives the terminal, and APT does not cache
# the packages of a local repository.
remove_medium_copy() {
    # shellcheck disable=SC2016
    on_node "$1" sh -c '
        copy=$1
        [ -e "$copy" ] || exit 0
        pgrep -x --ns "$$" --nslist pid apt-get >/dev/null
        search_status=$? # 1: no apt-get is running
        case $search_status:$(systemctl is-active pvegen-update) in
            1:inactive | 1:failed | 1:unknown) rm -rf "$copy" ;;
            *) echo "an installation may still be using the present copy. Try again when APT has ended." >&2 && exit 1 ;;
        esac' sh "$medium_copy" </dev/null
}

# release_medium NODE: removes the node's copy at the end of a run, unless the job goes on.
release_medium() {
    [ -n "$medium_folder" ] || return 0
    on_node "$1" rm -rf "$medium_copy.new" </dev/null 2>/dev/null
    if [ -n "$keeps_medium" ] || is_update_unfinished; then return 0; fi
    remove_medium_copy "$1" 2>"$results/error" || print_wrapped "$1 keeps $medium_copy: $(print_last_error)"
}
