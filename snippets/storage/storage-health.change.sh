# --- The write test of a storage. It is the only write of verify outside its receipt.

# accepts_writes DIRECTORY: returns whether root can create files there; if not, $actual says why. Proxmox VE calls a
# read-only storage active. A share that is read-only on the server is still mounted "rw", so on a network file system
# an empty file is created and removed. Signals cannot separate the two, and the next test reuses the name.
accepts_writes() {
    # As in pve_answers, a process that a dead server blocks holds neither our lock nor the pipe of this command.
    # shellcheck disable=SC2016 # for perl
    actual=$(timeout 30 perl -MFcntl -MPOSIX -e '
        my ($directory, $node) = @ARGV;
        pipe my $answer, my $to_parent;
        if (fork) { close $to_parent; print <$answer>; exit }
        open STDOUT, ">", "/dev/null";
        open STDERR, ">", "/dev/null";
        $SIG{$_} = "IGNORE" for qw(HUP INT TERM);
        $directory =~ s{/[^/]*$}{} if !-e $directory;
        my $is_writable = access($directory, W_OK);
        if ($is_writable) {
            my $file = "$directory/.pvegen-write-test.$node";
            open my $stat, "-|", "stat", "-f", "-c", "%T", $directory;
            if (<$stat> =~ /^(nfs|cifs|smb|ceph|fuse)/) {
                $is_writable = sysopen my $handle, $file, O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK, 0600;
                if ($is_writable) { close $handle; unlink $file }
            }
        }
        print $to_parent $is_writable ? "writable" : "$directory: $!"' "$1" "$node" 7>&- 8>&- 9>&-)
    if [ -z "$actual" ]; then actual={{ m("storage.no_answer", path=v("$1")) }}; fi
    [ "$actual" = writable ]
}
