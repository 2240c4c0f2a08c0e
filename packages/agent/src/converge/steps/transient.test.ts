import { t } from 'tap';
import { type FailureCause, isTransient } from './transient.js';

const fetching = 'E: Failed to fetch http://deb.example/pool/f/foo_1.0_amd64.deb  ';

/** As apt 2.6, dpkg 1.21 and Node.js 20 say it. */
const transient: Readonly<Record<string, FailureCause>> = {
  'apt is in use': {
    text: 'E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 812 (unattended-upgr)',
  },
  'the lists are in use': {
    text: 'E: Could not get lock /var/lib/apt/lists/lock. It is held by process 9 (apt-get)\nE: Unable to lock directory /var/lib/apt/lists/',
  },
  'dpkg is in use': {
    text: 'dpkg: error: dpkg frontend lock was locked by another process with pid 812\nNote: removing the lock file is always wrong',
  },
  'debconf is in use, and a package fails by it': {
    text: 'debconf: DbDriver "config": /var/cache/debconf/config.dat is locked by another process: Resource temporarily unavailable\ndpkg: error processing package nginx (--configure):',
  },
  'DNS is away': { text: "  Temporary failure resolving 'deb.example'" },
  'a connection is refused': {
    text: `${fetching}Could not connect to 127.0.0.1:8099 (127.0.0.1). - connect (111: Connection refused)`,
  },
  'a server hangs': { text: `${fetching}Connection failed [IP: 127.0.0.1 8099]` },
  'a connection breaks': {
    text: `${fetching}Error reading from server. Remote end closed connection [IP: 127.0.0.1 8099]`,
  },
  'there is no network': {
    text: 'W: ...  Cannot initiate the connection - connect (101: Network is unreachable)',
  },
  'no local port is free': { text: 'Could not connect - connect (99: Cannot assign requested address)' },
  'a mirror answers 503': { text: `${fetching}503  Service Unavailable [IP: 127.0.0.1 8099]` },
  'a mirror answers 429': {
    text: 'Err:1 http://deb.example ./ foo 1.0\n  429  Too Many Requests [IP: 10.0.0.1 80]',
  },
  'a mirror is being updated': {
    text: `${fetching}File has unexpected size (16 != 99). Mirror sync in progress? [IP: 127.0.0.1 8099]`,
  },
  'the clock is behind': {
    text: 'E: Release file for http://deb.example/dists/bookworm/InRelease is not valid yet (invalid for another 6h 3min). Updates for this repository will not be applied.',
  },
  'a download that takes too long': { text: 'Get:1 http://deb.example foo 1.0 [90 MB]', timedOut: true },
  'a download without DNS': { code: 'EAI_AGAIN' },
  'a download from a server that restarts': { code: 'ECONNREFUSED' },
  'a full connection table': { code: 'EPERM' },
  'a download with a 502': { status: 502 },
  'a download with a 429': { status: 429 },
};

const lasting: Readonly<Record<string, FailureCause>> = {
  'no such package': { text: 'E: Unable to locate package foo' },
  'no such version': { text: "E: Version '9' for 'foo' was not found" },
  'a checksum': { text: `${fetching}Hash Sum mismatch\n   Hashes of expected file:` },
  'a 404': { text: `${fetching}404  Not Found [IP: 127.0.0.1 8099]` },
  'a 404 of one server, a 503 of another': {
    text: `${fetching}404  Not Found [IP: 10.0.0.1 80]\n${fetching}503  Service Unavailable`,
  },
  'a server that has no such name': { text: "  Could not resolve 'deb.nowhere.example'" },
  'a service that the package starts can’t have its port': {
    text: `nginx: [emerg] bind() to 0.0.0.0:80 failed (98: Address already in use)
dpkg: error processing package nginx (--configure):
 installed nginx package post-installation script subprocess returned error exit status 1
E: Sub-process /usr/bin/dpkg returned an error code (1)`,
  },
  'a service that the package starts can’t reach its database': {
    text: 'connect: Connection refused\ndpkg: error processing package app (--configure):',
  },
  'a package whose script hangs': { text: 'Setting up app (1.0) ...', timedOut: true },
  'a full disk': { text: 'dpkg: error: cannot copy: No space left on device' },
  'something else': { text: 'E: something new' },
  'a certificate of nobody known': { code: 'SELF_SIGNED_CERT_IN_CHAIN' },
  'a name that does not exist': { code: 'ENOTFOUND' },
  'a download with a 404': { status: 404 },
  'a download with a 403': { status: 403 },
};

t.test('transient failures are told from lasting ones by what programs and servers say', async (t) => {
  for (const [name, cause] of Object.entries(transient)) t.equal(isTransient(cause), true, name);
  for (const [name, cause] of Object.entries(lasting)) t.equal(isTransient(cause), false, name);
});
