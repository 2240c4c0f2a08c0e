import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Paths of a certificate, its key, and its CA. */
export interface CertificateFiles {
  readonly caFile: string;
  readonly certificateFile: string;
  readonly keyFile: string;
}

/** Creates a CA. The result issues or replaces a certificate for servers and clients; after 0 days it has expired. */
export function createIssuer(
  directory: string,
): (name: string, days: number, host?: string) => CertificateFiles {
  const openssl = (line: string) =>
    execFileSync('openssl', line.split(' '), { cwd: directory, stdio: 'pipe' });
  const request = (name: string) =>
    `req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key`;
  openssl(`${request('ca')} -x509 -out ca.crt`);
  return (name, days, host = '127.0.0.1') => {
    openssl(`${request(name)} -addext subjectAltName=IP:${host} -out request`);
    openssl(
      `x509 -req -in request -copy_extensions copy -CA ca.crt -CAkey ca.key -days ${days} -out ${name}.crt`,
    );
    return {
      caFile: join(directory, 'ca.crt'),
      certificateFile: join(directory, `${name}.crt`),
      keyFile: join(directory, `${name}.key`),
    };
  };
}
