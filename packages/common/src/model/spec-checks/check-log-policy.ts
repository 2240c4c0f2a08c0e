import { X509Certificate } from 'node:crypto';
import { meantOrKnown } from '../../base/config/nearest.js';
import type { DocumentPath } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { LogPolicy, OtlpTarget } from '../spec/log-policy.js';

/** The path starts below `logs`. */
type Mistake = readonly [path: DocumentPath, message: string];

const needsSecret = 'expected { secret: NAME }, because everyone who can read the spec would see this value';

/** What is wrong with a service's `logs`. Messages repeat no value that may be a secret. */
export function* logPolicyMistakes(
  { sample, otlp }: LogPolicy,
  { name, logs = [] }: Pick<Blueprint, 'name' | 'logs'>,
  hasController: boolean,
): Generator<Mistake> {
  if (sample !== undefined && logs.every(({ traffic }) => traffic === undefined))
    yield [['sample'], `blueprint "${name}" has no access log, so there is nothing to sample`];
  if (otlp === undefined) return;
  if (!hasController)
    yield [['otlp'], "a standalone agent doesn't read logs. Join a cluster, or remove this key"];
  if (!isPlainAddress(otlp.url))
    yield [
      ['otlp', 'url'],
      'expected an address such as https://otel.example.com:4318, without a login or a query',
    ];
  if (otlp.ca !== undefined && !isCertificate(otlp.ca))
    yield [['otlp', 'ca'], 'expected certificates as PEM text, without a private key'];
  else if (otlp.ca !== undefined && !otlp.url.startsWith('https:'))
    yield [['otlp', 'ca'], 'needs a url with https://'];
  const known = [...new Set(logs.map(({ source }) => source))];
  for (const [index, source] of (otlp.sources ?? []).entries()) {
    if (!known.includes(source))
      yield [['otlp', 'sources', index], `unknown source "${source}"${meantOrKnown(source, known)}`];
  }
  yield* headerMistakes(otlp);
}

function* headerMistakes({ token, headers = {} }: OtlpTarget): Generator<Mistake> {
  if (typeof token === 'string') yield [['otlp', 'token'], needsSecret];
  for (const [name, value] of Object.entries(headers)) {
    const path = ['otlp', 'headers', name];
    const isLogin = name.toLowerCase() === 'authorization';
    if (/^(content-(type|length|encoding)|transfer-encoding)$/i.test(name))
      yield [path, 'the agent sets this header itself'];
    else if (isLogin && token !== undefined) yield [path, 'expected either this header or token'];
    else if (isLogin && typeof value === 'string') yield [path, needsSecret];
    else if (typeof value === 'string' && /[^ -~]/.test(value))
      yield [path, 'expected one line of ASCII text'];
  }
}

function isPlainAddress(url: string): boolean {
  return /^https?:\/\/[!-~]{1,500}$/.test(url) && !/[@?#]/.test(url) && URL.parse(url) !== null;
}

function isCertificate(pem: string): boolean {
  try {
    new X509Certificate(pem);
    return !pem.includes('PRIVATE KEY');
  } catch {
    return false;
  }
}
