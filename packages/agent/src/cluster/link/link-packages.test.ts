import { status } from '@grpc/grpc-js';
import type { LinkClient } from '@shoal/common';
import t from 'tap';
import { linkPackages } from './link-packages.js';

function failingWith(code: status): LinkClient {
  const FindPackages = (_query: object, _options: object, done: (error: Error) => void) =>
    done(Object.assign(new Error('failed'), { code, details: 'failed' }));
  return { FindPackages } as unknown as LinkClient;
}

t.test('an absent controller may have packages later', async (t) => {
  for (const client of [undefined, failingWith(status.UNAVAILABLE)]) {
    await t.rejects(linkPackages(() => client).find('nginx'), {
      message: /^the controller/,
      transient: true,
    });
  }
});

t.test('a download that the controller is still fetching is asked for again', async (t) => {
  const whole = { data: Buffer.from('abc'), bytes: 3 };
  const answers = [{ data: Buffer.alloc(0), bytes: 0, pending: true }, whole];
  const FetchUpload = (_request: object, _options: object, done: (error: null, part?: object) => void) =>
    done(null, answers.shift());
  const packages = linkPackages(() => ({ FetchUpload }) as unknown as LinkClient);
  t.same(
    await packages.readUpload({ name: 'it', sha256: '', offset: 0 }, new AbortController().signal),
    whole,
  );
});
