import {
  addressExpected,
  addressPattern,
  durationSchema,
  type JsonSchema,
  parseDuration,
} from '@shoal/common';
import type { Section } from '../../base/config/base-config.js';
import type { SecretSource } from '../../base/config/secret-file.js';
import { settingError } from '../../base/config/setting-error.js';

interface Login {
  readonly user: string;
  readonly passwordFile: SecretSource;
}

/** What a webhook's body looks like. `json` suits Slack, Mattermost and programs. */
export const webhookFormats = ['json', 'teams', 'google-chat', 'discord', 'pagerduty'] as const;
export type WebhookFormat = (typeof webhookFormats)[number];

interface Webhook {
  readonly kind: 'webhook';
  /** Contains a bearer token, or PagerDuty's integration key. */
  readonly tokenFile?: SecretSource;
  /** Default: by the address. */
  readonly format?: WebhookFormat;
}

/** Where alerts are sent. Secrets are in files, which are read for each message. */
export type ReceiverSettings = Destination & {
  /** Tells it from other receivers. Default: its host or address. */
  readonly name?: string;
  /** The lowest severity that it gets. Default: `warning`. */
  readonly severity?: 'warning' | 'critical';
};

type Destination =
  | (Webhook & { readonly url: string })
  /** `urlFile`: contains the address, if that is secret. */
  | (Webhook & { readonly urlFile: string })
  | {
      readonly kind: 'alertmanager';
      readonly url: string;
      readonly tokenFile?: SecretSource;
      readonly login?: Login;
    }
  | {
      readonly kind: 'email';
      readonly to: string;
      readonly from: string;
      /** The mail server, host:port. */
      readonly server: string;
      /** The name with which Shoal greets it. */
      readonly helo?: string;
      readonly login?: Login;
    };

/** When something is an alert, and who is notified. */
export interface AlertSettings {
  /** An alert is sent once it has lasted this long. */
  readonly afterMs: number;
  /** An alert that is still active is sent again after this time. */
  readonly repeatMs: number;
  /** Largest acceptable share of failed requests, 0 to 1. */
  readonly errorRate: number;
  /** Fewer requests aren't judged. */
  readonly minRequests: number;
  /** Largest acceptable latency (p95), as a multiple of the usual one. */
  readonly latencyFactor: number;
  /** Lower latencies are always acceptable. */
  readonly latencyFloorMs: number;
  /** Largest acceptable share of a disk in use, 0 to 1. */
  readonly diskUsed: number;
  readonly memoryUsed: number;
  /** Address of the console, for links in messages. Default: derived from `http`. */
  readonly console?: string;
  readonly receivers: readonly ReceiverSettings[];
}

interface ReceiverFile extends Pick<ReceiverSettings, 'name' | 'severity'> {
  readonly webhook?: string;
  readonly webhookFile?: string;
  readonly format?: WebhookFormat;
  readonly alertmanager?: string;
  readonly tokenFile?: SecretSource;
  readonly email?: string;
  readonly smtp?: string;
  readonly from?: string;
  readonly helo?: string;
  readonly user?: string;
  readonly passwordFile?: SecretSource;
}

/** `alerts` in `controller.yaml`. */
export interface AlertsFile
  extends Omit<AlertSettings, 'afterMs' | 'repeatMs' | 'latencyFloorMs' | 'receivers'> {
  readonly after: string;
  readonly repeat: string;
  readonly latencyFloor: string;
  readonly receivers: readonly ReceiverFile[];
}

const share = { type: 'number', exclusiveMinimum: 0, maximum: 1 };
const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };
/** JSON Schema of an address for HTTP requests. */
export const httpUrlSchema: JsonSchema = {
  type: 'string',
  pattern: '^https?://[^\\s/@?#]+([/?][^\\s#]*)?$',
  expected: 'an address that starts with https:// or http:// and has no user or password',
};
const mailbox = {
  type: 'string',
  pattern: '^[^\\s@,;:<>()"\\\\]+@[^\\s@,;:<>()"\\\\]+$',
  expected: 'one e-mail address',
};

