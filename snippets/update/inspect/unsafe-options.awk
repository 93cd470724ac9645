            # Reads the output of normalize_apt_sources. APT decodes the options of a one-line entry (ParseQuoteWord),
            # so each that is not known to be harmless is named.
            function check_option(name, value,    own_key) {
                name = tolower(name)
                own_key = "((/etc/apt/|/usr/share/keyrings/)([A-Za-z0-9_][A-Za-z0-9_.+-]*/?)+|[0-9A-Fa-f]+!?)"
                if (name ~ /^(arch|lang|target|pdiffs|by-hash|check-(date|valid-until)|valid-until-m..)[-+]?$/) return
                if (value ~ /^(no|false)$/) return
                if (name == "signed-by" && value ~ ("^" own_key "([, ]+" own_key ")*$")) return
                print name (value ~ /^[!-~]+$/ ? "=" value : ""), "in", ENVIRON["path"]
            }
            function check_setting(text, separator) {
                match(text, separator "|$")
                check_option(substr(text, 1, RSTART - 1), substr(text, RSTART + RLENGTH))
            }
            tolower($0) ~ /^[0-9]+ (trusted|signed-by|allow-)/ { check_setting(substr($0, length($1) + 2), " ?: ?") }
            sub(/^deb \[/, "") {
                sub(/\][^]]*$/, "")
                for (N = 1; N <= NF; N++) check_setting($N, "=")
            }
