"""The mock of pve6to7, pve7to8 and pve8to9 (PVE::CLI::pve8to9, checklist).

It reports the lines of /root/fails, such as "FAIL: systemd-boot is installed", then a summary, and always exits with 0.
Colours do not depend on a terminal. Term::ANSIColor knows NO_COLOR since version 5.01, which Debian 10 does not have.
"""

TEMPLATE = r"""#!/bin/sh
plain=${ANSI_COLORS_DISABLED:-}@NO_COLOR@
{ echo 'PASS: all packages up-to-date'; cat /root/fails 2>/dev/null; } | awk -v plain="$plain" '
    function colour(code) { return plain == "" && code != "" ? "\033[" code "m" : "" }
    function summarize(text, code) { printf "%s%s\n%s", colour(code), text, code == "" ? "" : colour("0") }
    BEGIN {
        codes["PASS:"] = "32"; codes["NOTICE:"] = "1"; codes["WARN:"] = "33"; codes["FAIL:"] = "1;31"
        print "= CHECKING VERSION INFORMATION FOR PVE PACKAGES =\n"
    }
    { count[$1]++; printf "%s%s\n%s", colour(codes[$1]), $0, colour("0") }
    END {
        warnings = count["WARN:"] + 0; failures = count["FAIL:"] + 0
        print "\n= SUMMARY =\n\nTOTAL:    " count["PASS:"] + count["SKIP:"] + warnings + failures
        summarize("PASSED:   " count["PASS:"], "32")
        print "SKIPPED:  " count["SKIP:"] + 0
        summarize("WARNINGS: " warnings, warnings ? "33" : "")
        summarize("FAILURES: " failures, failures ? "1;31" : "")
        if (warnings + failures)
            summarize("\nATTENTION: Please check the output for detailed information!", failures ? "1;31" : "33")
    }'
"""


def render_checker(major: int) -> str:
    """Return the checker that Proxmox VE MAJOR has for the upgrade to the next version."""
    return TEMPLATE.replace("@NO_COLOR@", "${NO_COLOR:-}" if major >= 7 else "")
