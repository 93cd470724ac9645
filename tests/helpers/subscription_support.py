"""A mock of Proxmox's subscription module with a shop in a local directory, and the checks that run on top of it.

The lab runs Proxmox's own Perl code over the mock. The sandbox has two small programs in its place.
"""

from __future__ import annotations

from typing import Any

from scripts import support

from helpers.messages import has_script_message

KEY, SECOND_KEY, UNKNOWN_KEY = "pve8c-0123456789", "pve8b-abcdef0123", "pve8c-ffffffffff"
SERVER_ID = "00112233445566778899AABBCCDDEEFF"
FILES = "/etc/subscription /etc/apt/auth.conf.d/*.conf"

# It follows files.rs and check.rs of the crate proxmox-subscription, apart from the encoding after the first line of
# the file. The shop knows a key if /srv/shop has a file of that name, with further fields. It opens no connection.
MODULE = r"""
package Proxmox::RS::Subscription;
my $server_id = "SERVER_ID";
sub read_text { open my $file, "<", $_[0] or return ""; local $/; <$file> }
sub write_text { umask 077; open my $file, $_[0], $_[1] or die "$_[1]: $!"; print $file $_[2] }
sub parse_fields { $_[0] =~ /^(\w+)=(.*)/mg }
sub get_hardware_address_candidates { [["ssh", $server_id]] }
sub check_age { $_[0] }
sub read_subscription { my %info = parse_fields(read_text($_[0])); %info ? \%info : undef }
sub write_subscription {
    my ($path, $apt_path, $url, $info) = @_;
    my @fields = $info->{status} eq "New" ? () : map { "$_=$info->{$_}\n" } sort keys %$info;
    write_text(">", $path, join "", "$info->{key}\n", @fields);
    return unlink $apt_path if !$info->{serverid};
    write_text(">", $apt_path, "machine $url\n login $info->{key}\n password $info->{serverid}\n");
}
sub check_subscription {
    my ($key, $id) = @_;
    write_text(">>", "/srv/shop/calls", "call\n");
    die "Error checking subscription: no answer for $key and $id\n" if -e "/srv/shop/down";
    return { key => $key, status => "invalid", message => "Invalid key $key" } if !-e "/srv/shop/$key";
    return { key => $key, serverid => $id, status => "active", parse_fields(read_text("/srv/shop/$key")) };
}
1;
""".replace("SERVER_ID", SERVER_ID)

# get and set in PVE::API2::Subscription.
SANDBOX_PROGRAMS = {
    "/usr/bin/pvesubscription": r"""#!/usr/bin/perl
use Proxmox::RS::Subscription;
my $info = Proxmox::RS::Subscription::read_subscription("/etc/subscription") || { status => "notfound" };
print "$_: $info->{$_}\n" for sort keys %$info;
""",
    "/usr/bin/pvesh": r"""#!/usr/bin/perl
package Proxmox::RS::Subscription;
use Proxmox::RS::Subscription;
exit 0 if "@ARGV" eq "get /version";
my ($key) = "@ARGV" =~ m{^set /nodes/\w+/subscription --key (pve[1248][cbsp]-[0-9a-f]{10})$}
    or die "400 Parameter verification failed.\n";
my @places = ("/etc/subscription", "/etc/apt/auth.conf.d/pve.conf", "enterprise.example.org/debian/pve");
mkdir "/etc/apt/auth.conf.d";
write_subscription(@places, { key => $key, status => "New" });
write_subscription(@places, check_subscription($key, get_hardware_address_candidates()->[0][1]));
""",
}


def install_shop(node: Any) -> None:
    node.put("/usr/share/perl5/Proxmox/RS/Subscription.pm", MODULE)
    # Scripts read the domain of the enterprise repository from the first such address in this file.
    node.run("sed -i '1i # http://download.example.org/images' /usr/share/perl5/PVE/APLInfo.pm").check()
    node.put("/srv/shop/calls", "")
    node.put(f"/srv/shop/{KEY}", "nextduedate=2999-01-01\n")
    node.put(f"/srv/shop/{SECOND_KEY}", "nextduedate=0000-00-00\n")


def find_secrets(text: str) -> list[str]:
    return [secret for secret in (KEY, SECOND_KEY, UNKNOWN_KEY, SERVER_ID) if secret in text]


def list_leaking_files(node: Any) -> list[str]:
    patterns = "\n".join([KEY, SECOND_KEY, UNKNOWN_KEY, SERVER_ID])
    folders = "/root /var/lib/pvegen /var/log /run/pvegen /tmp /var/tmp /dev/shm"
    return list(node.run(f"grep -r -s -l -D skip -F -f - {folders}", stdin=patterns).stdout.split())


class SubscribedNode:
    """Runs the step `subscription` of a script, and asserts that no output has a secret."""

    def __init__(self, node: Any, path: str) -> None:
        self._node, self._path = node, path

    def run(self, *words: str, **more: Any) -> support.Run:
        done = support.run(self._node, *words, path=self._path, **more)
        assert find_secrets(str(done)) == []
        return done

    def set_key(self, key: str) -> support.Run:
        return self.run("secret", "subscription", "--password-fd", "0", stdin=f"{key}\n")

    def verify(self) -> support.Run:
        return self.run("verify", "--only", "subscription")

    def count_shop_calls(self) -> int:
        return len(self._node.read("/srv/shop/calls").split())

    def read_files(self) -> str:
        return str(self._node.run(f"stat -c '%n %a %U %G' {FILES}; cat {FILES}").stdout)

    def change_field(self, name: str, value: str) -> None:
        self._node.run(f"sed -i '/^{name}=/d' /etc/subscription && echo '{name}={value}' >>/etc/subscription").check()

    def check_replacement(self) -> None:
        """Checks that only another valid key replaces the active `KEY`, and leaves `SECOND_KEY` active."""
        files, calls = self.read_files(), self.count_shop_calls()
        assert self.set_key(f" {KEY}\r").expect(0).changes == 0
        assert self.count_shop_calls() == calls
        for key, reason in ((UNKNOWN_KEY, "Invalid key (hidden)"), ("mistyped", "Parameter verification failed")):
            assert reason in self.set_key(key).expect(1).stdout
            assert self.read_files() == files
        self._node.put("/srv/shop/down", "")
        assert "no answer for (hidden) and (hidden)" in self.set_key(SECOND_KEY).expect(1).stdout
        assert self.read_files() == files
        self._node.run("rm /srv/shop/down").check()
        assert self.set_key(SECOND_KEY).expect(0).changes == 1
        assert f"login {SECOND_KEY}" in self.read_files()
        assert not has_script_message(self.verify().expect(0).stdout, "subscription.due")

    def check_offline_key(self) -> None:
        self.change_field("signature", "c2lnbmVk")
        files = self.read_files()
        assert self.set_key(KEY).expect(78).failure_ids == ["subscription.online"]
        assert self.read_files() == files
        self.verify().expect(0)
        self._node.run("sed -i /^signature=/d /etc/subscription").check()

    def check_expiry(self) -> None:
        """Checks the verdicts with an enterprise repository, and then without any repository."""
        self.change_field("nextduedate", self._node.run("date -d '10 days' +%F").stdout.strip())
        assert "due for renewal" in self.verify().expect(0).stdout
        self.change_field("status", "expired")
        assert self.verify().expect(1).failure_ids == ["subscription.inactive"]
        self._node.run("rm -f /etc/apt/sources.list.d/*").check()
        assert "is not active (expired)" in self.verify().expect(0).stdout
        assert self.set_key(SECOND_KEY).expect(0).changes == 1
        assert list_leaking_files(self._node) == []
