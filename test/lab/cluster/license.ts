import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLicenseKey, encodeLicenseKey, formatTrustedLicenseKeys, parseLicenseKey } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import { cacheDirectory } from '../machine/base.js';

/** The lab vendor's list of keys for building packages (`SHOAL_LICENSE_KEYS`). `writeLabKeys` creates it. */
export function labKeysFile(): string {
  return join(cacheDirectory(), 'license-keys.json');
}

/** The lab's own vendor, which the lab's packages trust. Its key is created once, next to the lab's base. */
export async function labVendor(): Promise<TestVendor> {
  mkdirSync(cacheDirectory(), { recursive: true });
  const file = join(cacheDirectory(), 'license-key.pem');
  const made = encodeLicenseKey(await createLicenseKey(), 'pem');
  try {
    writeFileSync(file, made, { mode: 0o600, flag: 'wx' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  return new TestVendor(await parseLicenseKey(readFileSync(file, 'utf8'), file));
}

/** Writes the lab vendor's list of keys. Returns its path. */
export async function writeLabKeys(): Promise<string> {
  writeFileSync(labKeysFile(), formatTrustedLicenseKeys((await labVendor()).trust));
  return labKeysFile();
}
