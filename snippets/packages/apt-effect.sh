# ---------------------------------------------------------------------------
# The effect of the described APT repositories: APT uses them, and no earlier release at their addresses.
# A source's record has these fields, with tabs: PATH FIRST-LINE LAST-LINE TYPES URI SUITE COMPONENTS KIND RELEASE AGE.
# CHAPTER apt-effect {{ digest }}
{!# RELEASE is a code name such as trixie. AGE is "older" for an entry of an earlier release. $described_sources has
    the records of the repository that is being checked. #!}

# list_planned_sources RELEASE [MIRROR]: prints the records of classify_apt_sources for the node, after the changes so
# far.
list_planned_sources() {
    for planned_source in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
        with_planned_file "$planned_source" list_apt_entries "$planned_source"
    done | classify_apt_sources "$@"
}

# expect_repository RELEASE NAME TEXT: checks the repository that a source file with this name and text describes.
expect_repository() {
    if [ "$phase" != want ]; then return 0; fi
    described_sources=$(printf '%s\n' "$3" | list_apt_entries "$2" | classify_apt_sources "$1")
    for_each_line report_older_source "$(list_planned_sources "$1" | select_older_sources)"
    # ALT's APT cannot list its indexes.
    if [ "$call" != verify ] || ! is_managed_by_dpkg; then return 0; fi
    described_uri=$(printf '%s\n' "$described_sources" | cut -f 5 | uniq)
    unused_indexes=$(list_apt_indexes | select_unused_indexes)
    if [ -z "$unused_indexes" ]; then
        same {{ m("packages.used", uri=v("$described_uri")) }}
    else
        failed {{ fault("packages.unused", uri=v("$described_uri")) }} found "$unused_indexes" help {{ m("packages.unused_do") }}
    fi
}

# select_older_sources <RECORDS: prints "URI SUITE PATH" for the entries of an earlier release at the address of
# $described_sources. pvegen's own files are described, or removed.
select_older_sources() {
    described=$described_sources awk -F '\t' '
        { path = $1; uri = $5; suite = $6; age = $10 }
        age != "older" || path ~ /\/pvegen-[^\/]*$/ || !index(ENVIRON["described"], FS uri FS) { next }
        !index(ENVIRON["described"], FS uri FS suite FS) && !seen[uri, suite, path]++ { print uri, suite, path }'
}

# report_older_source 'URI SUITE PATH': reports an entry of an earlier release.
report_older_source() {
    older_path=${1#* * } actual=''
    leave_to_people {{ fault("packages.older", repository=v("${1% /*}"), path=v("$older_path")) }} "$older_path" \
        {{ m("packages.older_task") }} {{ m("packages.older_do", path=v("$older_path")) }} false
}

# list_apt_indexes: prints a record like those of list_apt_entries for each package index that APT would download for
# this machine. It prints nothing if APT rejects its sources. APT shortens "file:///" (URI::operator string).
list_apt_indexes() {
    # shellcheck disable=SC2016 # a format of APT
    apt-get indextargets --no-release-info --format '$(REPO_URI)|$(RELEASE)|$(COMPONENT)|$(ARCHITECTURE)' \
        'Created-By: Packages' 2>/dev/null </dev/null |
        awk -F '|' -v OFS='\t' -v native="$(dpkg --print-architecture)" '
        { sub(/^file:\/+/, "file:///", $1); sub(/\/+$/, "", $1) }
        $3 == "$(COMPONENT)" { print "APT", NR, NR, "deb", $1, $2, "" }
        $4 == native { print "APT", NR, NR, "deb", $1, $2, $3 }'
}

# select_unused_indexes <RECORDS: prints "SUITE COMPONENT" for each part of $described_sources that the records lack. A
# flat repository has no components, and APT writes its suite "/" as an empty one.
select_unused_indexes() {
    described=$described_sources awk -F '\t' '
        { is_used[$5, $6 == "" ? "/" : $6, $7] = 1 }
        END {
            for (row = split(ENVIRON["described"], rows, "\n"); row > 0; row--) {
                $0 = rows[row]
                uri = $5; suite = $6
                if ($7 == "" && !((uri, suite, "") in is_used)) print suite
                for (i = split($7, components, " "); i > 0; i--)
                    if (!((uri, suite, components[i]) in is_used)) print suite, components[i]
            }
        }' | sort
}
