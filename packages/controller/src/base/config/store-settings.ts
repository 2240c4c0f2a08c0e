import { type JsonSchema, ShoalError } from '@shoal/common';

/** How to reach the etcd that several controllers share. */
export interface EtcdSettings {
  /** Client URLs of its members. */
  readonly endpoints: readonly string[];
  /** All keys of this cluster start with it. Default: `/shoal/`. */
  readonly prefix?: string;
  /** Default: the CAs that Node.js trusts. */
  readonly caFile?: string;
  readonly certificateFile?: string;
  readonly keyFile?: string;
  readonly user?: string;
  readonly passwordFile?: string;
}

/** `store` in `controller.yaml`. Without `etcd`, the controller uses its embedded store. */
export interface StoreSettings {
  readonly etcd?: EtcdSettings;
}

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };
const endpointPattern = '^https?://[^/@?#, ]+:[0-9]+/?$';
const endpointExpected = 'a URL with a port, such as https://10.0.0.1:2379';

/** JSON Schema of `StoreSettings`. */
export const storeSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    etcd: {
      type: 'object',
      additionalProperties: false,
      required: ['endpoints'],
      properties: {
        endpoints: {
          type: 'array',
          minItems: 1,
          uniqueItems: true,
          items: { type: 'string', pattern: endpointPattern, expected: endpointExpected },
        },
        prefix: {
          type: 'string',
          pattern: '^[A-Za-z0-9/._-]{1,200}$',
          expected: "1 to 200 letters, digits and '/._-', such as /shoal/",
        },
        caFile: path,
        certificateFile: path,
        keyFile: path,
        user: { type: 'string', minLength: 1 },
        passwordFile: path,
      },
    },
  },
};

/** The prefix with a slash at its end, so that `/shoal` doesn't include the keys of `/shoal2`. */
export function prefixOf({ prefix = '/shoal/' }: EtcdSettings): string {
  return prefix.endsWith('/') ? prefix : `${prefix}/`;
}

/** @throws ShoalError `etcd-settings-invalid` if the settings don't fit together */
export function checkEtcdSettings(settings: EtcdSettings): void {
  const invalid = (text: string) => new ShoalError('etcd-settings-invalid', `store.etcd: ${text}`);
  if (settings.endpoints.length === 0) throw invalid('expected at least one endpoint');
  for (const url of settings.endpoints) {
    if (!new RegExp(endpointPattern).test(url) || URL.parse(url) === null)
      throw invalid(`expected ${endpointExpected}, found ${url}`);
    if (url.startsWith('http:') && (settings.caFile ?? settings.certificateFile) !== undefined)
      throw invalid(`certificates need endpoints with https://, found ${url}`);
  }
  if ((settings.certificateFile === undefined) !== (settings.keyFile === undefined))
    throw invalid('expected both certificateFile and keyFile, found only one');
  if ((settings.user === undefined) !== (settings.passwordFile === undefined))
    throw invalid('expected both user and passwordFile, found only one');
}
