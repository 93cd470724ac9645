# --- State-changing functions for undoing secret values and their templates

# forget_template PATH: removes the template from the store. A later one may have the path of an empty directory.
forget_template() {
    rm -f "$state_dir/templates$1"
    find "$state_dir/templates" -type d -empty -delete 2>/dev/null
    forget_entry "$1|template"
}

# remove_secret_value NAME: removes the value from the store.
remove_secret_value() {
    { rm -f "$state_dir/values/$1" && flush "$state_dir/values/"; } || cannot_write
    forget_entry "$1|value"
}

