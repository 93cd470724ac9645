step_exclusive() {
    made_by {{ maker }}
    want_exclusive
}

# The kinds of objects that are exclusive, and those that are read to find out what is in use.
exclusive_kinds={{ kinds | join(" ") | string }}
exclusive_sources={{ sources | join(" ") | string }}
# How objects are removed, and which of them stay. awk/removal/model.awk below explains these lines.
exclusive_rules={{ (definitions + exceptions + described) | join("\n") | lines }}
