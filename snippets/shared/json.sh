# flatten_json: converts the JSON on standard input to one "PATH VALUE" line for each scalar value.
# {"a":{"b":["x y",2]}} becomes "/a/b/0 x y" and "/a/b/1 2". Spaces and slashes in keys become underscores. In strings
# only \", \\ and \/ are unescaped. Text before the first bracket, such as a warning, is ignored. The exit status is 1
# if the input holds no complete object or array.
flatten_json() {
    # Each record ends at a double quote, so records alternate between strings and the text around them.
    awk '
        function current_path(    level, path) {
            for (level = 1; level <= depth; level++) path = path "/" member[level]
            return path
        }
        function print_literal() {
            if (literal != "") print current_path(), literal
            literal = ""
        }
        function read_structure(text,    position, size, character) {
            size = length(text)
            for (position = 1; position <= size && !complete; position++) {
                character = substr(text, position, 1)
                if (character == "{" || character == "[") {
                    member[++depth] = 0
                    expects_key = is_object[depth] = (character == "{")
                } else if (depth == 0) {
                    continue
                } else if (character == "}" || character == "]") {
                    print_literal()
                    complete = (--depth == 0)
                } else if (character == ",") {
                    print_literal()
                    expects_key = is_object[depth]
                    if (!expects_key) member[depth]++
                } else if (character !~ /[: \t\r\n]/) {
                    literal = literal character
                }
            }
        }
        function unescape(text,    result) {
            while (match(text, /\\["\\\/]/)) {
                result = result substr(text, 1, RSTART - 1) substr(text, RSTART + 1, 1)
                text = substr(text, RSTART + 2)
            }
            return result text
        }
        function read_string(text) {
            if (expects_key) {
                gsub(/[ \/]/, "_", text)
                member[depth] = text
                expects_key = 0
            } else {
                print current_path(), text
            }
        }
        BEGIN { RS = "\"" }
        complete { next }
        !in_string {
            read_structure($0)
            in_string = (depth > 0)
            string = ""
            next
        }
        # After an odd number of backslashes the quote belongs to the string.
        match($0, /\\+$/) && RLENGTH % 2 == 1 {
            string = string $0 "\""
            next
        }
        {
            read_string(unescape(string $0))
            in_string = 0
        }
        END { exit !complete }'
}

# read_json FILE: prints the file as flatten_json does, or fails. A missing file is no failed query.
read_json() {
    # One read: in /etc/pve a second one may get the end of a newer version.
    [ -e "$1" ] && run_query dd if="$1" bs=1M count=1 | flatten_json
}

# select_value PATH: prints the values at this path, a basic regular expression, from the output of flatten_json.
select_value() {
    sed -n "s|^$1 ||p"
}
