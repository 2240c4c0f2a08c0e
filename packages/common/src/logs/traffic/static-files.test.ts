import t from 'tap';
import { isHashedFile, withoutHash } from './static-files.js';

t.test('the names that build tools make are known as hashed, and ordinary ones are not', (t) => {
  const hashed = [
    '/assets/index-BxK3_a9Z.js',
    '/assets/index-DiwrgTda.css',
    '/assets/index-abcdwxyz.js',
    '/build/app--x_K3a9-.js?v=1',
    '/static/js/main.3f2a1b9c.chunk.js.map',
    '/31d6cfe0d16ae931b73c.woff2',
    '/static/admin/css/base.5af66c1b1797.css',
    '/_next/static/aBuildId/_buildManifest.js',
    '/_next/data/aBuildId/about.json',
    '/css/app-2a2d595e6ed9a0b24f027f2b63b134d6.css',
    '/v12/js/app.js',
    '/webjars/bootstrap/5.3.0/css/bootstrap.min.css',
  ];
  const ordinary = [
    '/',
    '/app.js',
    '/js/app-settings.js',
    '/favicon.ico',
    '/v1/openapi.json',
    '/orders/20240117.json',
    '/post-20240117.html',
    '/commit/3f2a1b9c',
    '/a?b=c.3f2a1b9c.js',
  ];
  t.same([...hashed, ...ordinary].filter(isHashedFile), hashed);
  t.equal(withoutHash('/assets/index-BxK3_a9Z.js'), withoutHash('/assets/index-DiwrgTda.js'));
  t.end();
});
