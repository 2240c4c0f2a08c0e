import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { validate } from '../base/config/validate.js';
import { compileSchema } from '../base/config/validator.js';
import { parseYaml } from '../base/config/yaml-document.js';
import { problemsError } from '../base/errors/problems.js';
import { ShoalError } from '../base/errors/shoal-error.js';
import { isCheckout } from '../base/installation.js';
import { licenseKeyId } from './license-key.js';
import type { TrustedLicenseKey, TrustedLicenseKeys } from './trusted-license-keys.js';

/** An empty trust list, for builds without a vendor's list. */
export const noTrustedLicenseKeys: TrustedLicenseKeys = { keys: [], revoked: [] };

const kid = {
  type: 'string',
  pattern: '^[\\w-]{43}$',
  expected: "a key's id: 43 letters, digits, '-' and '_'",
};
const words = { type: 'string', minLength: 1, maxLength: 200 };
const time = {
  type: 'string',
  pattern: '^\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z$',
  expected: 'a time such as 2026-03-01T14:05:09Z',
};

function closed(properties: object) {
  return { type: 'object', properties, required: Object.keys(properties), additionalProperties: false };
}

const validator = compileSchema<TrustedLicenseKeys>(
  closed({
    keys: {
      type: 'array',
      items: closed({
        kid,
        publicKey: closed({
          kty: { const: 'OKP' },
          crv: { const: 'Ed25519' },
          x: { type: 'string', pattern: '^[\\w-]{43}$', expected: '32 bytes in base64url' },
        }),
        vendor: words,
        addedAt: time,
      }),
    },
    revoked: { type: 'array', items: closed({ kid, reason: words, at: time }) },
  }),
);

/**
 * Parses a trust list (JSON). Throws `invalid_input` with every problem and its position, such as a wrong key
 * id, a duplicate, or a private key.
 */
export async function parseTrustedLicenseKeys(text: string, file: string): Promise<TrustedLicenseKeys> {
  const document = parseYaml(text, file);
  const list = validate(document, validator, 'trust-list-invalid');
  const problems = [];
  for (const [index, key] of list.keys.entries()) {
    const position = document.positionOf(['keys', index, 'kid']);
    if ((await licenseKeyId(key.publicKey)) !== key.kid) {
      problems.push({ message: `keys[${index}].kid: not the thumbprint of its publicKey`, position });
    }
    if (list.keys.findIndex((other) => other.kid === key.kid) < index) {
      problems.push({ message: `keys[${index}].kid: duplicate key`, position });
    }
  }
  if (problems.length > 0) throw problemsError(problems, 'trust-list-invalid');
  return list;
}

function fileOfBuild(): string {
  const name = 'trusted-license-keys.json';
  if (!isCheckout) return join(import.meta.dirname, name);
  // scripts/setup.mjs writes a given list there.
  const compiled = join(import.meta.dirname, '..', name);
  return existsSync(compiled) ? compiled : join(import.meta.dirname, '../..', name);
}

/**
 * Loads the trust list of this build. It is part of the installed program; configuration and environment
 * can't replace it. Throws `failed_precondition` if the installation is damaged.
 */
export async function loadTrustedLicenseKeys(): Promise<TrustedLicenseKeys> {
  const file = fileOfBuild();
  try {
    return await parseTrustedLicenseKeys(await readFile(file, 'utf8'), file);
  } catch (thrown) {
    const { message } = ShoalError.from(thrown);
    throw new ShoalError(
      'trust-list-unusable',
      `the list of trusted license keys can't be used: ${message}`,
      {
        hint: 'It is part of the installation. Reinstall the packages.',
        cause: thrown,
      },
    );
  }
}

/**
 * Returns the list with an additional key. Throws `already_exists` if the list has it, `conflict` if it was
 * revoked.
 */
export function addTrustedLicenseKey(list: TrustedLicenseKeys, key: TrustedLicenseKey): TrustedLicenseKeys {
  if (list.revoked.some((entry) => entry.kid === key.kid)) {
    throw new ShoalError('trust-list-key-revoked', `the key ${key.kid} was revoked; create another one`);
  }
  if (list.keys.some((entry) => entry.kid === key.kid)) {
    throw new ShoalError('trust-list-key-exists', `the key ${key.kid} is already in the list`);
  }
  return { ...list, keys: [...list.keys, key] };
}

/**
 * Returns the list with a key revoked. Throws `not_found` if the key isn't in the list, `already_exists` if
 * it is already revoked.
 */
export function revokeLicenseKey(
  list: TrustedLicenseKeys,
  revoked: TrustedLicenseKeys['revoked'][number],
): TrustedLicenseKeys {
  const before = list.revoked.find((entry) => entry.kid === revoked.kid);
  if (before !== undefined) {
    throw new ShoalError(
      'trust-list-already-revoked',
      `the key ${before.kid} was already revoked at ${before.at}: ${before.reason}`,
    );
  }
  if (!list.keys.some((entry) => entry.kid === revoked.kid)) {
    const known = list.keys.map((entry) => `${entry.kid} (${entry.vendor})`).join(', ');
    throw new ShoalError('trust-list-key-unknown', `the key ${revoked.kid} isn't in the list`, {
      hint: `${known === '' ? 'The list is empty.' : `The list contains ${known}.`}`,
    });
  }
  return { ...list, revoked: [...list.revoked, revoked] };
}

/** Formats the list for its file. */
export function formatTrustedLicenseKeys(list: TrustedLicenseKeys): string {
  return `${JSON.stringify(list, null, 2)}\n`;
}
