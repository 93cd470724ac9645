# ---------------------------------------------------------------------------
# Software-defined networks. Changes stay pending until one API call makes all nodes reload their network. That call
# also activates any pending interfaces.new, and does not report its result.
# $makes is set on the node that activates them. change_thing handles a command as a change named $thing: it sets
# $thing_ran, and succeeds only in apply. "conditionally" only adds to a plan what may become necessary.
# CHAPTER sdn e4ea05e08a2d6c4fae61ad7f0dc1034bee944f1c7731e098def28431ccde4e71

# want_sdn_running: ensures that the described SDN configuration is active on every node.
want_sdn_running() {
    if [ "$phase" = need ]; then return 0; fi
    # A custom step has changed the SDN on this node.
    case $step in site-*) set_maker "$node" ;; esac
    thing='the active SDN configuration' thing_lacks='' thing_ran=''
    if [ -z "$makes" ] && [ -n "$new_membership" ]; then conditionally reload_own_network; fi
    in_its_cluster sdn || return 0
    find_sdn_changes
    note_sdn_drafts
    if [ "$call" != verify ] && is_sdn_missing_here; then
        can_reload_networks || return 0
        reload_own_network || return 0
        within "$limit_network" is_sdn_active || :
    fi
    # SDN objects that wait for another node are applied as soon as they are created, and so are planned removals.
    if has_planned_sdn_changes && ! is_sdn_pending; then conditionally activate_sdn; fi
    if is_sdn_pending; then
        is_made_here || return 0
        can_activate_drafts || return 0
        can_reload_networks || return 0
        activate_sdn || return 0
        within "$limit_network" is_sdn_active || :
    fi
    report_sdn_state
}

# report_sdn_state: reports whether the nodes run the current configuration. $sdn_lacks names those that do not.
report_sdn_state() {
    if is_sdn_active; then
        if [ -n "$thing_ran" ]; then report_outcome true; else same "$thing"; fi
    elif [ "$call" = check ]; then
        point 'not ok' "$thing" "TODO by hand: ""the SDN configuration is not active on: $sdn_lacks"
    else
        failed --fault 'sdn.inactive' 'the SDN configuration is not active on all nodes' found "the SDN configuration is not active on: $sdn_lacks" help 'Check the last network reload of those nodes in the task list of the web interface. To retry on all nodes: pvesh set /cluster/sdn'
    fi
}

# is_sdn_missing_here: returns whether the cluster's SDN is active, and this node has never loaded it. Neither a join
# nor a restore creates the SDN interfaces; only a reload does (PVE::API2::Network, reload_network_config).
is_sdn_missing_here() {
    [ -e /etc/pve/sdn/.running-config ] && [ ! -s /etc/network/interfaces.d/sdn ] && ! is_sdn_pending && ! is_sdn_active
}

# reload_own_network: activates the SDN on this node alone. Succeeds only if it has run the command.
reload_own_network() {
    makes_before_reload=$makes
    makes=yes
    change_thing pvesh set "/nodes/$node/network"
    own_reload_status=$?
    makes=$makes_before_reload
    return "$own_reload_status"
}

# can_reload_networks: returns whether apply may reload the network of the nodes. If not, it reports why.
can_reload_networks() {
    if [ "$call" != apply ]; then return 0; fi
    sdn_unfit=$(list_nodes_unfit_for_reload)
    if [ -n "$sdn_unfit" ]; then
        failed --fault 'sdn.inactive' 'the SDN configuration is not active on all nodes' found "these nodes are not ready to reload their network: $sdn_unfit" help 'On those nodes, apply the pending network changes, or discard them with rm /etc/network/interfaces.new (if pve-network-interface-pinning has written them, reboot instead), and make sure that /etc/network/interfaces ends with: source /etc/network/interfaces.d/*'
        return 1
    fi
    sdn_errors=$(list_reload_errors)
    if [ -z "$sdn_errors" ]; then return 0; fi
    failed --fault 'sdn.inactive' 'the SDN configuration is not active on all nodes' found "$sdn_errors" help 'ifreload -a -s rejects the network configuration. Fix these errors in /etc/network/interfaces and the files that it sources, then run apply again.'
    return 1
}

