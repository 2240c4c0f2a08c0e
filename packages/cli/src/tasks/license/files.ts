import { open, rm, stat } from 'node:fs/promises';
import {
  formatTrustedLicenseKeys,
  type LicenseKey,
  loadTrustedLicenseKeys,
  noTrustedLicenseKeys,
  parseLicenseKey,
  parseTrustedLicenseKeys,
  readLicenseFile,
  readStandardInput,
  readTextFile,
  ShoalError,
  type TrustedLicenseKeys,
  withPlainLineEnds,
  writeFileAtomic,
} from '@shoal/common';

/** Size limit for key files, trust lists and license requests, in bytes. */
const maxBytes = 1024 * 1024;

async function readText(path: string): Promise<string> {
  const { size } = await stat(path);
  if (size > maxBytes) throw new ShoalError('file-too-large', `${path} is larger than ${maxBytes} bytes`);
  return readTextFile(path);
}

/**
 * Reads a file that the vendor named.
 *
 * @throws ShoalError `not_found`, `failed_precondition` if it can't be read, `invalid_input` if it is too
 * large
 */
export async function readNamedFile(path: string): Promise<string> {
  try {
    return await readText(path);
  } catch (thrown) {
    if (ShoalError.is(thrown)) throw thrown;
    const { code } = thrown as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw new ShoalError('file-not-found', `${path} doesn't exist`);
    throw new ShoalError('file-unreadable', `${path} can't be read: ${code}`);
  }
}

/** The refusal to overwrite the file that the option `flag` names. */
export function fileExists(path: string, flag: string): ShoalError {
  return new ShoalError('file-exists', `${path} already exists and is never overwritten`, {
    hint: `Choose another file: ${flag} FILE`,
  });
}

/**
 * Creates a new file with exactly this mode, whatever the umask is. `flag`: the option that names it.
 *
 * @throws ShoalError `already_exists`, because nothing is ever overwritten; `failed_precondition` if it can't
 * be written
 */
export async function writeNewFile(path: string, text: string, mode: number, flag = '--out'): Promise<void> {
  const file = await open(path, 'wx', mode).catch((thrown: NodeJS.ErrnoException) => {
    if (thrown.code === 'EEXIST') throw fileExists(path, flag);
    throw new ShoalError('file-unwritable', `${path} can't be written: ${thrown.code}`);
  });
  try {
    await file.chmod(mode);
    await file.writeFile(text);
    await file.sync();
  } catch (thrown) {
    // An incomplete key file must not stay behind.
    await rm(path, { force: true });
    throw thrown;
  } finally {
    await file.close();
  }
}

/** Like `readNamedFile`, but with the line ends that OpenSSL expects. */
export async function readKeyText(path: string): Promise<string> {
  return withPlainLineEnds(await readNamedFile(path));
}

/** The private key in a file. `isOpen`: other users can read the file. */
export async function readKeyFile(path: string): Promise<{ key: LicenseKey; isOpen: boolean }> {
  const key = await parseLicenseKey(await readKeyText(path), path);
  return { key, isOpen: ((await stat(path)).mode & 0o077) !== 0 };
}

/** The trust list in a file, or this build's own if no path is given. */
export async function readTrust(path: string | undefined): Promise<TrustedLicenseKeys> {
  if (path === undefined) return loadTrustedLicenseKeys();
  return parseTrustedLicenseKeys(await readNamedFile(path), path);
}

/** The trust list in a file, or an empty one if the file doesn't exist. */
export async function readOrBeginTrust(path: string): Promise<TrustedLicenseKeys> {
  return readTrust(path).catch((thrown: unknown) => {
    if (ShoalError.is(thrown) && thrown.code === 'not_found') return noTrustedLicenseKeys;
    throw thrown;
  });
}

/** Replaces the trust list in a file. The list is public. */
export async function writeTrust(path: string, list: TrustedLicenseKeys): Promise<void> {
  try {
    await writeFileAtomic(path, formatTrustedLicenseKeys(list), { mode: 0o644 });
  } catch (thrown) {
    if (ShoalError.is(thrown)) throw thrown;
    const { code } = thrown as NodeJS.ErrnoException;
    throw new ShoalError('file-unwritable', `${path} can't be written: ${code}`);
  }
}

/** The text of a license, from a file or (`-`) standard input. */
export async function readLicense(path: string): Promise<string> {
  if (path !== '-') return readLicenseFile(path);
  return readStandardInput(maxBytes);
}
