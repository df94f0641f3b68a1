#!/usr/bin/perl
# light-prober.pl HOST,... PORT RATE TIMEOUT_MS is prober.ts for many IPv4 addresses, which take turns. At hundreds of
# connections per second, Node.js would take half a core from the cluster under test. It prints its results in batches.
use strict;
use warnings;
use IO::Handle;
use Socket qw(AF_INET MSG_NOSIGNAL SOCK_NONBLOCK SOCK_STREAM inet_aton pack_sockaddr_in);
use Time::HiRes qw(CLOCK_MONOTONIC clock_gettime);

my $FLUSH_MS = 100;

my ($host_list, $port, $rate, $timeout_ms) = @ARGV;
my $TIMED_OUT = "no response within $timeout_ms ms";
my @hosts = split /,/, $host_list;
my $sent = 0;
# The open requests by file descriptor, and the sets for select(2).
my %requests;
my ($reading, $connecting) = ('', '');

sub now_ms { return 1000 * clock_gettime(CLOCK_MONOTONIC) }

sub begin_request {
  my ($host, $due_ms) = @_;
  socket(my $socket, AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0) or die "socket: $!\n";
  $requests{fileno $socket} = { socket => $socket, host => $host, due_ms => $due_ms, sent_ms => now_ms(), response => '' };
  vec($connecting, fileno $socket, 1) = 1;
  # If this fails, so does the send.
  connect($socket, pack_sockaddr_in($port, inet_aton($host)));
}

sub send_request {
  my ($fd) = @_;
  my $request = $requests{$fd};
  vec($connecting, $fd, 1) = 0;
  vec($reading, $fd, 1) = 1;
  send($request->{socket}, "GET / HTTP/1.1\r\nHost: $request->{host}\r\nConnection: close\r\n\r\n", MSG_NOSIGNAL)
    or finish($fd, error => "$!");
}

sub read_response {
  my ($fd) = @_;
  my $request = $requests{$fd};
  my $count = sysread($request->{socket}, $request->{response}, 4096, length $request->{response});
  return finish($fd, error => "$!") unless defined $count;
  return if $count > 0;
  return finish($fd, error => $TIMED_OUT) if now_ms() - $request->{sent_ms} >= $timeout_ms;
  my ($server) = $request->{response} =~ m{\AHTTP/1\.1 200 .*?\r\n\r\n(\w+)}s;
  finish($fd, defined $server ? (servedBy => $server) : (error => 'closed without a 200 response'));
}

sub finish {
  my ($fd, $field, $value) = @_;
  my $request = delete $requests{$fd};
  vec($_, $fd, 1) = 0 for $reading, $connecting;
  printf qq({"host":"%s","dueMs":%.2f,"sentMs":%.2f,"endedMs":%.2f,"%s":"%s"}\n),
    @$request{qw(host due_ms sent_ms)}, now_ms(), $field, $value;
}

sub descriptors_in {
  my $bits = unpack 'b*', shift;
  my @descriptors;
  push @descriptors, pos($bits) - 1 while $bits =~ /1/g;
  return @descriptors;
}

vec($reading, fileno STDIN, 1) = 1;
my $due_ms = now_ms();
my $flushed_ms = $due_ms;
while (1) {
  my $now_ms = now_ms();
  for (; $due_ms <= $now_ms; $due_ms += 1000 / $rate) {
    begin_request($hosts[$sent++ % @hosts], $due_ms);
  }
  if ($now_ms - $flushed_ms >= $FLUSH_MS) {
    my @overdue = grep { $now_ms - $requests{$_}{sent_ms} >= $timeout_ms } keys %requests;
    finish($_, error => $TIMED_OUT) for @overdue;
    STDOUT->flush;
    $flushed_ms = $now_ms;
  }
  my ($readable, $writable) = ($reading, $connecting);
  next if select($readable, $writable, undef, ($due_ms - $now_ms) / 1000) <= 0;
  last if vec($readable, fileno STDIN, 1);
  send_request($_) for descriptors_in($writable);
  read_response($_) for descriptors_in($readable);
}
