#!/bin/sh
# Installed by pvegen. Verifies a private copy of a bundle, and only then runs its all_nodes.sh.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
cluster=@cluster@
signers=/var/lib/pvegen/$cluster/bundle-signers
usage='Usage: pvegen-bundle FILE.tar [apply|check|plan|verify|update [DIR]|help] [OPTION...]'

refuse() {
    printf '%s\n' "pvegen-bundle: $1 Nothing was run." | fold -s >&2
    # An earlier result must not pass for that of this run. A mistyped name is no run.
    [ -f "$bundle" ] || exit 1
    case $call in apply | plan | verify) ;; *) exit 1 ;; esac
    report=${bundle%/*}/$cluster.report
    if has_verify_result "$report"; then mv -v -T "$report" "$report.old" >&2; fi
    # A read-only medium keeps its report. So does /root, because a refused bundle must not change the node.
    for report in "$report" "/root/$cluster.report"; do
        if has_verify_result "$report"; then printf '%s\n' "$report is from an earlier run. Do not rely on it." >&2; fi
    done
    exit 1
}

has_verify_result() {
    [ -f "$1" ] && grep -q -s -x -e 'call verify' "$1"
}

case ${1:--} in
    help | -h | --help) echo "$usage" && exit 0 ;;
    -*) echo "$usage" >&2 && exit 2 ;;
    /*) bundle=$1 ;;
    *) bundle=$PWD/$1 ;;
esac
shift
case ${1:--} in -*) set -- apply "$@" ;; esac
call=$1
[ -r "$signers" ] || refuse "Cannot read $signers. Are you root?"
[ -f "$bundle" ] || refuse "$bundle is not a file. Is the medium mounted?"
[ -f "$bundle.sig" ] || refuse "$bundle.sig is missing. Copy the signature with the bundle."

folder=$(mktemp -d /run/pvegen-bundle.XXXXXX) || exit 1
trap 'rm -rf "$folder"' EXIT
trap 'exit 130' HUP INT TERM
head -c 256M "$bundle" >"$folder/.tar" || refuse "Cannot copy $bundle to /run."
head -c 64K "$bundle.sig" >"$folder/.saved" || refuse "Cannot copy $bundle.sig to /run."
# An editor or a mail program may have changed the encoding, the line endings or the spacing.
tr '\r' '\n' <"$folder/.saved" | tr -c -d '\n -~' | awk 'NF { $1 = $1; print }' >"$folder/.sig"
ssh-keygen -Y check-novalidate -n pvegen-bundle -s "$folder/.sig" <"$folder/.tar" >/dev/null 2>&1 ||
    refuse "$bundle does not match its signature, or one of them is damaged. Copy both files again."
signer=$(ssh-keygen -Y find-principals -f "$signers" -s "$folder/.sig" 2>/dev/null) ||
    refuse "The signature is by an unknown or retired key. This node accepts the keys in $signers."
ssh-keygen -Y verify -f "$signers" -I "$signer" -n pvegen-bundle -s "$folder/.sig" <"$folder/.tar" >/dev/null 2>&1 ||
    refuse "The key $signer may not sign bundles. See $signers."
tar -tf "$folder/.tar" "$cluster/all_nodes.sh" >/dev/null 2>&1 ||
    refuse "$bundle is not a bundle of this cluster: it has no $cluster/all_nodes.sh."
tar -xf "$folder/.tar" -C "$folder" "$cluster" || refuse "Cannot unpack $bundle in /run."
printf 'Signed by %s\n' "$(grep -F -e "$signer " "$signers" | cut -d ' ' -f 1,4-)"
# all_nodes.sh reads the signed date from .sig and .tar, unless it is from pvegen 0.10.0.
if ! grep -q -e pvegen-date "$folder/$cluster/all_nodes.sh"; then
    echo 'Warning: this bundle is from a pvegen without signed dates, and may be old.'
fi

# all_nodes.sh handles these signals, and needs the folder until it ends.
trap : HUP INT TERM
PVEGEN_BUNDLE=$bundle sh "$folder/$cluster/all_nodes.sh" "$@"
