import t from 'tap';
import { pullFailure } from './pull-failure.js';

const cases: readonly (readonly [string, RegExp, 'temporary'?])[] = [
  [
    'pinging container registry r:503: Get "https://r:503/v2/": dial tcp 10.0.0.1:503: connect: connection refused',
    /unreachable/,
    'temporary',
  ],
  [
    'reading manifest 1 in r/app: received unexpected HTTP status: 503 Service Unavailable',
    /overloaded/,
    'temporary',
  ],
  [
    'reading manifest 1 in r/app: toomanyrequests: You have reached your pull rate limit',
    /overloaded/,
    'temporary',
  ],
  [
    'writing blob: storing blob to file "/t/1": happened during read: unexpected EOF',
    /cut short/,
    'temporary',
  ],
  ['reading manifest 1 in r:503/app: manifest unknown: manifest unknown', /doesn't have it/],
  ['reading manifest 1 in r/app: unauthorized: authentication required', /refused the login/],
  [
    'reading manifest 1 in r/app: errors:\ndenied: requested access to the resource is denied',
    /refused the login/,
  ],
  [
    'choosing an image from manifest list: no image found in image index for architecture amd64',
    /architecture/,
  ],
  ['Get "https://r/v2/": x509: certificate signed by unknown authority', /"ca"/],
  ['Get "https://r/v2/": http: server gave HTTP response to HTTPS client', /"insecure"/],
  ['processing tar file(write /app: no space left on device): unexpected EOF', /not enough disk space/],
  ['mkdir /var/lib/containers: permission denied', /failed$/],
];

t.test("podman's errors are explained, and only temporary ones are retried", async (t) => {
  for (const [text, message, kind] of cases) {
    const lines = ['level=warning msg="Failed, retrying: connection reset"', ...`Error: ${text}`.split('\n')];
    t.match(
      pullFailure('r/app:1', { lines, timedOut: false }),
      { message, transient: kind === 'temporary' },
      text,
    );
  }
});
