import { jsonObject } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import { JsonMemberReader } from './json-member-reader.js';

const names = ['status', 'absent', 'path'];
const usual = String.raw`{"path":"\/a\u00e9","agent":"x\",\"status\":\"500","status":"200"}`;

t.test("a client's text can't pass for a member", async (t) => {
  const reader = new JsonMemberReader(names);
  t.strictSame(reader.read(usual), ['200', undefined, '/aé'], 'the first line');
  t.strictSame(reader.read(usual), ['200', undefined, '/aé'], 'with a known layout');
});

t.test('altered lines give what JSON.parse gives', async (t) => {
  const random = seededRandom(1);
  const below = (limit: number) => Math.floor(random() * limit);
  const pieces = [
    '',
    '"',
    '\\',
    '\\\\',
    '\\x',
    '\\u12',
    '\t',
    '\n',
    '}',
    'ü',
    '7',
    '","status":"404',
    '","n":1,"m":"',
  ];
  const lines = Array.from({ length: 5000 }, () => {
    const at = below(usual.length + 1);
    return usual.slice(0, at) + pieces[below(pieces.length)] + usual.slice(at + below(3));
  });
  const differing = lines.filter((line) => {
    const reader = new JsonMemberReader(names);
    reader.read(usual);
    const members = jsonObject(line);
    return (
      JSON.stringify(reader.read(line)) !== JSON.stringify(members && names.map((name) => members[name]))
    );
  });
  t.strictSame(differing, []);
});
