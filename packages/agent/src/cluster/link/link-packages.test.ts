import { status } from '@grpc/grpc-js';
import type { LinkClient } from '@shoal/common';
import t from 'tap';
import { linkPackages } from './link-packages.js';

function failingWith(code: status): LinkClient {
  const FindPackages = (_query: object, _options: object, done: (error: Error) => void) =>
    done(Object.assign(new Error('failed'), { code, details: 'failed' }));
  return { FindPackages } as unknown as LinkClient;
}

t.test('an older controller has no packages, and an absent one may have some later', async (t) => {
  t.same(await linkPackages(() => failingWith(status.UNIMPLEMENTED)).find('nginx'), []);
  for (const client of [undefined, failingWith(status.UNAVAILABLE)]) {
    await t.rejects(linkPackages(() => client).find('nginx'), { message: /^the controller/, passing: true });
  }
});
