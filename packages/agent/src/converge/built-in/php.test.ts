import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type ClientRequest, type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { ask } from '../testing/backend.test.support.js';
import { balancers, programs } from './balancers.test.support.js';
import { startPhp } from './php.test.support.js';
import { certificateFile, Edge } from './routing/edge.test.support.js';

// The real Apache and php-fpm, as the blueprint app starts them, behind both load balancers.

const address = '127.47.21.9:8080';
const redirectIf = (condition: string) =>
  `RewriteEngine On\nRewriteCond ${condition}\nRewriteRule ^ https://%{HTTP_HOST}%{REQUEST_URI} [R=301,L]\n`;
const forcesHttps = {
  off: redirectIf('%{HTTPS} off'),
  'not-on': redirectIf('%{HTTPS} !=on'),
  port: redirectIf('%{SERVER_PORT} 80'),
  scheme: redirectIf('%{REQUEST_SCHEME} !https'),
  expression: `<If "%{HTTPS} == 'off'">\nRedirect 301 https://%{HTTP_HOST}%{REQUEST_URI}\n</If>\n`,
};
const files = {
  'index.php': `<?php echo md5(file_get_contents('php://input'));`,
  'server.php': `<?php echo $_SERVER['HTTPS'] ?? 'unset', " $_SERVER[REQUEST_SCHEME] $_SERVER[SERVER_PORT]";`,
  'elsewhere/.htaccess': 'Redirect 302 /elsewhere http://other.example',
  '.user.ini': 'post_max_size = 3M\n',
  'admin/index.html': 'admin',
  // Laravel's rules.
  'laravel/.htaccess': `RewriteEngine On
    RewriteCond %{REQUEST_FILENAME} !-d
    RewriteCond %{REQUEST_URI} (.+)/$
    RewriteRule ^ %1 [L,R=301]
    RewriteCond %{REQUEST_FILENAME} !-f
    RewriteRule ^ /index.php [L]`,
  ...Object.fromEntries(
    Object.entries(forcesHttps).flatMap(([name, rules]) => [
      [`${name}/.htaccess`, rules],
      [`${name}/page.txt`, 'page'],
    ]),
  ),
};

const md5 = (...parts: Buffer[]) => createHash('md5').update(Buffer.concat(parts)).digest('hex');

/** Begins a chunked POST. */
function upload(url: string, first: Buffer): ClientRequest {
  const outgoing = request(url, { method: 'POST', agent: false, headers: { host: 'site.example' } });
  outgoing.on('error', () => {}).write(first);
  return outgoing;
}

async function finish(outgoing: ClientRequest, last?: Buffer): Promise<string> {
  const [incoming] = (await once(outgoing.end(last), 'response')) as [IncomingMessage];
  return incoming.statusCode === 200 ? text(incoming) : String(incoming.resume().statusCode);
}

t.test('PHP', { skip: needs('php', 'php-fpm') }, async (t) => {
  const php = await startPhp(t, address, files);
  const direct = `http://${address}/`;
  const large = randomBytes(50_000);

  await t.test('a small chunked body that arrives in two parts is whole', async (t) => {
    const [first, last] = [Buffer.from('first'), Buffer.from('last')];
    const outgoing = upload(direct, first);
    // Apache has had a turn once it has answered a later request.
    await ask(direct);
    t.equal(await finish(outgoing, last), md5(first, last));
  });

  await t.test(
    "a folder's index.html is served, although index.php answers for what is missing",
    async (t) => {
      t.equal(await (await fetch(`${direct}admin/`)).text(), 'admin');
      t.equal(await (await fetch(`${direct}missing/`)).text(), md5());
    },
  );

  await t.test('chunked bodies take limited room on the disk', async (t) => {
    t.equal(await finish(upload(direct, randomBytes(3_200_000))), '500', 'more than post_max_size');
    await until('that body to be removed', () => php.spooled().length === 0);
    const uploads = Array.from({ length: 6 }, () => upload(direct, large));
    await until('two bodies on disk', () => php.spooled().length >= 2);
    t.match(await ask(direct, { method: 'POST', body: 'a' }), { status: 200 }, 'others are served');
    t.equal(php.spooled().length, 2, 'one for each worker');
    const answers = await Promise.all(uploads.map((outgoing) => finish(outgoing)));
    t.same(answers, Array(6).fill(md5(large)));
    await until('no body on disk', () => php.spooled().length === 0);
  });

  for (const [index, balancer] of balancers.entries()) {
    await t.test(`behind ${balancer}`, { skip: needs(...programs[balancer]) }, async (t) => {
      const edge = await Edge.start(t, balancer, `127.47.21.${index + 1}`);
      await edge.apply({
        backends: { php: { servers: [{ address }] } },
        sites: [{ hosts: ['site.example'], backend: 'php', tls: certificateFile(t, 'site.example') }],
        tlsRedirect: false,
        maxBodySize: '10m',
      });
      const answer = async (url: string) => {
        const { status, headers, body } = await edge.ask(url);
        return headers.location ?? (status === 200 ? body : status);
      };

      for (const size of [1, 10_000, 20_000, 2_000_000])
        for (const path of ['/', '/any/route', '/laravel/route']) {
          const body = randomBytes(size);
          const outgoing = upload(`http://${edge.address}:8080${path}`, body);
          t.equal(
            await finish(outgoing, body.subarray(0, 9)),
            md5(body, body.subarray(0, 9)),
            `${size} to ${path}`,
          );
        }

      t.equal(await answer('https://site.example/server.php'), 'on https 443');
      t.equal(await answer('https://site.example:8443/server.php'), 'on https 8443');
      t.equal(await answer('http://site.example/server.php'), 'unset http 80');
      for (const origin of ['http://site.example', 'https://site.example', 'https://site.example:8443']) {
        t.equal(await answer(`${origin}/admin`), `${origin}/admin/`);
        t.equal(await answer(`${origin}/laravel/route/`), `${origin}/laravel/route`);
      }
      t.equal(await answer('https://site.example/elsewhere/'), 'http://other.example/');
      for (const name of Object.keys(forcesHttps)) {
        const page = `site.example/${name}/page.txt`;
        t.equal(await answer(`http://${page}`), `https://${page}`, name);
        t.equal(await answer(`https://${page}`), 'page', name);
      }
      t.equal(await answer('https://site.example/.shoal-redirect'), 403);
      t.equal(await answer('https://site.example/off/.shoal-htaccess/.htaccess'), 403);
    });
  }
});
