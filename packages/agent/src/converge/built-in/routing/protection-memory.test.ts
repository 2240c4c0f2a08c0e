import { once } from 'node:events';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { Protected, protecting } from './protected.test.support.js';

// The tables hold about 100,000 entries. SHOAL_FLOOD_ADDRESSES=1000000 fills them ten times.

const addresses = Number(process.env['SHOAL_FLOOD_ADDRESSES'] ?? 4000);
const batch = 500;
const skip = needs('haproxy', 'nginx', 'ps');
/** Answers after the limits were checked, without the application and the log. */
const cheap = {
  haproxy:
    'http-request set-log-level silent if { path /flood }\nhttp-request return status 200 if { path /flood }',
  nginx: 'location = /flood { access_log off; empty_gif; }',
};

/** One request from each of `batch` addresses, each in another /24. Returns how many got a 200. */
async function flood(edge: Protected, first: number): Promise<number> {
  const requests = Array.from({ length: batch }, (_, index) => {
    const n = first + index;
    const client = `${11 + (n >> 16)}.${(n >> 8) & 255}.${n & 255}.1`;
    const last = index === batch - 1 ? 'Connection: close\r\n' : '';
    return `HEAD /flood HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: ${client}\r\n${last}\r\n`;
  });
  const socket = edge.connect('127.0.0.1').setEncoding('latin1');
  let received = '';
  socket.on('data', (chunk: string) => {
    received += chunk;
  });
  socket.write(requests.join(''));
  await once(socket, 'close');
  return received.split('HTTP/1.1 200').length - 1;
}

for (const [index, blueprint] of protecting.entries()) {
  t.test(`${blueprint}: a flood from ${addresses} addresses leaves memory bounded`, { skip }, async (t) => {
    const edge = await Protected.start(t, blueprint, `127.47.10.${index + 1}`);
    // Slow rates keep entries from expiring.
    const limits = { requestsPerSecond: 1, burst: 100 };
    await edge.apply(
      { mode: 'enforce', client: limits, network: limits },
      { extraConfig: blueprint === 'haproxy' ? cheap.haproxy : cheap.nginx },
    );
    const sizes = [edge.residentMiB()];
    let answered = 0;
    for (let sent = batch; sent <= addresses; sent += batch) {
      answered += await flood(edge, sent);
      if (sent % (addresses / 4) !== 0) continue;
      sizes.push(edge.residentMiB());
      t.same(await edge.answers([`192.0.2.${sizes.length}`]), ['200 served'], 'an honest client is served');
    }
    t.comment(`resident MiB before, and after each quarter: ${sizes.join(', ')}`);
    t.equal(answered, addresses, 'a full table refuses nobody');
    t.ok(Math.max(...sizes) - Math.min(...sizes) < 80, 'memory is bounded');
    const answers = await edge.answers(Array.from({ length: 200 }, () => '198.51.100.1'));
    t.match(answers, ['200 served', /^429/], 'limits still work');
  });
}
