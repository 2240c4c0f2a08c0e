import { createPrivateKey, X509Certificate } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { createSecureContext } from 'node:tls';
import {
  createNotice,
  type Logger,
  messageOf,
  type Notice,
  type NoticeCode,
  readTextFile,
  ShoalError,
  utcTime,
  withPlainLineEnds,
} from '@shoal/common';
import type { HttpSettings } from '../../base/config/http-settings.js';
import type { ServerIdentity } from './server-certificate.js';

type Settings = Pick<HttpSettings, 'certificateFile' | 'keyFile' | 'publicUrl'>;

const largestFile = 1024 * 1024;
const longestWarningMs = 14 * 86_400_000;

/**
 * The operator's own certificate for the console. Files that can't be used never stop the controller, because
 * agents don't depend on them: the last good certificate stays in use, and a notice reports the problem.
 */
export class ConsoleCertificate {
  readonly #settings: Settings;
  readonly #logger: Logger;
  readonly #now: () => number;
  readonly #listeners: (() => void)[] = [];
  #current: ServerIdentity | undefined;
  #problem: string | undefined;

  constructor(settings: Settings, logger: Logger, now: () => number) {
    this.#settings = settings;
    this.#logger = logger;
    this.#now = now;
  }

  /** Undefined if none is configured, or the files have never been usable. */
  get current(): ServerIdentity | undefined {
    return this.#current;
  }

  onRenewed(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Reads the files. Never rejects. */
  async reload(): Promise<void> {
    const { certificateFile, keyFile } = this.#settings;
    if (certificateFile === undefined || keyFile === undefined) return;
    try {
      const read = await readIdentity(certificateFile, keyFile);
      this.#problem = undefined;
      if (read.certificatePem === this.#current?.certificatePem) return;
      this.#current = read;
      this.#logger.info({ notAfter: new Date(read.notAfter).toISOString() }, 'console certificate loaded');
      for (const listener of this.#listeners) listener();
    } catch (thrown) {
      const problem = messageOf(thrown);
      if (problem !== this.#problem) this.#logger.error({ problem }, 'console certificate not loaded');
      this.#problem = problem;
    }
  }

  notices(): Notice[] {
    const used =
      this.#current === undefined ? "a certificate from the cluster's CA" : 'the previous certificate';
    return [
      ...(this.#problem === undefined
        ? []
        : [notice('console-certificate-unusable', `The console uses ${used}, because ${this.#problem}`)]),
      ...(this.#current === undefined ? [] : validityNotices(this.#current, this.#settings, this.#now())),
    ];
  }
}

function notice(code: NoticeCode, text: string, severity: Notice['severity'] = 'warning'): Notice {
  const subject = { kind: 'controller', name: '' } as const;
  return createNotice({ code, subject, text, severity });
}

function validityNotices(
  { certificatePem, notAfter }: ServerIdentity,
  settings: Settings,
  now: number,
): Notice[] {
  const leaf = new X509Certificate(certificatePem);
  const name = `The console's certificate ${settings.certificateFile}`;
  if (now >= notAfter)
    return [
      notice('console-certificate-expired', `${name} expired on ${utcTime(notAfter)}. Renew it`, 'critical'),
    ];
  if (notAfter - now < Math.min(longestWarningMs, (notAfter - Date.parse(leaf.validFrom)) / 4)) {
    return [notice('console-certificate-expiring', `${name} expires on ${utcTime(notAfter)}. Renew it`)];
  }
  if (settings.publicUrl === undefined) return [];
  const host = new URL(settings.publicUrl).hostname.replace(/[[\]]/g, '');
  if ((isIP(host) === 0 ? leaf.checkHost(host) : leaf.checkIP(host)) !== undefined) return [];
  // Only information: a proxy in front may expect another name.
  return [
    notice(
      'console-certificate-other-name',
      `${name} isn't valid for ${host}, the name in http.publicUrl`,
      'info',
    ),
  ];
}

async function readIdentity(certificateFile: string, keyFile: string): Promise<ServerIdentity> {
  const certificatePem = await readPem(certificateFile);
  const keyPem = await readPem(keyFile);
  const leaf = parsed(
    () => new X509Certificate(certificatePem),
    `${certificateFile} has no certificate in PEM format`,
  );
  if (keyPem.includes('ENCRYPTED')) throw unusable(`${keyFile} has a passphrase. Store the key without one`);
  const key = parsed(() => createPrivateKey(keyPem), `${keyFile} has no private key in PEM format`);
  if (!leaf.checkPrivateKey(key)) {
    throw unusable(`the key ${keyFile} doesn't belong to the first certificate in ${certificateFile}`);
  }
  parsed(
    () => createSecureContext({ cert: certificatePem, key: keyPem }),
    `the chain in ${certificateFile} is damaged or too weak for TLS`,
  );
  return { certificatePem, keyPem, notAfter: Date.parse(leaf.validTo) };
}

async function readPem(path: string): Promise<string> {
  try {
    const file = await stat(path);
    if (!file.isFile() || file.size > largestFile) throw unusable(`${path} isn't a file of at most 1 MiB`);
    return withPlainLineEnds(await readTextFile(path));
  } catch (thrown) {
    const { code } = thrown as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw unusable(`${path} doesn't exist`);
    if (code === 'EACCES') throw unusable(`the controller's user isn't allowed to read ${path}`);
    // Errors about the encoding could quote a part of the key.
    const isEncoding = ShoalError.is(thrown) && thrown.reason !== 'http-setting-invalid';
    throw isEncoding ? unusable(`${path} isn't text in PEM format`) : thrown;
  }
}

function parsed<T>(parse: () => T, problem: string): T {
  try {
    return parse();
  } catch {
    throw unusable(problem);
  }
}

function unusable(problem: string): ShoalError {
  return new ShoalError('http-setting-invalid', problem);
}
