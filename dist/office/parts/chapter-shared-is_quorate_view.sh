# ---------------------------------------------------------------------------
# CHAPTER shared-is_quorate_view 53a62ac8b5f956cdd908aa99f61222723a9879c928c2f6b474fded500251b476

# is_quorate_view RECORDS [CLUSTER]: does the same for the records of parse_members from any node. It uses no
# here-document, which bash cannot create on a full disk.
is_quorate_view() {
    view_newline='
'
    view_rest=$view_newline$1
    case $view_rest in *"${view_newline}cluster "*) ;; *) return 1 ;; esac
    view_rest=${view_rest#*"${view_newline}cluster "}
    view_rest=${view_rest%%"$view_newline"*}
    [ "$view_rest" = "${2:-${view_rest% *}} 1" ]
}

