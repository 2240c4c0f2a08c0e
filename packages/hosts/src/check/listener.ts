import { PassThrough } from 'node:stream';
import { probePacket, probePort } from '@shoal/common';
import type { Remote } from '../ssh/index.js';
import { scriptTimeoutMs } from './network-probes.js';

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

// The same for Red Hat's family, whose base system has Python instead of Perl.
const pythonScript = `
import select, signal, socket, sys
signal.alarm(${scriptTimeoutMs / 1000})
family = socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET
tcp, udp = socket.socket(family), socket.socket(family, socket.SOCK_DGRAM)
tcp.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
for one in tcp, udp:
    one.bind((sys.argv[1], ${probePort}))
    one.setblocking(False)
tcp.listen(64)
print("listening", flush=True)
while True:
    for ready in select.select([tcp, udp, 0], [], [])[0]:
        try:
            if ready is tcp: tcp.accept()[0].close()
            elif ready is udp:
                packet, sender = udp.recvfrom(100)
                if packet == b"${probePacket}": udp.sendto(b"ok", sender)
            else: sys.exit()
        except OSError: pass
`;

/** Perl exits with 2 if a module is missing, and the shell with 127 if Perl is. */
const startScript = 'perl -e "$1" "$3" || case $? in 2 | 127) python3 -I -B -c "$2" "$3" ;; *) false ;; esac';

/** Stands in for the agent on a host's gossip port. */
export interface Listener {
  /** Resolves when the port is free again, with whether it was listening until now. */
  stop(): Promise<boolean>;
}

/** Listens on TCP and UDP at this address of the host. Undefined without Perl and Python, or if the port is in use. */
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
      .run(startScript, {
        args: [perlScript, pythonScript, address],
        input,
        onLine,
        signal,
        timeoutMs: scriptTimeoutMs,
      })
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
