# Prints a configuration file of Proxmox VE as facts. The value of an option that is not declared harmless is replaced
# by "<hidden>", and a line that is neither an option nor a header is left out.
#
# Variables: Prefix starts each fact; File is the name of the file in pvegen/pve/harmless.toml; Syntax is "sections",
# "datacenter", "corosync" or "cron". The environment variable HARMLESS holds the declaration.

BEGIN { load_harmless_options(ENVIRON["HARMLESS"]) }

{ sub(/[ \t\r]+$/, "") }
# The datacenter notes are stored as comments (PVE::DataCenterConfig).
Syntax == "datacenter" && /^#/ { print_option("description", ": ", substr($0, 2)) }
/^[ \t]*(#|$)/ { next }
Syntax == "sections" { print_section_line($0) }
Syntax == "corosync" && /^[ \t]*([a-z_]+[ \t]*[{]|[}])$/ { print Prefix, trim($0) }
Syntax == "corosync" || Syntax == "datacenter" { print_colon_option(trim($0)) }
Syntax == "cron" && $3 $4 $6 == "**root" && $7 ~ /vzdump$/ { print_cron_job() }

function trim(text) {
    sub(/^[ \t]+/, "", text)
    sub(/[ \t]+$/, "", text)
    return text
}

function print_option(name, separator, value) {
    if (name !~ /^[A-Za-z][A-Za-z0-9_-]*$/) return
    print Prefix, name separator (is_harmless(File, name, value) ? value : "<hidden>")
}

# A header starts in the first column, and an option does not (parse_config in PVE::SectionConfig).
function print_section_line(line) {
    if (line ~ /^[ \t]/) print_option($1, " ", trim(substr(trim(line), length($1) + 1)))
    else if (line ~ /^[^ \t:]+:[ \t]*[^ \t]+$/) print Prefix, line
    # A metric server without a name is named after its type (parse_section_header in PVE::Status::Plugin).
    else if (File == "status.cfg" && line ~ /^[^ \t:]+:$/) print Prefix, line, substr(line, 1, length(line) - 1)
    # A mapping has a name, but no type.
    else if (File ~ /^mapping/ && line ~ /^[^ \t:]+$/) print Prefix, "id:", line
}

function print_colon_option(line,    colon) {
    colon = index(line, ":")
    if (colon) print_option(trim(substr(line, 1, colon - 1)), ": ", trim(substr(line, colon + 1)))
}

# The arguments of vzdump are guests and "--OPTION VALUE". Anything else, such as a second command, ends the job.
function print_cron_job(    job, i, name, value) {
    job = $1 " " $2 " " $3 " " $4 " " $5 " " $6 " " $7
    gsub(/'/, "")
    for (i = 8; i <= NF && $i ~ /^([0-9,]+|--[a-z][a-z-]*)$/; i++) {
        job = job " " $i
        if ($i !~ /^--/) continue
        name = substr($i, 3)
        value = $(++i)
        job = job " " (is_harmless(File, name, value) ? value : "<hidden>")
    }
    print Prefix, job (i <= NF ? " <hidden>" : "")
}
