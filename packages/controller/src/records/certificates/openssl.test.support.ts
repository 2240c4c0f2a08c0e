import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CertificateFile } from '@shoal/common';

/** How a test certificate differs from a server's for `shop.example`, issued by `intermediate` for 90 days. */
export interface Wanted {
  /** The name of its issuer; null: self-signed. */
  readonly by?: string | null;
  readonly isCa?: boolean;
  readonly hosts?: readonly string[];
  readonly days?: number;
  /** Arguments of `openssl req` for the key. */
  readonly key?: string;
  /** The common name. Default: the name of its files. */
  readonly subject?: string;
  /** Further arguments of `openssl req`. */
  readonly more?: string;
}

/** Creates `root` and `intermediate` in a directory, and further certificates as `NAME.pem` and `NAME.key`. */
export class TestAuthority {
  readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
    this.issue('root', { by: null, isCa: true, days: 1000 });
    this.issue('intermediate', { by: 'root', isCa: true, days: 500 });
  }

  /** Runs `openssl` in the directory. Arguments are separated by spaces. */
  openssl(command: string): void {
    execFileSync('openssl', command.split(' ').filter(Boolean), { cwd: this.directory, stdio: 'pipe' });
  }

  /** Returns the files that an import needs. */
  issue(name: string, wanted: Wanted = {}): CertificateFile[] {
    const { by = 'intermediate', isCa = false, hosts = isCa ? [] : ['shop.example'], days = 90 } = wanted;
    const { key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256', subject = name, more = '' } = wanted;
    const names = hosts.map((host) => (/^[\d.]+$|:/.test(host) ? `IP:${host}` : `DNS:${host}`));
    this.openssl(
      [
        `req -x509 -noenc ${key} -keyout ${name}.key -out ${name}.pem -subj /CN=${subject} -days ${days} ${more}`,
        `-addext basicConstraints=critical,CA:${isCa}`,
        names.length === 0 ? '' : `-addext subjectAltName=${names.join(',')}`,
        by === null ? '' : `-CA ${by}.pem -CAkey ${by}.key`,
      ].join(' '),
    );
    return isCa ? [] : this.files(`${name}.pem ${name}.key intermediate.pem root.pem`);
  }

  text(file: string): string {
    return readFileSync(join(this.directory, file), 'utf8');
  }

  /** Files as the API takes them. Names are separated by spaces. */
  files(names: string): CertificateFile[] {
    return names
      .split(' ')
      .map((name) => ({ name, content: readFileSync(join(this.directory, name), 'base64') }));
  }
}
