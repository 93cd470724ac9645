# remove_access NAME FUNCTION...: calls the function. A plan shows this call as a removal.
remove_access() {
    shift
    "$@"
}
