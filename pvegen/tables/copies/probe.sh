# print_copies: prints "copies KEY VALUE" for the settings of the script that the timer runs.
print_copies() {
    print_last_applied_script | sed -n \
        -e "s/^copy_storage='\\(.*\\)'\$/copies storage \\1/p" \
        -e "s/^    want_copy_timer '\\(.*\\)'\$/copies every \\1/p" \
        -e 's/^copy_keep=\([0-9]*\)$/copies keep \1/p'
}
