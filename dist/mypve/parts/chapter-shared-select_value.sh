# ---------------------------------------------------------------------------
# CHAPTER shared-select_value dcd5056e0b8be93d4fd7319d3ff2ead5f911fc960487073087255844caf5ab53

# select_value PATH: prints the values at this path, a basic regular expression, from the output of flatten_json.
select_value() {
    sed -n "s|^$1 ||p"
}

