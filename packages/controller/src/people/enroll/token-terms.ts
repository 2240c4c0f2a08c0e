import {
  nodeNameExpected,
  nodeNamePattern,
  type OperationInput,
  parseDuration,
  ShoalError,
} from '@shoal/common';

/** What a new join token allows. */
export interface TokenTerms {
  readonly ttlMs: number;
  readonly uses: number;
  readonly site?: string;
  readonly labels?: readonly string[];
  readonly forgetAfterMs?: number;
}

const limits = {
  ordinary: { ttl: '1h', mostTtl: '30d', uses: 1, mostUses: 1000 },
  ephemeral: { ttl: '3650d', mostTtl: '3650d', uses: 1_000_000, mostUses: 1_000_000 },
};

function invalid(key: string, text: string): ShoalError {
  const message = `${key}: ${text}`;
  return new ShoalError(key === 'ttl' ? 'token-ttl-out-of-range' : 'input-invalid', message, {
    problems: [{ path: `/${key}`, message }],
  });
}

function durationIn(key: string, text: string, least: string, most: string): number {
  const ms = parseDuration(text);
  if (ms >= parseDuration(least) && ms <= parseDuration(most)) return ms;
  throw invalid(key, `expected ${least} to ${most}, found ${text}`);
}

/** With the defaults. @throws ShoalError `token-ttl-out-of-range`, `input-invalid` */
export function tokenTerms(input: OperationInput<'token.create'>): TokenTerms {
  const own = input.ephemeral ? limits.ephemeral : limits.ordinary;
  const { ttl = own.ttl, uses = own.uses, site, labels = [], ephemeral, forgetAfter = '10m' } = input;
  if (uses > own.mostUses) throw invalid('uses', `expected 1 to ${own.mostUses}, found ${uses}`);
  if (ephemeral && !site) throw invalid('site', 'an ephemeral token needs the location of its nodes');
  if (!ephemeral && input.forgetAfter) throw invalid('forgetAfter', 'only an ephemeral token has this');
  const odd = labels.find((label) => !new RegExp(nodeNamePattern).test(label));
  if (odd !== undefined)
    throw invalid('labels', `expected ${nodeNameExpected}, found ${JSON.stringify(odd)}`);
  return {
    ttlMs: durationIn('ttl', ttl, '1m', own.mostTtl),
    uses,
    ...(site && { site }),
    ...(labels.length > 0 && { labels: [...new Set(labels)].sort() }),
    ...(ephemeral && { forgetAfterMs: durationIn('forgetAfter', forgetAfter, '10s', '30d') }),
  };
}
