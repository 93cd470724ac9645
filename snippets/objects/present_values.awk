# Reads "OBJECT KEY VALUE" for the options of an object in the file File, and prints "shown|hidden KEY VALUE".

BEGIN { load_harmless_options(ENVIRON["declared"]) }

{ print_option($2, substr($0, length($1 $2) + 3)) }

function print_option(key, value) {
    print (key == "type" || is_harmless(File, key, value) ? "shown" : "hidden"), key, value
}
