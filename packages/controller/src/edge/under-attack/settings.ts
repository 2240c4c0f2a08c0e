import { durationSchema, type JsonSchema, parseDuration, ShoalError } from '@shoal/common';
import type { Section } from '../../base/config/base-config.js';
import { checkUrl, httpUrlSchema, type ReceiverSettings } from '../../observe/alerts/settings.js';

/** A zone at Cloudflare. `api`: without a slash at the end. */
export interface CloudflareSettings {
  readonly kind: 'cloudflare';
  readonly name: string;
  readonly zone: string;
  readonly tokenFile: string;
  readonly api: string;
}

/** An address that is told when the mode starts and stops. */
export type ProviderHookSettings = Extract<ReceiverSettings, { readonly kind: 'webhook' }> & {
  readonly name: string;
  readonly tokenFile?: string;
};

/** What counts as a flood, and when it is over. */
export interface FloodThreshold {
  /** Their requests on all nodes are added up. */
  readonly services: readonly string[];
  readonly requestsPerSecond: number;
  /** The mode starts when the rate has been reached for this long. */
  readonly forMs: number;
  /** It ends when the rate has been lower for this long. */
  readonly calmMs: number;
  /** It lasts at least this long. */
  readonly minimumMs: number;
}

/** Protection services, and when they are called. */
export interface UnderAttackSettings {
  /** Absent: only by hand. */
  readonly threshold?: FloodThreshold;
  /** Pause between two checks of a provider. */
  readonly checkMs: number;
  readonly providers: readonly (CloudflareSettings | ProviderHookSettings)[];
}

interface ProviderFile {
  readonly name: string;
  readonly cloudflareZone?: string;
  readonly api?: string;
  readonly webhook?: string;
  readonly webhookFile?: string;
  readonly tokenFile?: string;
}

/** `underAttack` in `controller.yaml`. */
export interface UnderAttackFile {
  readonly threshold?: Pick<FloodThreshold, 'services' | 'requestsPerSecond'> & {
    readonly for?: string;
    readonly calm?: string;
    readonly minimum?: string;
  };
  readonly check?: string;
  readonly providers: readonly ProviderFile[];
}

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };

const provider = {
  type: 'object',
  additionalProperties: false,
  required: ['name'],
  properties: {
    name: {
      type: 'string',
      pattern: '^[a-z0-9][a-z0-9.-]{0,62}$',
      expected: "1 to 63 of a-z, 0-9, '.' and '-', beginning with a letter or digit",
    },
    cloudflareZone: {
      type: 'string',
      pattern: '^[0-9a-f]{32}$',
      expected: "the zone's ID (32 hexadecimal digits), not its name",
    },
    api: httpUrlSchema,
    webhook: { ...httpUrlSchema, writeOnly: true },
    webhookFile: path,
    tokenFile: path,
  },
  expected: 'exactly one of cloudflareZone, webhook and webhookFile',
  oneOf: ['cloudflareZone', 'webhook', 'webhookFile'].map((key) => ({ required: [key] })),
  dependentRequired: { cloudflareZone: ['tokenFile'], api: ['cloudflareZone'] },
};

const underAttackSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  required: ['providers'],
  properties: {
    threshold: {
      type: 'object',
      additionalProperties: false,
      required: ['services', 'requestsPerSecond'],
      properties: {
        services: { type: 'array', minItems: 1, uniqueItems: true, items: { type: 'string', minLength: 1 } },
        requestsPerSecond: { type: 'integer', minimum: 1 },
        for: durationSchema,
        calm: durationSchema,
        minimum: durationSchema,
      },
    },
    check: durationSchema,
    providers: { type: 'array', minItems: 1, maxItems: 50, items: provider },
  },
};

/**
 * Converts the validated settings.
 *
 * @throws ShoalError `invalid_input`
 */
export function readUnderAttackSettings(file: UnderAttackFile): UnderAttackSettings {
  const { threshold, check = '1m' } = file;
  const checkMs = parseDuration(check);
  if (checkMs < 1000) {
    const message = `underAttack.check: expected at least 1s, found ${check}`;
    throw new ShoalError('controller-setting-too-small', message);
  }
  const providers = file.providers.map((one, index) => {
    const where = `underAttack.providers[${index}]`;
    for (const key of ['name', 'cloudflareZone'] as const) {
      if (one[key] !== undefined && file.providers.slice(0, index).some((other) => other[key] === one[key]))
        throw new ShoalError('config-invalid', `${where}.${key}: "${one[key]}" is used twice`);
    }
    return providerOf(one, where);
  });
  if (threshold === undefined) return { checkMs, providers };
  const { for: lasting = '30s', calm = '5m', minimum = '15m', ...rate } = threshold;
  const times = {
    forMs: parseDuration(lasting),
    calmMs: parseDuration(calm),
    minimumMs: parseDuration(minimum),
  };
  return { checkMs, providers, threshold: { ...rate, ...times } };
}

function providerOf(file: ProviderFile, where: string): CloudflareSettings | ProviderHookSettings {
  const { name, cloudflareZone = '', webhook, webhookFile, tokenFile } = file;
  const hook = { kind: 'webhook', name, ...(tokenFile === undefined ? {} : { tokenFile }) } as const;
  if (webhookFile !== undefined) return { ...hook, urlFile: webhookFile };
  if (webhook !== undefined) return { ...hook, url: checkUrl(`${where}.webhook`, webhook) };
  const api = checkUrl(`${where}.api`, file.api ?? 'https://api.cloudflare.com/client/v4');
  return {
    kind: 'cloudflare',
    name,
    zone: cloudflareZone,
    tokenFile: tokenFile ?? '',
    api: api.replace(/\/+$/, ''),
  };
}

export const underAttackSection: Section<
  { readonly underAttack?: UnderAttackFile },
  { readonly underAttack?: UnderAttackSettings }
> = {
  schema: { underAttack: underAttackSchema },
  read: ({ underAttack }) => (underAttack ? { underAttack: readUnderAttackSettings(underAttack) } : {}),
  shared: ({ underAttack }) => ({ underAttack }),
};
