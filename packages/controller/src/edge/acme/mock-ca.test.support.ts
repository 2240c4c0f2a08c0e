import { randomBytes, webcrypto } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { loadX509 } from '@shoal/common';
import type { Test } from 'tap';
import type { CertificateFiles } from '../../base/etcd/certificates.test.support.js';
import type { TestCa } from './acme.test.support.js';

/** An ACME server that validates nothing, gives no advice, and fails as a test wants. */
export interface MockCa extends TestCa {
  readonly host: string;
  /** The paths of all requests. */
  readonly requests: string[];
  /** Replaces the answers for a path, such as `/order`. */
  readonly answers: Map<string, (response: ServerResponse) => void>;
  /** What is wrong with the next certificates. */
  flaw?: 'key' | 'name' | 'expired' | 'chain' | undefined;
}

const day = 86_400_000;
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/** An answer with an ACME error. */
export function problem(status: number, type: string, headers = {}): (response: ServerResponse) => void {
  const body = JSON.stringify({ type: `urn:ietf:params:acme:error:${type}`, detail: `mock ${type}` });
  return (response) => void response.writeHead(status, headers).end(body);
}

/** Runs until the test ends. Its certificates are valid for 90 days. */
export async function startMockCa(t: Test, tls: CertificateFiles): Promise<MockCa> {
  const server = createServer({ cert: readFileSync(tls.certificateFile), key: readFileSync(tls.keyFile) });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void server.close().closeAllConnections());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const at = (path: string) => `https://${host}/${path}`;
  const directoryCa = readFileSync(tls.caFile, 'utf8');
  const ca: MockCa = { host, directory: at('dir'), directoryCa, requests: [], answers: new Map() };
  const order = { authorizations: [], finalize: at('finalize'), certificate: at('certificate') };
  let chain = '';
  server.on('request', async (request, response) => {
    const { url = '' } = request;
    const body = await text(request);
    ca.requests.push(url);
    response
      .setHeader('replay-nonce', 'n')
      .setHeader('location', at(url === '/order' ? 'order/1' : 'account/1'));
    const replaced = ca.answers.get(url);
    if (replaced !== undefined) return replaced(response);
    if (url === '/certificate') return response.end(chain);
    if (url === '/finalize') {
      const { csr } = JSON.parse(Buffer.from(JSON.parse(body).payload, 'base64url').toString());
      chain = `${await issue(csr, ca.flaw)}\n${ca.flaw === 'chain' ? directoryCa : ''}`;
    }
    const directory = { newNonce: at('nonce'), newAccount: at('account'), newOrder: at('order') };
    const answer = url === '/dir' ? directory : { ...order, status: url === '/finalize' ? 'valid' : 'ready' };
    return response.writeHead(['/account', '/order'].includes(url) ? 201 : 200).end(JSON.stringify(answer));
  });
  return ca;
}

async function issue(csr: string, flaw: MockCa['flaw']): Promise<string> {
  const x509 = await loadX509();
  const request = new x509.Pkcs10CertificateRequest(Buffer.from(csr, 'base64url'));
  const own = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const start = Date.now() - (flaw === 'expired' ? 91 * day : 0);
  const otherName = new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: 'other.example' }]);
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: `01${randomBytes(8).toString('hex')}`,
    issuer: 'CN=Mock CA',
    notBefore: new Date(start),
    notAfter: new Date(start + 90 * day),
    publicKey: flaw === 'key' ? own.publicKey : request.publicKey,
    signingKey: own.privateKey,
    signingAlgorithm: algorithm,
    extensions: flaw === 'name' ? [otherName] : request.extensions,
  });
  return certificate.toString('pem');
}
