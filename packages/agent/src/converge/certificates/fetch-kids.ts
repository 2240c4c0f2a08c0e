import { get as getHttp, type IncomingMessage } from 'node:http';
import { get as getHttps } from 'node:https';
import { isMapping, jsonObject, messageOf } from '@shoal/common';

/** The kids of a JWKS, or why they are unknown. */
export type ServedKeyIds = { readonly kids: readonly string[] } | { readonly unknown: string };

const timeoutMs = 5000;
const largestBytes = 1024 * 1024;
const mostKids = 200;
const longestKid = 200;

/** Fetches a JWKS like a health check: on a new connection, without verifying certificates. Never rejects. */
export async function fetchKids(url: string, stopping: AbortSignal): Promise<ServedKeyIds> {
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    return { kids: kidsIn(await bodyOf(url, AbortSignal.any([stopping, timeout]))) };
  } catch (thrown) {
    const cause = (thrown as NodeJS.ErrnoException).code ?? messageOf(thrown);
    return { unknown: `GET ${url}: ${timeout.aborted ? `no answer within ${timeoutMs} ms` : cause}` };
  }
}

async function bodyOf(url: string, signal: AbortSignal): Promise<string> {
  const get = url.startsWith('https:') ? getHttps : getHttp;
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(url, { agent: false, rejectUnauthorized: false, signal }, resolve).on('error', reject);
  });
  try {
    if (response.statusCode !== 200) throw new Error(`answered ${response.statusCode}`);
    let body = '';
    for await (const chunk of response.setEncoding('utf8')) {
      body += chunk;
      if (body.length > largestBytes) throw new Error('the answer is larger than 1 MiB');
    }
    return body;
  } finally {
    response.destroy();
  }
}

function kidsIn(body: string): string[] {
  const { keys } = jsonObject(body) ?? {};
  if (!Array.isArray(keys)) throw new Error("the answer isn't a JWKS");
  const kids = keys.flatMap((key) => (isMapping(key) && typeof key['kid'] === 'string' ? key['kid'] : []));
  return kids
    .filter((kid) => kid.length <= longestKid)
    .slice(0, mostKids)
    .sort();
}
