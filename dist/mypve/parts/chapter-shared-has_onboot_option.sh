# ---------------------------------------------------------------------------
# CHAPTER shared-has_onboot_option eb9db88dcde50b653324326b5547a5c5991954aed5681418c5ced564cb579f20

# has_onboot_option FILE: returns whether the guest starts at boot, unless HA manages it. A template never does.
has_onboot_option() {
    print_guest_lines "$1" | awk "$awk_properties$awk_guests"'
        Section == "-" && is_true($0) { is_set[Key] = 1 }
        END { exit !is_set["onboot"] || is_set["template"] }'
}

