# --- What a change means. Only a saved plan has these marks, so they reach neither TAP nor the comparison with a plan

# shellcheck disable=SC2016 # awk text
awk_plan_marks='
# --- engine/plans/marks.awk
# Decides what each change of a plan means, and appends that to it as lines "mark NAME [SUBJECT]". Every reader of a
# plan relies on these marks; docs/reference/formats.md lists them. HostSteps names the steps of the host tables.

/^change / { finish_change(); begin_change() }
# The plan'\''s heading has the effects of removals.
/^effect [1-5] / { next }
# The marks precede the empty line between two changes.
$0 == "" { EmptyLines = EmptyLines "\n"; next }
{
    print EmptyLines $0
    EmptyLines = ""
    read_detail()
}
END {
    finish_change()
    printf "%s", EmptyLines
}

function begin_change() {
    Step = $2
    Kind = $3
    Name = Object = substr($0, length($1 $2 $3) + 4)
    CommandCount = PackageCount = 0
    split("", HasLine)
    split("", HasSign)
    split("", PackageSign)
}

function read_detail(    text) {
    text = substr($0, length($1) + 2)
    if ($0 ~ /^(mark|after|activate) /) HasLine[$0] = 1
    else if ($0 ~ /^title /) Name = substr(text, 1, index(text ": ", ": ") - 1)
    else if ($0 ~ /^(may-)?run /) Commands[++CommandCount] = text
    else if ($0 ~ /^[-+]/ && $0 != "--- " Object && $0 != "+++ " Object) read_diff_line()
}

function read_diff_line(    sign, package) {
    sign = substr($0, 1, 1)
    HasSign[sign] = 1
    if (Object != "apt-get") return
    # An upgraded package has a line with each sign, of which "+" is the last.
    package = substr($1, 2)
    if (!(package in PackageSign)) Packages[++PackageCount] = package
    PackageSign[package] = sign
}

function finish_change(    i) {
    if (Step == "") return
    if (Kind == "removal") print "mark removes"
    else if (Kind == "network") print "mark", ("activate reboot" in HasLine) ? "needs-reboot" : "interrupts"
    else {
        mark_removed_objects()
        for (i = 1; i <= CommandCount; i++) mark_command(Commands[i])
    }
    if ("mark stops-guest" in HasLine) print "mark interrupts"
    if (changes_access()) print "mark changes-access"
    if (Step ~ /^(accounts|root-keys|exclusive|bundle)$/) print "mark changes-logins"
    if (can_lock_out()) print "mark can-lock-out"
    if (needs_console()) print "mark needs-console"
}

function mark_removed_objects(    i) {
    if ("after none" in HasLine) print "mark removes", Object
    else if (Object ~ /^(close_account|remove_empty_directory|retire_bundle_signer)$/) print "mark removes", Name
    else if (Object ~ /authorized_keys/ && ("-" in HasSign) && !("+" in HasSign)) print "mark removes", Name
    for (i = 1; i <= PackageCount; i++) if (PackageSign[Packages[i]] == "-") print "mark removes package", Packages[i]
}

function mark_command(command,    words) {
    words = normalize_command(command)
    if (words ~ /^ (rm|rmdir) | (gpasswd -d|usermod -e 1|userdel|pveum acldel) /) print "mark removes", command
    if (is_interruption(words)) print "mark interrupts", command
    if (needs_reboot(words)) print "mark needs-reboot", command
}

# Returns the words of a command, each between spaces. A custom step may name a program by its path, or inside "sh -c".
function normalize_command(command) {
    # The options of an object can have any text, such as a comment.
    if (Kind == "object") sub(/ --.*/, "", command)
    gsub(/[\047";&|() ]+/, " ", command)
    command = " " command " "
    gsub(/ (\/usr)?\/s?bin\//, " ", command)
    return command
}

function is_interruption(words) {
    # The reload of sshd or pveproxy keeps their connections. Another unit may have no reload, and is then restarted.
    if (words ~ /^ systemctl reload-or-(try-)?restart (sshd?|pveproxy) $/) return 0
    if (words ~ / systemctl (-[^ ]* )*(stop|kill|[a-z-]*restart) /) return 1
    if (words ~ / systemctl (-[^ ]* )*(disable|mask) / && words ~ / --now /) return 1
    if (words ~ / service [^ ]+ (stop|restart) /) return 1
    return words ~ / (pvesh set (\/cluster\/sdn|\/nodes\/[^ ]+\/network)|ifreload) /
}

function needs_reboot(words) {
    return words ~ / (update-grub|(proxmox-boot|pve-efiboot)-tool refresh|update-initramfs|make_all_initrds) /
}

function changes_access(    i) {
    if (Kind == "record") return 0
    if (Step ~ /^(access|accounts|linux-groups|root-keys|(password|root)-login|trust|firewall|web|bundle)$/) return 1
    if ("mark grants-access" in HasLine) return 1
    if (Object ~ /authorized_keys|^(account|root-key)\/|^\/etc\/(sudoers|pam[.]d|security|(open)?ssh\/sshd)/) return 1
    for (i = 1; i <= CommandCount; i++)
        if (normalize_command(Commands[i]) ~ / (pveum|user(add|mod|del)|gpasswd) | \/access\//) return 1
    return 0
}

# Any file, package or command of a site may be one on which logins to this node depend.
function can_lock_out() {
    if (Kind == "record") return 0
    if (Kind == "removal") return Object ~ /^(account|root-key|run)\//
    if (Kind == "cluster") return Step != "qdevice"
    if (needs_console() || Kind == "network" || index(" " HostSteps " ", " " Step " ")) return 1
    return Step ~ /^(site-.*|bridge|certificate|linux-groups|root-login|ssh|web)$/
}

# Nothing reverts the activation of SDN, and the logins of other nodes must not confirm a trial.
function needs_console() {
    return ("activate reboot" in HasLine) || Step == "sdn-running" || ("mark on-trial" in HasLine)
}
'

# mark_changes <CHANGES: prints the changes as a plan has them, each with its marks.
mark_changes() {
    awk -v HostSteps="$undo_steps" "$awk_plan_marks"
}