# list_reload_errors: prints "NODE: ERROR" for each error in the network files of the nodes that this run reloads.
list_reload_errors() {
    syntax_output=$(ifreload -a -s 2>&1)
    list_interfaces_errors "$?" "$syntax_output" | sed "s/^/$node: /"
    if [ -z "$makes" ]; then return 0; fi
    look_member
    for other in $other_nodes; do
        if ! is_word "${other%%=*}" "$member_nodes"; then continue; fi
        syntax_output=$(try_query ssh_to "$other" 'ifreload -a -s 2>&1')
        list_interfaces_errors "$?" "$syntax_output" | sed "s/^/${other%%=*}: /"
    done
}

# list_nodes_unfit_for_reload: prints the nodes on which a reload would activate another change or omit the SDN.
list_nodes_unfit_for_reload() {
    list_failing_nodes '[ ! -e /etc/network/interfaces.new ] &&
        grep -q -E "^source +/etc/network/interfaces.d/([*]|sdn)" /etc/network/interfaces'
}

# is_sdn_active: returns whether every node has written the current SDN version and brought up its interfaces. A reload
# may fail between the two (PVE::Network::SDN::Zones, generate_etc_network_config; PVE::API2::Network,
# reload_network_config).
is_sdn_active() {
    sdn_version=$(sed -n 's/.*"version":"*\([0-9]*\).*/\1/p' /etc/pve/sdn/.running-config 2>/dev/null)
    sdn_lacks=$(list_failing_nodes "sdn=/etc/network/interfaces.d/sdn
        [ '$sdn_version' = '' ] || grep -q -x '#version:$sdn_version' \$sdn || {
            $(print_sdn_content_test)
        }
        for name in \$(sed -n 's/^auto //p' \$sdn); do [ -e /sys/class/net/\$name ] || exit 1; done
        for entry in $(list_dhcp_zones); do
            zone=\${entry%@*} host=\$(uname -n)
            case \$entry in *@ | *@\${host%%.*}) ;; *) continue ;; esac
            ! grep -q -s -e '^dhcp-range' /etc/dnsmasq.d/\$zone/*.conf || systemctl is-active dnsmasq@\$zone || exit 1
        done")
    [ -z "$sdn_lacks" ]
}

# list_dhcp_zones: prints ZONE@NODE for the active zones with DHCP, on one line. NODE is empty for all nodes. Only their
# folders in /etc/dnsmasq.d are current: regenerate_config in PVE::Network::SDN::Dhcp leaves the others behind.
list_dhcp_zones() {
    read_json /etc/pve/sdn/.running-config | awk '
        split($1, path, "/") < 5 || path[2] != "zones" || path[4] path[6] ~ /[^A-Za-z0-9-]/ { next }
        path[5] == "dhcp" { has_dhcp[path[4]] = 1 }
        path[5] == "nodes" { entries[path[4]] = entries[path[4]] path[4] "@" path[6] " " }
        END { for (zone in has_dhcp) printf "%s", (zone in entries ? entries[zone] : zone "@ ") }'
}

# print_sdn_content_test: prints commands that exit with 1 unless the file $sdn is current despite its older version.
# A node that boots may raise the version although nothing has changed, and reloads only itself (bin/pve-sdn-commit of
# pve-manager). The file is current if no activated SDN file is newer, and if Proxmox VE would generate the same
# text now. The generator is no public interface, so that comparison is left out where it yields nothing.
print_sdn_content_test() {
    cat <<'END'
grep -q -s -e '^#version:' $sdn || exit 1
[ -z "$(find /etc/pve/sdn -name '*.cfg' -newer $sdn ! -newer /etc/pve/sdn/.running-config)" ] || exit 1
generated=$(perl -MPVE::Cluster -MPVE::Network::SDN -e '
    PVE::Cluster::cfs_update();
    my $generate = PVE::Network::SDN->can("generate_raw_etc_network_config")
        || PVE::Network::SDN::Zones->can("generate_etc_network_config");
    print $generate->(PVE::Network::SDN::running_config())' 2>/dev/null | sed 1d)
[ -z "$generated" ] || [ "$generated" = "$(sed 1d $sdn)" ] || exit 1
END
}

# --- Pending SDN changes: the description's own, and the drafts of other administrators
#
# A change is pending until an activation copies it to .running-config. $described_sdn has a line "OBJECT OPTION..." for
# each described object. $sdn_changes has a line "own NAME" or "draft NAME" for each pending change.

# shellcheck disable=SC2016 # awk text
awk_sdn_changes='
# --- collections/sdn_changes.awk
# Finds the SDN objects that differ from the active configuration (pending_config in PVE::Network::SDN). The input:
#   described NAME OPTION...    an object of the description, and its described options
#   applied NAME                an object that an applied description has had
#   exclusive FILE              the description lists all objects of this file
#   except PATTERN              objects that are left to another tool
#   file FILE                   a file that may have changed since the activation, followed by
#   section ID TYPE [KEY VALUE] its records from read_sections
#   /KIND/ids/ID/KEY VALUE      the active configuration, from flatten_json
#
# It prints "own NAME" for an object whose change the description asks for, and "draft NAME" for any other.
# IsDescribed[NAME, OPTION] has the described options. Every described object has the option type.

# Values are compared as sets of words, because Proxmox VE reorders lists.
function add_value(side, name, key, value,    words, count) {
    HasOption[side, name, key] = 1
    for (count = split(value, words, /[,; ]+/); count > 0; count--) HasWord[side, name, key, words[count]] = 1
}

# A list of nodes is stored as the keys of an object (decode_value in PVE::Network::SDN::Zones::Plugin).
function add_active_value(    path, depth, file, value) {
    depth = split($1, path, "/")
    file = "sdn/" path[2] ".cfg"
    if (depth < 5 || path[3] != "ids" || !(file in IsCompared)) return
    value = substr($0, length($1) + 2)
    if (depth > 5 && path[5] ~ /^(exit)?nodes$/) value = path[6]
    add_value("active", file "/" path[4], path[5], value)
}

function is_own_removal(name,    pattern, file) {
    if (("file", name, "type") in HasOption) return 0
    for (pattern in IsException) if (matches_pattern(name, pattern)) return 0
    file = name
    sub(/[.]cfg\/.*/, ".cfg", file)
    return name in IsApplied || file in IsExclusive
}

