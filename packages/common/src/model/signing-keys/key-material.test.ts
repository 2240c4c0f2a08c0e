import { createHash, X509Certificate } from 'node:crypto';
import { createLocalJWKSet, importJWK, importPKCS8, jwtVerify, SignJWT } from 'jose';
import t from 'tap';
import { createTokenKey, jwksOf, privateJwkOf } from './key-material.js';

for (const alg of ['RS256', 'PS256', 'ES256'] as const) {
  t.test(`the public set verifies what both forms of a private ${alg} key sign`, async (t) => {
    const key = await createTokenKey('login', alg, Date.now());
    const jwks = JSON.parse(jwksOf([key]));
    t.notOk('d' in jwks.keys[0]);
    for (const signer of [
      await importPKCS8(key.privateKey, alg),
      await importJWK(JSON.parse(privateJwkOf(key))),
    ]) {
      const token = await new SignJWT({}).setProtectedHeader({ alg, kid: key.kid }).sign(signer);
      await t.resolves(jwtVerify(token, createLocalJWKSet(jwks)));
    }
    const certificate = new X509Certificate(key.certificate);
    t.ok(certificate.verify(certificate.publicKey));
    const spki = certificate.publicKey.export({ type: 'spki', format: 'der' });
    t.equal(key.kid, createHash('sha256').update(spki).digest('base64url'));
  });
}
