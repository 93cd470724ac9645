# ---------------------------------------------------------------------------
# The groups of users that the description does not define.
# CHAPTER user-groups {{ digest }}
{!# read_user_entries prints lines of user.cfg, such as "group:ops:anna@pve::". count_edits computes the Levenshtein
    distance. #!}

# need_user_group USER GROUP [DESCRIBED-GROUP...]: requires that the group exists, unless a site's step may create it.
need_user_group() {
    if ! is_testing_changes || [ -z "$makes" ] || will_provide site-change; then return 0; fi
    if ! pmxcfs_is_up || ! in_its_cluster ''; then return 0; fi
    known_groups=$(read_user_entries | awk -F : '$1 == "group" { printf "%s ", $2 }')
    if is_word "$2" "$known_groups"; then return 0; fi
    grouped_user=$1 missing_group=$2
    shift 2
    similar_group=$(find_similar_name "$missing_group" "$* $known_groups")
    group_advice={{ m("user.no_group_do", group=v("$missing_group")) }}
    if [ -n "$similar_group" ]; then group_advice={{ m("user.similar_group", group=v("$similar_group")) }}" $group_advice"; fi
    need_failed {{ fault("user.no_group", name=v("$grouped_user"), group=v("$missing_group")) }} "$group_advice"
}

# find_similar_name NAME NAMES: prints the word of NAMES that needs the fewest edits, if those are at most two and less
# than half of NAME. Case is ignored.
find_similar_name() {
    printf '%s\n' "$2" | awk -v name="$1" '
        function min(a, b) { return a < b ? a : b }
        function count_edits(a, b,    i, j, edits) {
            for (i = 0; i <= length(a); i++) {
                for (j = 0; j <= length(b); j++) {
                    if (!i || !j) { edits[i, j] = i + j; continue }
                    edits[i, j] = edits[i - 1, j - 1] + (substr(a, i, 1) != substr(b, j, 1))
                    edits[i, j] = min(edits[i, j], min(edits[i - 1, j], edits[i, j - 1]) + 1)
                }
            }
            return edits[length(a), length(b)]
        }
        {
            fewest = min(3, length(name) / 2)
            for (field = 1; field <= NF; field++) {
                count = count_edits(tolower(name), tolower($field))
                if (count < fewest) { fewest = count; best = $field }
            }
            print best
        }'
}
