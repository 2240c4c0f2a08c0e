import { Duplex, type Readable, type Writable } from 'node:stream';
import type { PeerData__Output } from '@shoal/common';

const largestMessage = 1024 * 1024;

/** Either end of a `Peers.Http` call as a socket for Node's HTTP, with back pressure in both directions. */
export function socketOf(call: Readable & Writable): Duplex {
  const send = (data: Buffer, done: () => void): void => {
    const rest = data.subarray(largestMessage);
    call.write({ data: data.subarray(0, largestMessage) }, () =>
      rest.length > 0 ? send(rest, done) : done(),
    );
  };
  const socket = new Duplex({
    read: () => void call.resume(),
    write: (data: Buffer, _encoding, done) => send(data, done),
    final: (done) => void call.end(() => done()),
    destroy: (error, done) => {
      call.end();
      done(error);
    },
  });
  call.on('data', ({ data }: PeerData__Output) => {
    if (!socket.push(data)) call.pause();
  });
  call.on('end', () => socket.push(null));
  for (const event of ['error', 'cancelled']) call.on(event, () => socket.destroy());
  return socket;
}