function is_own_change(name, key) {
    if (!((name, "type") in IsDescribed)) return is_own_removal(name)
    # The alias is the only option that is unset when its key is deleted.
    if (key == "alias" && !(("file", name, key) in HasOption)) return 1
    return (name, key) in IsDescribed
}

function print_changes(    item, part, other_side, owner, name) {
    for (item in HasWord) {
        split(item, part, SUBSEP)
        name = part[2]
        other_side = part[1] == "file" ? "active" : "file"
        if ((other_side, name, part[3], part[4]) in HasWord) continue
        if (is_own_change(name, part[3])) owner[name] = "own"
        else if (!(name in owner)) owner[name] = "draft"
    }
    for (name in owner) print owner[name], name
}

$1 == "described" { for (Field = 3; Field <= NF; Field++) IsDescribed[$2, $Field] = 1 }
$1 == "described" { IsDescribed[$2, "type"] = 1 }
$1 == "applied" { IsApplied[$2] = 1 }
$1 == "exclusive" { IsExclusive[$2] = 1 }
$1 == "except" { IsException[$2] = 1 }
$1 == "file" { File = $2; IsCompared[File] = 1 }
$1 == "section" && NF == 3 { add_value("file", File "/" $2, "type", $3) }
$1 == "section" && NF > 4 { add_value("file", File "/" $2, $4, substr($0, length($1 $2 $3 $4) + 5)) }
/^\// { add_active_value() }
END { print_changes() }
'

# find_sdn_changes: sets $sdn_changes, and $sdn_drafts to the drafts' names.
find_sdn_changes() {
    sdn_changes=$(list_changed_sdn_objects && list_other_changed_sdn_files)
    sdn_drafts=$(printf '%s\n' "$sdn_changes" | sed -n 's/^draft //p' | sort | paste -s -d ' ' -)
}

# is_custom_sdn: returns whether a custom step changes the SDN, or replaces the step "sdn". Its changes look like
# drafts, so their activation needs consent.
is_custom_sdn() {
    case $step in site-*) return 0 ;; esac
    [ -z "${described_sdn:-}" ] && is_word sdn "$step_names"
}

