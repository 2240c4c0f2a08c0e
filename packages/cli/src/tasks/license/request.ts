import { randomBytes } from 'node:crypto';
import {
  builtInTiers,
  clusterIdPattern,
  compileSchema,
  type DocumentPath,
  defaultWarnDays,
  didYouMean,
  documentOfValue,
  durationSchema,
  formatPath,
  type JsonSchema,
  type License,
  licenseFieldSchemas,
  parseDuration,
  parseYaml,
  ShoalError,
  validate,
  validationProblems,
} from '@shoal/common';

/** The content of a license to be issued, from a request file and flags. */
export interface LicenseRequest {
  readonly vendor?: string;
  readonly customer?: string;
  readonly id?: string;
  readonly cluster?: string;
  readonly tier?: string;
  readonly limits?: {
    readonly sites?: number | 'unlimited' | null;
    readonly nodes?: number | 'unlimited' | null;
    readonly features?: readonly string[];
    readonly service?: Readonly<Record<string, number>>;
  };
  /** `2027-03-01` (midnight UTC) or `2027-03-01T12:00:00Z`. */
  readonly notBefore?: string;
  readonly expires?: string;
  /** Instead of `expires`: counted from `notBefore`, e.g. `365d`. */
  readonly validFor?: string;
  readonly grace?: string;
  readonly lease?: string;
  readonly warnDays?: readonly number[];
}

const { name, id, tier, features, service, warnDays } = licenseFieldSchemas;
const clusterExpected = 'a cluster id (20 characters from 0-9 and a-f; shoal status shows it), or "any"';
const cluster: JsonSchema = {
  type: 'string',
  pattern: `^(${clusterIdPattern}|any)$`,
  expected: clusterExpected,
};
const count: JsonSchema = {
  anyOf: [{ type: 'integer', minimum: 1, maximum: 1_000_000 }, { enum: ['unlimited', null] }],
  expected: 'a whole number of at least 1, or "unlimited"',
};
const timeExpected = 'a date such as 2027-03-01 (midnight UTC) or a time such as 2027-03-01T12:00:00Z';
const time: JsonSchema = {
  type: 'string',
  pattern: '^\\d{4}-\\d\\d-\\d\\d(T\\d\\d:\\d\\d(:\\d\\d)?Z)?$',
  expected: timeExpected,
};

const validator = compileSchema<LicenseRequest>({
  type: 'object',
  additionalProperties: false,
  properties: {
    vendor: name,
    customer: name,
    id,
    cluster,
    tier,
    limits: {
      type: 'object',
      additionalProperties: false,
      properties: { sites: count, nodes: count, features, service },
    },
    notBefore: time,
    expires: time,
    validFor: durationSchema,
    grace: durationSchema,
    lease: durationSchema,
    warnDays,
  },
});

/**
 * Parses a request file.
 *
 * @throws ShoalError `invalid_input` with every problem and its position
 */
export function parseRequest(text: string, file: string): LicenseRequest {
  return validate(parseYaml(text, file), validator, 'license-request-invalid');
}

/** Merges two requests. The values of `over` take precedence, also for single limits. */
export function mergeRequests(under: LicenseRequest, over: LicenseRequest): LicenseRequest {
  // If the flags set an end, ignore both forms of it in the file.
  const { expires, validFor, ...rest } = under;
  const ends = over.expires !== undefined || over.validFor !== undefined;
  const kept = {
    ...(expires === undefined ? {} : { expires }),
    ...(validFor === undefined ? {} : { validFor }),
  };
  const service = { ...under.limits?.service, ...over.limits?.service };
  const limits = { ...under.limits, ...over.limits, ...(Object.keys(service).length > 0 ? { service } : {}) };
  return { ...rest, ...(ends ? {} : kept), ...over, limits };
}

/**
 * Builds the license from a request and defaults: the limits of the built-in tier with that name, 14 days of
 * grace, leases of 7 days, a random id.
 *
 * @throws ShoalError `invalid_input` if something is missing, wrong or contradictory
 */
