import { parseDuration } from '../../base/config/duration.js';
import type { JsonSchema } from '../../base/config/validator.js';
import { secretNamePattern } from '../secrets/secret-name.js';
import type { SigningAlgorithm, SigningKeySpec } from './spec.js';

/** How many keys a set can have at a time. */
export const mostSigningKeys = 32;

/** A set's entry in the spec, with defaults. Times are in ms. */
export interface KeySettings {
  readonly algorithm: SigningAlgorithm;
  /** Null: only on request. */
  readonly rotateEveryMs: number | null;
  readonly cacheMs: number;
  readonly tokenMs: number;
}

const time: JsonSchema = {
  type: 'string',
  pattern: '^([0-9]{1,6}[smhd]){1,4}$',
  expected: 'a length of time such as 30s, 5m, 1h or 7d',
};

/** JSON Schema of `signingKeys` in a spec. */
export const signingKeysSchema: JsonSchema = {
  type: 'object',
  maxProperties: 100,
  propertyNames: {
    type: 'string',
    pattern: secretNamePattern,
    expected: "a name: 1 to 63 of a-z, 0-9, '-', '.' and '_', starting with a letter or digit",
  },
  additionalProperties: {
    type: 'object',
    properties: {
      algorithm: { type: 'string', enum: ['RS256', 'PS256', 'ES256'] },
      rotateEvery: {
        type: 'string',
        pattern: '^[1-9][0-9]{0,4}[hd]$',
        expected: 'a number of hours or days, such as 12h or 30d',
      },
      cacheTime: time,
      tokenLifetime: time,
    },
    additionalProperties: false,
  },
};

/** Reads an entry that has passed `signingKeysSchema`. */
export function keySettingsOf(declared: SigningKeySpec): KeySettings {
  const { algorithm = 'RS256', rotateEvery, cacheTime = '1h', tokenLifetime = '1d' } = declared;
  return {
    algorithm,
    rotateEveryMs: rotateEvery === undefined ? null : parseDuration(rotateEvery),
    cacheMs: parseDuration(cacheTime),
    tokenMs: parseDuration(tokenLifetime),
  };
}
