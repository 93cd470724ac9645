# print_watch: prints "watch KEY VALUE" for the settings of the script that the scheduled checks run.
print_watch() {
    print_last_applied_script | sed -n \
        -e "s/^    want_watch '\\(.*\\)'\$/watch every \\1/p" \
        -e 's/^watch_minutes=\([0-9]*\)$/watch patience \1/p' \
        -e "s/^watch_metrics='\\(.*\\)'\$/watch textfiles \\1/p"
}
