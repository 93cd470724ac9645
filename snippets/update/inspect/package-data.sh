# print_package_data: prints what APT needs to decide as on this node, for `pvegen medium`. Each line starts with its
# kind. No address of a repository and no comment is printed, because they may contain credentials.
print_package_data() {
    [ -r /var/lib/dpkg/status ] || return 1
    say 'pvegen-packages 1' "cluster $cluster" "architecture $(dpkg --print-architecture)"
    dpkg --print-foreign-architectures | sed 's/^/architecture /'
    apt-config dump --no-empty --format 'option %f %v%n' APT::Install-Recommends APT::Default-Release
    relations='Pre-Depends|Depends|Recommends|Suggests|Enhances|Conflicts|Breaks|Replaces|Provides'
    properties='Status|Version|Architecture|Multi-Arch|Source|Section|Priority|Essential|Protected|Installed-Size'
    print_stanza_fields status "Package|$properties|$relations" /var/lib/dpkg/status
    print_stanza_fields automatic 'Package|Architecture|Auto-Installed' /var/lib/apt/extended_states
    for pin_file in /etc/apt/preferences /etc/apt/preferences.d/*; do
        # APT ignores other names (GetListOfFilesInDir in fileutl.cc).
        say "${pin_file##*/}" | grep -q -x -E -e '[A-Za-z0-9_:-]+|[A-Za-z0-9_:.-]+[.]pref' || continue
        print_stanza_fields pin 'Package|Pin|Pin-Priority' "$pin_file"
    done
    for key_file in /etc/apt/trusted.gpg /etc/apt/trusted.gpg.d/*.gpg /etc/apt/trusted.gpg.d/*.asc \
        /usr/share/keyrings/*-archive-keyring.gpg /etc/apt/keyrings/pvegen-repository-*.asc; do
        if is_public_keyring "$key_file"; then say "key $key_file $(base64 -w 0 "$key_file")"; fi
    done
    list_source_entries | classify_apt_sources "$suite" | awk -F '\t' '
        { uri = $5; components = $7; kind = $8 }
        kind == "system" { print "components", components }
        kind == "ceph" && match(uri, /\/ceph-[a-z]+/) { print "ceph", substr(uri, RSTART + 6, RLENGTH - 6) }' | sort -u
    say end
}

# print_stanza_fields KIND FIELDS FILE: prints the fields whose names match, each on one line, and KIND alone between
# the stanzas.
print_stanza_fields() {
    [ -f "$3" ] || return 0
    awk -v kind="$1" -v names="$2" '
        function end_field() {
            gsub(/[^ -~]/, " ", field)
            if (tolower(field) ~ pattern) print kind, field
            field = ""
        }
        BEGIN { pattern = "^(" tolower(names) "):" }
        /^#/ { next }
        /^[ \t\r]*$/ { end_field(); print kind; next }
        /^[ \t]/ { field = field $0; next }
        { end_field(); field = $0 }
        END { end_field(); print kind }' "$3"
}

# is_public_keyring FILE: APT reads keys as an ordinary user. A binary file starts with the tag of a public key.
is_public_keyring() {
    [ -n "$(find -L "$1" -prune -type f -perm -004 2>/dev/null)" ] || return 1
    case $(od -A n -t x1 -N 1 "$1") in
        *98 | *99 | *c6) true ;;
        *) grep -q 'BEGIN PGP PUBLIC KEY' "$1" && ! grep -q 'PRIVATE KEY' "$1" ;;
    esac
}
