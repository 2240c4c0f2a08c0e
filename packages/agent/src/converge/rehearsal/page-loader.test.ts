import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type GatePolicy, gateRules } from '@shoal/common';
import t from 'tap';
import { type Compared, judgeRehearsal } from './compare.js';
import { PageLoader } from './page-loader.js';
import type { RehearsalRequest } from './send.js';

/** By path; `*` for all others. */
type Version = Readonly<Record<string, RequestListener>>;

const answer =
  (type: string, body: string | Buffer, status = 200): RequestListener =>
  (_, response) =>
    response.writeHead(status, { 'content-type': type }).end(body);
const page = (html: string) => answer('text/html; charset=utf-8', html);
const redirect =
  (location: string): RequestListener =>
  (_, response) =>
    response.writeHead(301, { location }).end();
const endless =
  (type: string): RequestListener =>
  (_, response) =>
    response.writeHead(200, { 'content-type': type }).write('a');
const [script, style, notFound] = [
  answer('text/javascript', 'go()'),
  answer('text/css', 'a{}'),
  answer('text/plain', '', 404),
];
const home = page('<LINK REL=stylesheet href=/s/a.css><script src="s/a.js?v=1&amp;w=2"></script>');
const good = { '/': home, '/s/a.css': style, '/s/a.js?v=1&w=2': script };

/** Rehearses two versions on a real server. `text`: the result's entries. */
async function rehearse(
  old: Version,
  next: Version,
  questions: readonly Partial<RehearsalRequest>[] = [{}],
  policy: GatePolicy = {},
) {
  let version = old;
  const asked = new Set<string | undefined>();
  const server = createServer((request, response) => {
    asked.add(request.url);
    (version[request.url ?? ''] ?? version['*'] ?? notFound)(request, response);
  }).listen(0, '127.41.0.9');
  await once(server, 'listening');
  const origin = `http://127.41.0.9:${(server.address() as AddressInfo).port}`;
  const all: Compared[] = [];
  for (const given of questions) {
    version = old;
    const { question, reply } = await new PageLoader(['/costly']).explore({
      origin,
      host: 'shop.example',
      path: '/',
      ...given,
    });
    version = next;
    const after = await new PageLoader(['/costly']).visit(question, reply);
    all.push({ question, before: reply, after: { ...after, ms: 0 }, isPending: false });
  }
  server.close();
  const result = judgeRehearsal(all, gateRules({ changedAnswers: 'stop', brokenAnswers: 'stop', ...policy }));
  return {
    text: Object.entries({ ...result, ...(result.problem && { problem: result.problem.message }) }).join(
      '\n',
    ),
    asked: [...asked].sort(),
  };
}

t.test('a 200 that a visitor can not use is refused, unless that is accepted or not turned on', async (t) => {
  const table: readonly (readonly [Version, string])[] = [
    [{ '/': page('\n') }, 'an empty body'],
    [{ '/': answer('application/json', '{}') }, 'application/json, text/html before'],
    [{ '/': (_, response) => response.write('<p>', () => response.destroy()) }, 'broke off'],
    [{ '/': endless('text/html') }, "didn't end it"],
    [{ '/s/a.css': notFound }, 'stylesheet /s/a.css, which was answered with 404'],
    [{ '/s/a.css': answer('text/plain', 'a{}') }, 'which was answered with text/plain'],
    [{ '/s/a.css': answer('text/css', '') }, 'which is empty now'],
    [{ '/s/a.css': redirect('/') }, 'which was answered with HTML'],
    [
      { '/': page('<script type=module src=//shop.example/b.js></script>'), '*': home },
      'script /b.js, which was answered with HTML',
    ],
  ];
  const checks = table.map(async ([change, words]) => {
    const policies = [{}, { brokenAnswers: 'warn' }, { accepted: ['/'] }];
    const [strict, lenient, accepted] = await Promise.all(
      policies.map((policy) => rehearse(good, { ...good, ...change }, [{}], policy)),
    );
    t.match(strict?.text, new RegExp(`^problem,.*${words}`));
    t.match(lenient?.text, new RegExp(`\nwarning,.*${words}.*remove "apply.brokenAnswers`));
    t.match(accepted?.text, words === 'broke off' ? /^problem/ : /^found.*$/);
  });
  await Promise.all(checks);
});