const receiver = {
  type: 'object',
  additionalProperties: false,
  properties: {
    name: {
      type: 'string',
      pattern: '^[^\\x00-\\x1f\\x7f]{1,60}$',
      expected: 'one line of up to 60 characters',
    },
    // Addresses of chats are secret, so errors don't show them.
    webhook: { ...httpUrlSchema, writeOnly: true },
    webhookFile: path,
    format: { enum: webhookFormats },
    alertmanager: httpUrlSchema,
    tokenFile: path,
    email: mailbox,
    smtp: { type: 'string', pattern: addressPattern, expected: addressExpected },
    from: mailbox,
    helo: { type: 'string', pattern: '^[A-Za-z0-9.-]+$', expected: 'a host name' },
    user: { type: 'string', minLength: 1 },
    passwordFile: path,
    severity: { enum: ['warning', 'critical'] },
  },
  expected: 'exactly one of webhook, webhookFile, alertmanager and email',
  oneOf: ['webhook', 'webhookFile', 'alertmanager', 'email'].map((key) => ({ required: [key] })),
  dependentRequired: {
    email: ['smtp'],
    smtp: ['email'],
    from: ['email'],
    helo: ['email'],
    user: ['passwordFile'],
    passwordFile: ['user'],
  },
};

const alertsSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    after: durationSchema,
    repeat: durationSchema,
    errorRate: share,
    minRequests: { type: 'integer', minimum: 1 },
    latencyFactor: { type: 'number', exclusiveMinimum: 1 },
    latencyFloor: durationSchema,
    diskUsed: share,
    memoryUsed: share,
    console: httpUrlSchema,
    receivers: { type: 'array', maxItems: 50, items: receiver },
  },
};

/** Default values. */
export const alertDefaults: AlertsFile = {
  after: '30s',
  repeat: '1h',
  errorRate: 0.05,
  minRequests: 20,
  latencyFactor: 3,
  latencyFloor: '250ms',
  diskUsed: 0.9,
  memoryUsed: 0.95,
  receivers: [],
};

const shortestRepeatMs = 60_000;

/**
 * Converts the validated settings.
 *
 * @throws ShoalError `invalid_input`
 */
export function readAlertSettings(file: AlertsFile): AlertSettings {
  const { after, repeat, latencyFloor, receivers, ...rest } = file;
  const repeatMs = parseDuration(repeat);
  if (repeatMs < shortestRepeatMs) {
    throw settingError(
      'controller-setting-too-small',
      'alerts.repeat',
      `expected at least 1m, found ${repeat}`,
    );
  }
  if (file.console !== undefined) checkUrl('alerts.console', file.console);
  return {
    ...rest,
    afterMs: parseDuration(after),
    repeatMs,
    latencyFloorMs: parseDuration(latencyFloor),
    receivers: receivers.map((receiver, index) => ({
      ...destinationOf(receiver, `alerts.receivers[${index}]`),
      ...(receiver.name && { name: receiver.name }),
      ...(receiver.severity && { severity: receiver.severity }),
    })),
  };
}

function destinationOf(file: ReceiverFile, where: string): Destination {
  const { webhook, webhookFile, alertmanager, tokenFile, email, smtp = '', from, user, passwordFile } = file;
  const token = tokenFile === undefined ? {} : { tokenFile };
  const login = user === undefined || passwordFile === undefined ? {} : { login: { user, passwordFile } };
  if (user !== undefined && email === undefined && (alertmanager === undefined || tokenFile !== undefined))
    throw settingError(
      'config-invalid',
      `${where}.user`,
      'expected email, or alertmanager without tokenFile',
    );
  const hook = { kind: 'webhook', ...token, ...(file.format && { format: file.format }) } as const;
  if (webhookFile !== undefined) return { ...hook, urlFile: webhookFile };
  if (webhook !== undefined) return { ...hook, url: checkUrl(`${where}.webhook`, webhook) };
  if (file.format !== undefined)
    throw settingError('config-invalid', `${where}.format`, 'only applies to a webhook');
  if (alertmanager !== undefined) {
    return { kind: 'alertmanager', url: checkUrl(`${where}.alertmanager`, alertmanager), ...token, ...login };
  }
  return {
    kind: 'email',
    to: email ?? '',
    from: from ?? email ?? '',
    server: smtp,
    ...login,
    ...(file.helo && { helo: file.helo }),
  };
}

/** The pattern accepts some addresses that can't exist, such as `https://a:99999`. */
export function checkUrl(key: string, url: string): string {
  if (URL.parse(url) !== null) return url;
  throw settingError('config-invalid', key, 'the address is invalid');
}

export const alertsSection: Section<{ readonly alerts: AlertsFile }, { readonly alerts: AlertSettings }> & {
  readonly storedAs: 'alerts';
} = {
  storedAs: 'alerts',
  schema: { alerts: alertsSchema },
  defaults: { alerts: alertDefaults },
  read: ({ alerts }) => ({ alerts: readAlertSettings(alerts) }),
  shared: ({ alerts }) => ({ alerts }),
};
