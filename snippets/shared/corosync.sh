# corosync.conf. It is read in one piece: the shell's "read" would send pmxcfs one request for each byte.

# load_corosync_conf <COROSYNC.CONF: sets these variables (parse_conf in PVE::Corosync):
#   corosync_cluster  the name of the cluster
#   corosync_nodes    the names of the nodes, on one line
#   corosync_votes    the sum of their votes
#   corosync_qdevice  the address of the QDevice; "-" if it has none, and nothing without a QDevice
#   corosync_links    the lines of print_corosync_links
#   corosync_options  a line "SECTION KEY VALUE" for each other option, except the secret key. SECTION is the innermost.
load_corosync_conf() {
    parse_corosync_conf "$(run_query remove_blanks)"
}

# remove_blanks <TEXT: prints the text without spaces, tabs and carriage returns.
remove_blanks() {
    tr -d ' \t\r'
}

# parse_corosync_conf TEXT: sets those variables from a text without blanks. It uses no here-document, which bash cannot
# create on a full disk.
parse_corosync_conf() {
    corosync_cluster='' corosync_nodes='' corosync_votes=0 corosync_qdevice='' corosync_links='' corosync_options=''
    conf_path='' conf_node='' conf_rings='' conf_newline='
'
    conf_rest=$1$conf_newline
    while [ -n "$conf_rest" ]; do
        conf_line=${conf_rest%%"$conf_newline"*}
        conf_rest=${conf_rest#*"$conf_newline"}
        conf_line=${conf_line%%#*}
        conf_line=${conf_line%%[!!-~]*} # up to the first character that is not printable ASCII
        conf_key=${conf_line%%:*} conf_value=${conf_line#*:}
        case $conf_line in
            name:*) conf_node=$conf_value corosync_nodes="${corosync_nodes:+$corosync_nodes }$conf_value" ;;
            ring[0-7]_addr:*) conf_rings="$conf_rings $conf_key=$conf_value" ;;
            nodeid:* | key:* | quorum_votes: | quorum_votes:*[!0-9]*) ;;
            quorum_votes:*) corosync_votes=$((corosync_votes + conf_value)) ;;
            cluster_name:*) corosync_cluster=$conf_value ;;
            host:*) corosync_qdevice=$conf_value ;;
            *:*) corosync_options="$corosync_options${conf_path##*/} $conf_key $conf_value$conf_newline" ;;
            'device{') conf_path=$conf_path/device corosync_qdevice=- ;;
            *'{') conf_path=$conf_path/${conf_line%?} ;;
            '}') # at the end of a node, its addresses in $conf_rings become links
                for conf_link in ${conf_rings:+0 1 2 3 4 5 6 7}; do
                    case $conf_rings in *" ring${conf_link}_addr="*) ;; *) continue ;; esac
                    conf_value=${conf_rings#*" ring${conf_link}_addr="}
                    conf_value=${conf_value%% *}
                    conf_node=${conf_node:-$conf_value}
                    corosync_links="$corosync_links$conf_node $conf_link $conf_value$conf_newline"
                done
                conf_path=${conf_path%/*} conf_node='' conf_rings=''
                ;;
            *) ;;
        esac
    done
    # A script may not need these, and ShellCheck would report them as unused.
    : "$corosync_cluster" "$corosync_qdevice"
}

# print_corosync_links <COROSYNC.CONF: prints "NODE NUMBER ADDRESS" for each link of each node, by link number. ADDRESS
# may be a host name. A node without a name is known by its first link.
print_corosync_links() {
    load_corosync_conf
    printf '%s' "$corosync_links"
}

# get_corosync_option SECTION KEY <COROSYNC.CONF: prints the first value of an option, and fails if it is not set.
get_corosync_option() {
    load_corosync_conf
    while read -r option_section option_key option_value; do
        if [ "$option_section $option_key" = "$1 $2" ]; then
            printf '%s\n' "$option_value"
            return 0
        fi
    done <<END
$corosync_options
END
    return 1
}
