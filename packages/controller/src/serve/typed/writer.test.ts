import protobuf from 'protobufjs/minimal.js';
import t from 'tap';
import { Writer } from './writer.js';

const hex = (writer: { finish(): Uint8Array }): string => Buffer.from(writer.finish()).toString('hex');

t.test('integers of every length have the bytes that protobufjs writes', async (t) => {
  const values = Array.from({ length: 54 }, (_, bits) => 2 ** bits).flatMap((edge) => [
    edge - 1,
    edge,
    -edge,
  ]);
  t.strictSame(
    values.map((value) => hex(new Writer().integer(value))),
    values.map((value) => hex(protobuf.Writer.create().int64(value))),
  );
});

t.test('nested lengths are right where they need another byte, and where the buffer grows', async (t) => {
  const sizes = [2 ** 7, 2 ** 10, 2 ** 14, 2 ** 21].flatMap((edge) =>
    [14, 12, 11, 3, 2, 1, 0].map((less) => edge - less),
  );
  const wrong = [0, ...sizes].filter((size) => {
    const text = `${'x'.repeat(Math.max(size - 2, 0))}${size === 0 ? '' : 'é'}`;
    const ours = new Writer().integer(1).open().open().text(text).close().double(0.5).close().integer(2);
    const theirs = protobuf.Writer.create()
      .int64(1)
      .fork()
      .fork()
      .string(text)
      .ldelim()
      .double(0.5)
      .ldelim()
      .int64(2);
    return !ours.finish().equals(theirs.finish());
  });
  t.strictSame(wrong, []);
});

t.test('half of a character is replaced, and base64 is written as its bytes', async (t) => {
  t.equal(hex(new Writer().text('a\ud83d')), '0461efbfbd');
  t.equal(hex(new Writer().text('AP8=', 'base64')), '0200ff');
});
