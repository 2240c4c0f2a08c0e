import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import {
  fileSha256,
  isStoredPackage,
  type Platform,
  parsePackageFileName,
  ShoalError,
  type StoredPackage,
} from '@shoal/common';

type Identity = Omit<StoredPackage, 'bytes' | 'sha256'>;

const ownName = /^shoal(-agent|-controller)?$/;
const fields =
  'Package Version Architecture Multi-Arch Essential Priority Installed-Size Pre-Depends Depends Recommends Conflicts Breaks Replaces Provides';
const rpm = { magic: 'edabeedb', countAt: 104, entriesAt: 112, entryBytes: 16, sizeTag: 1000 };

/** The error for a file that can't be added. */
export function invalidPackage(file: string, problem: string): ShoalError {
  return new ShoalError('package-invalid', `${file} ${problem}`, {
    hint: 'Expected complete .deb files, Shoal\'s own .rpm files, or a folder from "shoal package fetch". Nothing was added.',
  });
}

/**
 * Checks the copy of a package file, and reads what it is.
 * @param platform - applies where the package doesn't state it
 */
export async function identify(copy: string, original: string, platform: Platform): Promise<StoredPackage> {
  const { size: bytes } = await stat(copy);
  const start = await buffer(createReadStream(copy, { end: 65_535 }));
  const identity =
    start.toString('hex', 0, 4) === rpm.magic
      ? identifyRpm(start, bytes, original)
      : await identifyDeb(copy, original, platform);
  const stored = { ...identity, bytes, sha256: await fileSha256(copy) };
  if (!isStoredPackage(stored)) throw invalidPackage(original, 'has an invalid name, version or processor');
  return stored;
}

async function identifyDeb(copy: string, original: string, platform: Platform): Promise<Identity> {
  const control = await dpkgDeb(['--field', copy, ...fields.split(' ')], 'pipe');
  if (control === undefined) throw invalidPackage(original, "isn't a package");
  if ((await dpkgDeb(['--fsys-tarfile', copy], 'ignore')) === undefined) {
    throw invalidPackage(original, 'is incomplete or damaged');
  }
  const field = (key: string) => new RegExp(`^${key}: (.*)`, 'm').exec(control)?.[1] ?? '';
  const [name, version, built] = [field('Package'), field('Version'), field('Architecture')];
  return {
    name,
    version,
    format: 'deb',
    architecture: built === 'all' ? platform.architecture : built,
    system: ownName.test(name) ? null : platform.system,
    // Removable disks often don't allow a colon.
    file: `${name}_${version.replaceAll(':', '_')}_${built}.deb`,
    control,
  };
}

/** Resolves with the output; undefined if the program fails. */
async function dpkgDeb(args: readonly string[], output: 'pipe' | 'ignore'): Promise<string | undefined> {
  const child = spawn('dpkg-deb', args, { stdio: ['ignore', output, 'ignore'] });
  const [[code], printed] = await Promise.all([
    once(child, 'close'),
    child.stdout ? text(child.stdout) : '',
  ]).catch((cause: unknown) => {
    throw new ShoalError(
      'package-command-impossible',
      "dpkg-deb is needed to check .deb files, but it can't be started",
      {
        hint: 'Install the package dpkg.',
        cause,
      },
    );
  });
  return code === 0 ? printed.trim() : undefined;
}

/** Works without rpm, which a controller on Debian lacks. */
function identifyRpm(start: Buffer, bytes: number, original: string): Identity {
  const file = basename(original);
  const named = parsePackageFileName(file);
  if (named?.format !== 'rpm' || !ownName.test(named.name)) {
    throw invalidPackage(
      original,
      "isn't named like one of Shoal's .rpm files: shoal-agent-1.2.0-1.x86_64.rpm",
    );
  }
  if (declaredRpmBytes(start) !== bytes) throw invalidPackage(original, 'is incomplete or damaged');
  return { ...named, system: null, file, control: '' };
}

/** The signature header, padded to 8 bytes, states the size of all that follows it. */
function declaredRpmBytes(start: Buffer): number | undefined {
  const number = (at: number) => (at + 4 <= start.length ? start.readUInt32BE(at) : Number.NaN);
  const dataAt = rpm.entriesAt + number(rpm.countAt) * rpm.entryBytes;
  const end = Math.ceil((dataAt + number(rpm.countAt + 4)) / 8) * 8;
  for (let at = rpm.entriesAt; at < Math.min(dataAt, start.length); at += rpm.entryBytes) {
    if (number(at) === rpm.sizeTag) return end + number(dataAt + number(at + 8));
  }
  return undefined;
}
