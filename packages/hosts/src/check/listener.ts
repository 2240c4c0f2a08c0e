import { PassThrough } from 'node:stream';
import { probePacket, probePort } from '@shoal/common';
import type { Remote } from '../ssh/index.js';
import { scriptTimeoutMs } from './questions.js';

// Uses only modules of Debian's perl-base. It ends with its input, or by the alarm if the connection hangs.
const perlScript = String.raw`
use IO::Select;
use IO::Socket::IP;
$0 = "shoal-check";
alarm ${scriptTimeoutMs / 1000};
my @at = (LocalHost => $ARGV[0], LocalPort => ${probePort});
my $tcp = IO::Socket::IP->new(@at, Listen => 64, ReuseAddr => 1) or exit 1;
my $udp = IO::Socket::IP->new(@at, Proto => "udp") or exit 1;
$_->blocking(0) for $tcp, $udp;
syswrite STDOUT, "listening\n";
my $select = IO::Select->new($tcp, $udp, \*STDIN);
while (my @ready = $select->can_read) {
  for my $handle (@ready) {
    if ($handle == $tcp) { $tcp->accept }
    elsif ($handle == $udp) {
      my $sender = recv $udp, my $packet, 100, 0;
      send $udp, "ok", 0, $sender if $packet eq "${probePacket}";
    }
    else { exit }
  }
}
`;

/** Stands in for the agent on a host's gossip port. */
export interface Listener {
  /** Resolves when the port is free again, with whether it was listening until now. */
  stop(): Promise<boolean>;
}

/** Listens on TCP and UDP at this address of the host. Undefined if it can't: no Perl, or the port is in use. */
export function listen(
  remote: Remote,
  address: string,
  signal: AbortSignal | undefined,
): Promise<Listener | undefined> {
  return new Promise((resolve) => {
    const input = new PassThrough();
    const stop = (): Promise<boolean> => {
      input.end();
      return ended;
    };
    const onLine = (line: string) => line === 'listening' && resolve({ stop });
    const ended = remote
      .run('perl -e "$@"', { args: [perlScript, address], input, onLine, signal, timeoutMs: scriptTimeoutMs })
      .then(
        ({ code }) => code === 0 && input.writableEnded,
        () => false,
      )
      .finally(() => {
        input.end();
        resolve(undefined);
      });
  });
}