export function licenseOrder(request: LicenseRequest, now: number): Omit<License, 'keyId'> {
  const problems = validationProblems(documentOfValue(request, 'request'), validator, flagOf);
  if (problems.length > 0) {
    throw refuse(problems.map(({ message, path }) => `${message}${meantTier(path, request)}`).join('; '));
  }
  const { vendor, customer, cluster: forCluster, tier: level } = request;
  if (vendor === undefined) throw missing('vendor', 'or --trust FILE, which names it');
  if (customer === undefined) throw missing('customer');
  if (forCluster === undefined) throw missing('cluster', clusterExpected);
  if (level === undefined) throw missing('tier', `${Object.keys(builtInTiers).join(', ')}, or your own name`);
  const notBefore =
    request.notBefore === undefined ? now : timeOf(request.notBefore, 'notBefore (--not-before)');
  const expiresAt = endOf(request, notBefore);
  const end = `it would expire at ${new Date(expiresAt).toISOString()}`;
  if (expiresAt <= now) throw refuse(`${end}, which is in the past`);
  if (expiresAt <= notBefore) {
    throw refuse(`${end}, before it starts at ${new Date(notBefore).toISOString()}`);
  }
  return {
    id: request.id ?? `lic-${randomBytes(6).toString('hex')}`,
    vendor,
    customer,
    cluster: forCluster,
    tier: level,
    limits: limitsOf(request.limits ?? {}, level),
    issuedAt: now,
    notBefore,
    expiresAt,
    graceMs: within('grace', request.grace ?? '14d', '0s', '365d'),
    leaseMs: within('lease', request.lease ?? '7d', '1m', '90d'),
    warnDays: request.warnDays ?? defaultWarnDays,
  };
}

/**
 * Names the flag for a field: `--valid-for` for `validFor`. The request file was checked earlier, so a
 * remaining problem comes from a flag.
 */
function flagOf(path: DocumentPath): string {
  const [key = '', ...rest] = path[0] === 'limits' && path.length > 1 ? path.slice(1) : path;
  const name =
    key === 'features' ? 'feature' : String(key).replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  return `--${formatPath([name, ...rest])}`;
}

/** Suggests a built-in tier, also if only upper and lower case differ. */
function meantTier(path: string | undefined, { tier: level }: LicenseRequest): string {
  return level !== undefined && path === '/tier' ? didYouMean(level, Object.keys(builtInTiers)) : '';
}

function within(key: string, text: string, least: string, most: string): number {
  const ms = parseDuration(text);
  if (ms >= parseDuration(least) && ms <= parseDuration(most)) return ms;
  throw refuse(`${key}: expected ${least} to ${most}, found ${text}`);
}

function limitsOf(limits: NonNullable<LicenseRequest['limits']>, level: string): License['limits'] {
  const base = builtInTiers[level];
  const meant = didYouMean(level, Object.keys(builtInTiers));
  const hint = `Only ${Object.keys(builtInTiers).join(', ')} have default limits.`;
  const pick = (key: 'sites' | 'nodes'): number | null => {
    const given = limits[key];
    if (given === 'unlimited') return null;
    if (given !== undefined) return given;
    if (base !== undefined) return base[key];
    throw refuse(`the tier "${level}" needs --${key} COUNT|unlimited${meant}`, hint);
  };
  return {
    sites: pick('sites'),
    nodes: pick('nodes'),
    features: limits.features ?? base?.features ?? [],
    service: { ...base?.service, ...limits.service },
  };
}

function endOf({ expires, validFor }: LicenseRequest, notBefore: number): number {
  if (expires !== undefined && validFor !== undefined) {
    throw refuse('expires and validFor (--valid-for) are both set; use only one');
  }
  if (expires !== undefined) return timeOf(expires, 'expires');
  if (validFor !== undefined) return notBefore + parseDuration(validFor);
  throw refuse('the end is missing; set --expires 2027-03-01 or --valid-for 365d');
}

/**
 * Parses a date or time to milliseconds since the epoch.
 *
 * @param name - what the value belongs to, for errors: `--at`
 * @throws ShoalError `invalid_input` for another format or an impossible date
 */
export function timeOf(text: string, name: string): number {
  const ms = new RegExp(String(time['pattern'])).test(text) ? Date.parse(text) : Number.NaN;
  // Date.parse turns February 30 into March 2.
  if (Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(text.replace(/Z$/, ''))) {
    throw new ShoalError('time-invalid', `${name}: expected ${timeExpected}, found ${JSON.stringify(text)}`);
  }
  return ms;
}

function missing(key: string, expected?: string): ShoalError {
  const what = expected === undefined ? '' : ` (${expected})`;
  return refuse(`the ${key} is missing; set --${key}${what}, or ${key}: in the request file`);
}

function refuse(message: string, hint?: string): ShoalError {
  return new ShoalError(
    'license-request-invalid',
    `Can't issue the license: ${message}`,
    hint === undefined ? {} : { hint },
  );
}
