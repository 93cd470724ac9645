# The TAP output of node scripts, which engine/output/tap.runtime.sh writes.

# awk_tap: classifies each line for the rules that follow it, and leaves $0 unchanged. TapKind and TapText are:
#   version  the first line                       subtest  the start of a step, whose name stays in TapStep
#   point    a result within a step               summary  the result of a whole step
#   note     a comment within a step              remark   a comment on the whole run
#   key      the start of the detail TapKey       detail   one line of that detail
#   plan     the line that ends a complete run    bail     the reason why a run has ended early
# For other lines both are empty. A point or summary also sets TapIsOk, TapDirective (TODO, SKIP or empty) and
# TapReason, and a point sets TapId. In TapText "#" and "\" stay escaped; TapResult has the directive too.
# shellcheck disable=SC2016 # awk text
awk_tap='
    function match_tap(kind, prefix) {
        if (!match($0, prefix)) return 0
        TapKind = kind
        TapText = substr($0, RLENGTH + 1)
        return 1
    }
    { TapKind = TapText = TapDirective = TapReason = TapId = "" }
    match_tap("point", "^    (not )?ok [0-9]+ - ") || match_tap("summary", "^(not )?ok [0-9]+ - ") {
        TapIsOk = $0 ~ /^ *ok/
        TapResult = TapText
        if (match(TapResult, / # (TODO|SKIP)( |$)/)) {
            TapText = substr(TapResult, 1, RSTART - 1)
            TapDirective = substr(TapResult, RSTART + 3, 4)
            TapReason = substr(TapResult, RSTART + 8)
        }
        TapId = TapNextId
        TapNextId = ""
    }
    TapKind == "" {
        if (match_tap("subtest", "^# Subtest: ")) TapStep = TapText
        else if (match_tap("note", "^    # ")) { if (TapText ~ /^id: /) TapNextId = substr(TapText, 5) }
        else if (match_tap("key", "^      [a-z]+: ")) TapKey = substr($0, 7, RLENGTH - 8)
        else if (match_tap("detail", "^        ") || match_tap("remark", "^# ")) {}
        else if (match_tap("plan", "^1[.][.]") || match_tap("bail", "^Bail out! ")) {}
        else match_tap("version", "^TAP version ")
    }
'
