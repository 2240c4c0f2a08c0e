import tls from 'node:tls';
import {
  certificateFingerprint,
  controllerServerName,
  handshake,
  hostAuthorities,
  isSameCa,
  messageOf,
  parseAddress,
  ShoalError,
} from '@shoal/common';
import { confirm } from '../../terminal/output/confirm.js';
import { type ConsoleServer, reachHint, requestTimeoutMs } from './console-client.js';

const seeConsole =
  'The console shows the whole command with --fingerprint: click your name, then Command line.';

/** The 64 hex digits of a fingerprint, also as OpenSSL prints it. Throws `invalid_input`. */
export function parseFingerprint(text: string): string {
  const digits = text.toLowerCase().replace(/^sha256|[:\s]/g, '');
  if (/^[0-9a-f]{64}$/.test(digits)) return digits;
  throw new ShoalError(
    'argument-invalid',
    `--fingerprint: expected 64 hex digits, found ${JSON.stringify(text)}`,
    { hint: seeConsole },
  );
}

/** The error for a server that isn't the expected cluster. */
export function otherCluster({ origin }: URL): ShoalError {
  return new ShoalError('server-other-ca', `The CA of ${origin} doesn't have the expected fingerprint`, {
    hint: `This is another cluster, or the connection is being intercepted. Nothing secret was sent.\n${seeConsole}`,
  });
}

async function confirmFingerprint({ origin }: URL, fingerprint: string): Promise<void> {
  const found = `${origin} uses its cluster's own CA, with the fingerprint\n  ${fingerprint}`;
  if (!process.stdin.isTTY) throw new ShoalError('console-not-trusted', found, { hint: seeConsole });
  process.stderr.write(
    `${found}\nCompare it with the one that \`shoal whoami\` shows on the controller's host, or for a colleague.\n`,
  );
  await confirm('Is it the same?');
}

/**
 * Decides how the console at `url` is verified: by the system's CAs, or by the cluster's CA if it has the
 * `expected` fingerprint or the person confirms it. Nothing is sent to the server.
 * @throws ShoalError `permission_denied` if it can't be trusted, `unavailable` if it can't be reached
 */
export async function trustConsole(url: URL, expected: string | undefined): Promise<ConsoleServer> {
  if (url.protocol === 'http:') {
    if (expected !== undefined || /^(localhost|\[::1\]|127[\d.]+)$/.test(url.hostname))
      return { url, tls: {} };
    throw new ShoalError('console-not-trusted', `${url.origin} can't be verified without TLS`, {
      hint: seeConsole,
    });
  }
  const ca = await hostAuthorities();
  const server = { ...parseAddress(url.host, 443), timeoutMs: requestTimeoutMs };
  const { chain, refusal } = await handshake(server, { ca, ALPNProtocols: ['http/1.1'] }).catch((cause) => {
    throw new ShoalError('server-unreachable', messageOf(cause), { hint: reachHint, cause });
  });
  if (refusal === undefined) return { url, tls: { ca } };
  const [own, authority] = chain;
  if (authority === undefined || own?.checkHost(controllerServerName) === undefined) {
    throw new ShoalError(
      'console-not-trusted',
      `The certificate of ${url.origin} isn't trusted: ${refusal}`,
      {
        hint: 'Check the address. If your company has its own CA, add it to this computer, or name its file in SSL_CERT_FILE.',
      },
    );
  }
  const fingerprint = certificateFingerprint(authority);
  if (expected === undefined) await confirmFingerprint(url, fingerprint);
  else if (expected !== fingerprint) throw otherCluster(url);
  return {
    url,
    tls: {
      ca: chain.filter((other) => isSameCa(authority, other)).join(''),
      checkServerIdentity: (_host, certificate) => tls.checkServerIdentity(controllerServerName, certificate),
    },
  };
}
