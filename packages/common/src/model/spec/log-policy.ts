import { durationExpected, durationPattern } from '../../base/config/duration.js';
import type { JsonSchema } from '../../base/config/validator.js';
import type { SecretReference } from '../secrets/references.js';

/** Which lines of requests are kept. See `samplingDefaults`. */
export interface LogSampling {
  /** Of the requests that are neither errors nor slow: `0%` to `100%`. */
  readonly share?: string;
  /** A duration. */
  readonly slowerThan?: string;
  /** The lowest status that is an error. */
  readonly statusFrom?: number;
}

/** What `logs.sample: {}` means. */
export const samplingDefaults: Required<LogSampling> = { share: '1%', slowerThan: '1s', statusFrom: 400 };

/** An OpenTelemetry Collector that gets lines instead of the controller. */
export interface OtlpTarget {
  readonly url: string;
  /** Default: all. */
  readonly sources?: readonly string[];
  /** A bearer token. */
  readonly token?: SecretReference;
  readonly headers?: Readonly<Record<string, string | SecretReference>>;
  /** PEM. Default: the host's authorities. */
  readonly ca?: string;
  /** Whether agents parse the lines into attributes. Default: true. */
  readonly parse?: boolean;
}

/** `logs` of a service: which lines its agents send, and where. */
export interface LogPolicy {
  readonly sample?: LogSampling;
  readonly otlp?: OtlpTarget;
}

/** Whether the lines of a source go to a collector. */
export function isExported(policy: LogPolicy | undefined, source: string): boolean {
  return policy?.otlp !== undefined && (policy.otlp.sources?.includes(source) ?? true);
}

// Texts that may be secrets are checked by `logPolicyMistakes`, because a schema's message would repeat them.
const textOrSecret: JsonSchema = {
  type: ['string', 'object'],
  expected: 'a text or { secret: NAME }',
  properties: { secret: { type: 'string' } },
  required: ['secret'],
  additionalProperties: false,
};

/** JSON Schema of `LogPolicy`. */
export const logPolicySchema: JsonSchema = {
  type: 'object',
  properties: {
    sample: {
      type: 'object',
      expected: 'a mapping such as { share: 1% }',
      properties: {
        share: {
          type: 'string',
          pattern: '^(100|[0-9]{1,2}(\\.[0-9]{1,4})?)%$',
          expected: 'a share from 0% to 100%, such as 0.5%',
        },
        slowerThan: { type: 'string', pattern: durationPattern, expected: durationExpected },
        statusFrom: { type: 'integer', minimum: 300, maximum: 500 },
      },
      additionalProperties: false,
    },
    otlp: {
      type: 'object',
      expected: 'a mapping such as { url: https://otel.example.com:4318 }',
      properties: {
        url: { type: 'string' },
        sources: { type: 'array', minItems: 1, maxItems: 100, items: { type: 'string' } },
        token: textOrSecret,
        headers: {
          type: 'object',
          maxProperties: 20,
          propertyNames: { pattern: '^[A-Za-z0-9_-]+$', expected: 'the name of an HTTP header' },
          additionalProperties: textOrSecret,
        },
        ca: { type: 'string' },
        parse: { type: 'boolean' },
      },
      required: ['url'],
      additionalProperties: false,
    },
  },
  additionalProperties: false,
};
