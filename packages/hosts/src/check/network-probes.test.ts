import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import t from 'tap';
import type { Remote } from '../ssh/index.js';
import { runProbes } from './network-probes.js';

t.test('a UDP probe with a line end stays one packet', { skip: process.platform !== 'linux' }, async (t) => {
  // Like Rust's base64, this one writes each line separately.
  const programs = t.testdir({ base64: '#!/bin/sh\ncommand -p base64 "$@" | sed -u ""\n' });
  chmodSync(join(programs, 'base64'), 0o755);
  const env = { PATH: `${programs}:${process.env['PATH']}` };
  const run: Remote['run'] = async (script, { args = [] } = {}) => ({
    code: 0,
    ...(await promisify(execFile)('sh', ['-c', script, 'sh', ...args], { env })),
  });
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  t.teardown(() => void socket.close());
  await once(socket, 'listening');
  socket.on('message', (packet, { port, address }) => socket.send(packet, port, address));
  const received = once(socket, 'message');
  await runProbes(
    { run } as Remote,
    [['udp', 'x', '127.0.0.1', socket.address().port, btoa('a\nb')]],
    undefined,
  );
  t.equal(String((await received)[0]), 'a\nb');
});
