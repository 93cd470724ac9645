package PVE::APIClient::LWP;

# Mock of the parts of Proxmox VE's API client that the scripts use (PVE/APIClient/LWP.pm: new, login, call). The
# password is only sent to a server with the certificate in cached_fingerprints. A second factor requires a terminal.
use strict;
use warnings;

use IPC::Open2;
use JSON::PP;

sub new {
    my ($class, %param) = @_;
    return bless {%param}, $class;
}

sub login {
    my ($self) = @_;
    my $data = $self->_call("POST", "access/ticket", { username => $self->{username}, password => $self->{password} });
    die "TFA-enabled login currently works only with a TTY.\n" if $data->{NeedTFA} && !-t STDIN;
    $self->{ticket} = $data->{ticket};
    return $data;
}

sub get { my ($self, @what) = @_; return $self->_call("GET", @what) }
sub post { my ($self, @what) = @_; return $self->_call("POST", @what) }
sub delete { my ($self, @what) = @_; return $self->_call("DELETE", @what) }

sub _call {
    my ($self, $method, $path, $fields) = @_;
    my ($print) = keys %{ $self->{cached_fingerprints} };
    my $pid = open2(my $answers, my $asks, "/usr/lib/standin/pve-apiclient", $self->{host}, $print, $method, "/$path");
    # The real client sends undecoded bytes unchanged (URI::Escape: escape_char), but JSON needs characters.
    my %letters = %{ $fields // {} };
    utf8::decode($_) for grep { !utf8::is_utf8($_) } values %letters;
    print {$asks} encode_json({ fields => \%letters, ticket => $self->{ticket} });
    close $asks;
    my $answer = decode_json(join "", <$answers>);
    waitpid $pid, 0;
    die PVE::APIClient::Exception->new($answer->{failed}) if defined $answer->{failed};
    return $answer->{data};
}

package PVE::APIClient::Exception;

use overload '""' => sub { $_[0]->{msg} }, fallback => 1;

sub new {
    my ($class, $msg) = @_;
    return bless { msg => $msg, code => $msg =~ /^(\d+)/ ? $1 : undef }, $class;
}

1;
