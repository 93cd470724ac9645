# --- What this run will provide. A step that only tests or plans changes nothing, but later steps must be judged as if
# it had run. So it adds its results to $provided, one line "KIND NAME|" for each. The kinds are:
#   package   APT will install it. Any program, unit, account, group, module or file may come with it
#   command   a site's step will run it. Any unit or file may come with it
#   site-change  any site's step will make this change. Any object of Proxmox VE may come with it
#   removal   APT will remove this package
#   account   it will be created, with its group
#   home      this home directory will be created, with the files of /etc/skel
#   group     this Linux group will be created
#   key       the SSH key with this fingerprint will be able to log in
#   file      a described file will be at this path
#   change    the described file at this path will change
#   original  the undo will restore the original of this path, or remove it
#   content   check has reported a new content for this path
#   unit      check has reported a new file for it in /etc/systemd/system
#   dataset   this ZFS pool or dataset will be created
#   mount     a new dataset will be mounted on this path
#   network   this step will change the running network or the name resolution
# run_steps empties the record, so it has only what the selected, earlier steps have added. It stays empty in verify and
# while changes are made: there the node has the answer.

# forget_provided: empties the record.
forget_provided() {
    provided='' provided_contents=''
}

# provide KIND NAME: records a result of the current step.
provide() {
    if [ "$call" = verify ] || is_changing; then return 0; fi
    provided="${provided:-}$line_break$1 $2|"
}

# will_provide KIND [NAME]: returns whether the run has yet to provide this, or without NAME anything of this kind.
will_provide() {
    case ${provided:-} in *"$line_break$1 ${2+$2|}"*) ;; *) return 1 ;; esac
}

# provide_content PATH CONTENT: records a new content. It goes into $provided_contents, as a line "PATH|BASE64".
provide_content() {
    provide content "$1"
    provided_contents=${provided_contents:-}$line_break$1'|'$(printf '%s' "$2" | base64 -w 0)
    case $1 in /etc/systemd/system/*) set -- "${1#/etc/systemd/system/}" ;; *) return 0 ;; esac
    provide unit "$1"
    provide unit "${1%.service}"
}

# read_planned_file PATH: prints the content that the file has after the changes so far; nothing if there is no file.
read_planned_file() {
    read_listed_content "$1" "${provided_contents:-}"
}

# read_listed_content PATH LIST: prints the last content that a line "PATH|BASE64" gives the file, or else its own.
read_listed_content() {
    case $2 in
        *"$line_break$1|"*)
            printf '%s\n' "$2" | start="$1|" awk '
                index($0, ENVIRON["start"]) == 1 { content = substr($0, length(ENVIRON["start"]) + 1) }
                END { print content }' | base64 -d
            ;;
        *) cat "$(existing "$1")" ;;
    esac
}

# with_planned_file PATH COMMAND...: runs the command with one more argument, the name of a file with that content.
with_planned_file() {
    planned_path=$1
    shift
    if ! will_provide content "$planned_path"; then
        "$@" "$(existing "$planned_path")"
        return
    fi
    planned_content=$(read_planned_file "$planned_path" && printf x)
    planned_content=${planned_content%x}
    "$@" /proc/self/fd/5 5<<END
${planned_content%"$line_break"}
END
}

# diff_to_input LINES FILE <TEXT: prints the hunks of a unified diff from FILE to TEXT, with LINES lines of context.
# Without -a, a NUL byte in FILE would suppress them. The caller must filter them with hide_in_change.
diff_to_input() {
    diff -a -U "$1" "$2" - | tail -n +3
}