t.test('harmless changes pass without a warning', async (t) => {
  const same = (listener: RequestListener) => [{ '/': listener }, { '/': listener }] as const;
  const redesign = { '/': page('<base href=/new/><link rel=stylesheet href=b.css>'), '/new/b.css': style };
  const table: Readonly<Record<string, readonly [Version, Version]>> = {
    'a redesign': [good, redesign],
    'a redesign with a fallback': [good, { ...redesign, '*': redesign['/'] }],
    'an event stream': same(endless('text/event-stream')),
    'a big file': same(answer('application/zip', Buffer.alloc(40_000_000))),
    'a deeply nested page': same(page('<div>'.repeat(2_000_000))),
    'an answer that was always empty': same(page('')),
    'another name for a type': [{ '/': script }, { '/': answer('application/javascript', 'go()') }],
    'files from a CDN in front': [{ '/': home }, { '/': page('<script src=/s/b.js></script>') }],
  };
  for (const [name, [old, next]] of Object.entries(table))
    t.equal(
      (await rehearse(old, next, [{}, { path: '/s/a.css' }])).text,
      'found,GET shop.example/ 200',
      name,
    );
});

t.test('an image may go once no page or stylesheet names it', async (t) => {
  const naming = { ...good, '/s/a.css': answer('text/css', 'a{background:url("b.png")}') };
  const old = { ...naming, '/s/b.png': answer('image/png', 'a') };
  const questions = [{}, { path: '/s/b.png' }];
  t.match((await rehearse(old, good, questions)).text, /^found/);
  t.match((await rehearse(old, naming, questions)).text, /^problem.*b.png .* 404/);
});

t.test('it only requests what a browser would, and what the service itself serves', async (t) => {
  const scripts = [
    'a.js',
    '/app/b.js',
    '/app/other/c.js',
    '/d.js',
    'costly/e.js',
    '//cdn.example/app/f.js',
    '//shop.example:81/app/g.js',
    'data:,',
    'http://[',
  ];
  const unused = '<script src=unused.js></script>';
  const html = `<!-- ${unused} --><template>${unused}</template><img src=h.png>${scripts.map((src) => `<script src="${src}"></script>`)}`;
  const version = { '/': page(html), '/a.js': script, '/b.js': redirect('//cdn.example/app/i.js') };
  const routes = [{ path: '/app/other' }, { path: '/app', rewrite: '/', own: true }];
  t.same((await rehearse(version, version, [{ publicPath: '/app/', routes }])).asked, [
    '/',
    '/a.js',
    '/b.js',
  ]);
});

t.test('a program that forces HTTPS is asked so that it answers, or the evidence says why not', async (t) => {
  const trusting = (address: RegExp, status: number): Version => ({
    '/': (request, response) => {
      const isSecure =
        request.headers['x-forwarded-proto'] === 'https' && address.test(request.socket.remoteAddress ?? '');
      (isSecure ? answer('text/plain', 'a', status) : redirect('https://shop.example/'))(request, response);
    },
  });
  const result = async (address: RegExp, protocol: string) =>
    (
      await rehearse(trusting(address, 200), trusting(address, 500), [
        { headers: { 'x-forwarded-proto': protocol } },
      ])
    ).text;
  t.match(await result(/./, 'https'), /^problem,.* 500, 200 before/);
  t.match(await result(/^127.0.0.1$/, 'https'), /^problem,.* 500, 200 before/);
  t.match(await result(/./, 'http'), /^problem,.* 500, 200 before/, 'TLS ends in front of the load balancer');
  t.match(
    await result(/^10\./, 'https'),
    /saw only redirects \(GET shop.example\/ 301\), .*Proto from 127.83.72.1/,
  );
});