# list_changed_sdn_objects: prints the lines of $sdn_changes for controllers, zones, VNets and subnets.
list_changed_sdn_objects() {
    {
        printf '%s\n' "${described_sdn:-}" | sed 's/^/described /'
        read_described_lines object | sed 's/^/applied /'
        # Only the first node knows the exceptions.
        if has_described_objects; then
            printf '%s\n' "$described_objects" | grep -e '^except '
            for exclusive_kind in ${exclusive_kinds:-}; do printf 'exclusive %s\n' "$exclusive_kind"; done
        fi
        for sdn_file in sdn/controllers.cfg sdn/zones.cfg sdn/vnets.cfg sdn/subnets.cfg; do
            # The times are whole seconds, so an equal one proves nothing.
            if [ -n "$(find /etc/pve/sdn/.running-config -newer "/etc/pve/$sdn_file" 2>/dev/null)" ]; then continue; fi
            printf 'file %s\n' "$sdn_file"
            read_sections "/etc/pve/$sdn_file" | sed 's/^/section /'
        done
        read_json /etc/pve/sdn/.running-config
    } | awk "$awk_object_names$awk_sdn_changes"
}

# list_other_changed_sdn_files: prints "draft FILE" for changed objects that no description can have, such as fabrics.
# IPAM and DNS settings need no activation (compile_running_cfg in PVE::Network::SDN).
list_other_changed_sdn_files() {
    if [ -e /etc/pve/sdn/.running-config ]; then
        query_tree /etc/pve/sdn -name '*.cfg' -newer /etc/pve/sdn/.running-config
    else
        query_tree /etc/pve/sdn -name '*.cfg' -size +0
    fi | sed -E '/\/(controllers|zones|vnets|subnets|ipams|dns)[.]cfg$/d; s|.*/|draft sdn/|'
}

# is_sdn_pending: returns whether a change of the description waits for the activation, including one that check has
# just listed. Call find_sdn_changes first.
is_sdn_pending() {
    case $line_break$sdn_changes in *"${line_break}own "*) return 0 ;; esac
    if [ -n "$sdn_drafts" ] && is_custom_sdn; then return 0; fi
    [ "$call" = check ] && printf '%s' "$tap" | awk "$awk_tap"'
        TapKind == "point" && TapStep == "sdn" && !TapIsOk && TapText !~ /^sdn\/(ipams|dns)[.]/ { found = 1 }
        END { exit !found }'
}

# has_planned_sdn_changes: returns whether the plan changes or removes an object that needs the activation.
has_planned_sdn_changes() {
    filter_recorded_changes
    sdn_change_pattern='(sdn|exclusive) [a-z]+ sdn/(controllers|zones|vnets|subnets)[.]'
    if is_custom_sdn; then sdn_change_pattern="(sdn|$step) |$sdn_change_pattern"; fi
    printf '%s\n' "$planned_changes" 2>/dev/null | grep -q -E -e "^change ($sdn_change_pattern)"
}

# note_sdn_drafts: names the drafts, unless an activation will.
note_sdn_drafts() {
    if [ -z "$sdn_drafts" ] || [ -z "$makes" ] || is_sdn_pending || has_planned_sdn_changes; then return 0; fi
    note "also: ""SDN changes that are not from the description stay pending: $sdn_drafts"
}

# can_activate_drafts: fails if there are drafts and no consent, and reports that.
can_activate_drafts() {
    if [ -z "$sdn_drafts" ]; then return 0; fi
    request_consent sdn/draft-status "activates these pending changes too, which are not from the description: $sdn_drafts" --fault 'sdn.drafts_withheld' 'the described SDN is not active, because other changes are pending too' \
        found "$sdn_drafts" help "Ask their author to apply or revert them in Datacenter > SDN. To activate them all, confirm that on $maker: sh $maker.sh plan FILE; sh $maker.sh apply --plan FILE"
}

# activate_sdn: handles the activation on all nodes. With drafts it is a removal. That lists them, so a plan covers no
# later one, but stays valid if they are withdrawn.
activate_sdn() {
    thing_lacks=$(for sdn_draft in $sdn_drafts; do printf '+%s\n' "$sdn_draft"; done)
    if is_custom_sdn; then
        # No plan can name what the step has yet to create. Other drafts were compared before the run's first change.
        if is_applying; then thing_lacks=''; fi
        activate_sdn_drafts "activates the changes of the custom step, and all that are pending already: ${sdn_drafts:--}"
    elif [ -n "$sdn_drafts" ] || is_planned_removal sdn/draft-status; then
        activate_sdn_drafts "activates these pending changes too, which are not from the description: $sdn_drafts"
    else
        change_thing pvesh set /cluster/sdn
    fi
}

# activate_sdn_drafts EFFECT: handles the activation as a removal.
activate_sdn_drafts() {
    removed_part=sdn/draft-status removal_effect=$1
    irreversible change_thing pvesh set /cluster/sdn
    activation_status=$?
    removed_part=''
    return "$activation_status"
}

