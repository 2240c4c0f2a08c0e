import t from 'tap';
import { createRedactor, noRedactor, redactTexts } from './redactor.js';

t.test('a large document is hidden whole and by line, but its short lines stay in other texts', async (t) => {
  const clients = Array.from({ length: 1000 }, (_, index) => ({
    secret: `hunter-${index}`,
    limits: ['200'],
  }));
  const value = JSON.stringify({ clients }, null, 2);
  const redactor = createRedactor([
    { name: 'realm', value },
    { name: 'pin', value: 'hunt' },
  ]);
  for (const form of [value, JSON.stringify(value).slice(1, -1), Buffer.from(value).toString('base64url')])
    t.equal(redactor.text(`<${form}>`), '<[secret realm]>');
  const line = '"secret": "hunter-999",';
  for (const form of [line, JSON.stringify(line).slice(1, -1), encodeURIComponent(line)]) {
    t.equal(redactor.text(`hunt at ${form}`), '[secret pin] at [secret realm]');
    t.equal(redactor.whole(`at ${form.slice(0, -5)}`), 3);
  }
  t.ok(createRedactor([{ name: 'realm', value }]).finds(line));
  t.equal(redactor.text('{"status":"200"}'), '{"status":"200"}');
});

t.test('values are taken out of texts in all forms that are known', (t) => {
  const key = 'p@ss/w"rd\\ü';
  const pem = '-----BEGIN KEY-----\nMIIabcdef\nxy=\n-----END KEY-----\n';
  const redactor = createRedactor([
    { name: 'part', value: 'w"rd' },
    { name: 'key', value: key },
    { name: 'pem', value: pem },
  ]);
  const table: readonly (readonly [string, string])[] = [
    [`it is ${key}, and ${key}`, 'it is [secret key], and [secret key]'],
    [JSON.stringify({ a: key }), '{"a":"[secret key]"}'],
    [JSON.stringify(JSON.stringify([key])), '"[\\"[secret key]\\"]"'],
    [`?k=${encodeURIComponent(key)}&b`, '?k=[secret key]&b'],
    [Buffer.from(key).toString('base64').replace(/=+$/, ''), '[secret key]'],
    [`+  MIIabcdef`, '+  [secret pem]'],
    [pem, '[secret pem]'],
    [pem.replaceAll('\n', '\r\n'), '[secret pem]\r\n[secret pem]\r\nxy=\r\n[secret pem]\r\n'],
    [JSON.stringify(pem), '"[secret pem]"'],
    ['nothing of it', 'nothing of it'],
  ];
  for (const [text, expected] of table) t.equal(redactor.text(text), expected);
  t.equal(redactor.finds(`a ${key}`), true);
  t.equal(redactor.finds('a b'), false);
  t.equal(createRedactor([{ name: 'a', value: '$&$1' }]).text('x$&$1x'), 'x[secret a]x');
  const old = { name: 'key', value: 'former' };
  const renewed = createRedactor([old, { name: 'key', value: 'later' }]);
  t.equal(
    renewed.text('@@ -1,3 +1,3 @@\n same\n-a: former\n-b: 1\n+a: later\n+b: 2\n c\n-d: former\n+d: later!\n'),
    '@@ -1,3 +1,3 @@\n same\n-a: [secret key]\n-b: 1\n+a: [secret key] (secret changed)\n+b: 2\n c\n-d: [secret key]\n+d: [secret key]!\n',
    'a line of a diff in which only the value changed says so',
  );
  t.equal(renewed.text('-a former\n+a later'), '-a [secret key]\n+a [secret key]', 'no diff');
  const record = { a: [key, 1, null], b: { [key]: key }, c: Buffer.from(key) };
  t.strictSame(redactTexts(record, redactor), {
    a: ['[secret key]', 1, null],
    b: { [key]: '[secret key]' },
    c: record.c,
  });
  t.equal(createRedactor([]), noRedactor);
  t.end();
});

t.test('values are hidden in the percent-encodings of usual clients', (t) => {
  const value = `a b"~*/!'{ü`;
  const redactor = createRedactor([{ name: 'key', value }]);
  for (const [client, encoded] of Object.entries({
    form: new URLSearchParams({ k: value }).toString().slice(2),
    browser: new URL(`http://host/?${value}`).search.slice(1),
    encodeURI: encodeURI(value),
    'Python quote': 'a%20b%22~%2A/%21%27%7B%C3%BC',
    'Python quote_plus': 'a+b%22~%2A%2F%21%27%7B%C3%BC',
    'PHP urlencode': 'a+b%22%7E%2A%2F%21%27%7B%C3%BC',
    'lower case': 'a+b%22%7e*%2f!%27%7b%c3%bc',
  }))
    t.equal(redactor.text(`/?k=${encoded}&b`), '/?k=[secret key]&b', client);
  t.end();
});
