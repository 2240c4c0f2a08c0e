import { ShoalError } from '../../base/errors/shoal-error.js';

/* Not a library: stored hashes and signatures depend on these exact bytes, so no update may change them. */

/**
 * Canonical JSON (RFC 8785, JCS), so that equal values have the same bytes to hash and sign. Members are
 * sorted by UTF-16 code units, and numbers are written as in ECMAScript. Undefined members are left out, and
 * `toJSON` is used. Throws `internal` for values that JSON can't represent: NaN, infinities, BigInt,
 * functions, lone surrogates.
 */
export function canonicalJson(value: unknown): string {
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'number') {
    if (!Number.isFinite(value)) throw unfit(String(value));
    return JSON.stringify(value);
  }
  if (typeof value === 'string') {
    if (/\p{Surrogate}/u.test(value)) throw unfit('a lone surrogate');
    return JSON.stringify(value);
  }
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  if (typeof value !== 'object') throw unfit(typeof value);
  if ('toJSON' in value && typeof value.toJSON === 'function') return canonicalJson(value.toJSON());
  const members = Object.entries(value)
    .filter(([, member]) => member !== undefined)
    // Not localeCompare: the RFC sorts by code units, like `<`.
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, member]) => `${canonicalJson(key)}:${canonicalJson(member)}`);
  return `{${members.join(',')}}`;
}

function unfit(what: string): ShoalError {
  return new ShoalError('internal', `canonical JSON can't hold ${what}`);
}
