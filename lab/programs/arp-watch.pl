#!/usr/bin/perl
# arp-watch.pl INTERFACE ADDRESS MS broadcasts an ARP request for ADDRESS every MS milliseconds. Whenever the set of hosts
# that answer one request changes, it prints their MAC addresses on one line. Perl, because Node.js has no packet sockets.
use strict;
use warnings;
use Socket qw(SOCK_DGRAM MSG_DONTWAIT inet_aton);

use constant { AF_PACKET => 17, ETH_P_ARP => 0x0806, REQUEST => 1, REPLY => 2 };

my ($interface, $address, $period_ms) = @ARGV;
my ($index, $mac) = `ip -oneline link show dev $interface` =~ /^(\d+):.* link\/ether (\S+)/
  or die "no interface $interface\n";
my $target = inet_aton($address);
my $broadcast = pack 'S n i S C C a8', AF_PACKET, ETH_P_ARP, $index, 1, 0, 6, "\xff" x 6;
socket my $socket, AF_PACKET, SOCK_DGRAM, 0 or die "cannot open a packet socket: $!\n";
bind $socket, $broadcast or die "cannot bind to $interface: $!\n";

$| = 1;
my $previous = '';
for (my $round = 0; ; $round++) {
  # A reply repeats the sender's address. Rotating it keeps a late reply from being counted for the next request.
  my $sender = substr($target, 0, 3) . chr(240 + $round % 8);
  my $request = pack 'n n C C n H12 a4 a6 a4', 1, 0x0800, 6, 4, REQUEST, $mac =~ tr/://dr, $sender, '', $target;
  send $socket, $request, 0, $broadcast or die "cannot send on $interface: $!\n";
  select undef, undef, undef, $period_ms / 1000;
  my %answered;
  while (defined recv $socket, my $packet, 64, MSG_DONTWAIT) {
    my ($operation, $from_mac, $from, $to) = unpack 'x6 n H12 a4 x6 a4', $packet;
    $answered{join ':', unpack '(A2)*', $from_mac} = 1 if $operation == REPLY && $from eq $target && $to eq $sender;
  }
  my $current = join ' ', sort keys %answered;
  print "$current\n" if $current ne $previous;
  $previous = $current;
}
