import t from 'tap';
import { coerceQuoted } from './coerce-quoted.js';

const port = { type: 'integer' };
const schema = {
  properties: { ports: { items: port }, name: { type: 'string' }, either: { type: ['integer', 'string'] } },
  additionalProperties: { properties: { on: { type: 'boolean' }, share: { type: 'number' } } },
};

t.test('quotes around numbers and booleans are ignored where no text is allowed', async (t) => {
  const written = {
    ports: [80, '8080'],
    name: '1',
    either: '2',
    more: { on: 'false', share: '0.5', x: '3' },
  };
  const before = structuredClone(written);
  t.strictSame(coerceQuoted(schema, written), {
    ports: [80, 8080],
    name: '1',
    either: '2',
    more: { on: false, share: 0.5, x: '3' },
  });
  t.strictSame(written, before);
});

t.test('an ambiguous spelling stays text', async (t) => {
  const written = { ports: ['010', '8.080', '8,080', '1e3', '', ' 80', '80\n', '9007199254740993', 'true'] };
  t.equal(coerceQuoted(schema, written), written);
});
