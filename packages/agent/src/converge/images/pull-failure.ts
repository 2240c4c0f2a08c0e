import { coded } from '@shoal/common';
import type { CommandResult } from '../../host/command.js';
import { StepError, TransientError } from '../../host/step-error.js';
import { noRoom } from './disk-guard.js';
import { ownArchitecture } from './podman.js';

/** The network, DNS, an overloaded registry, or a clock that is behind. */
const away =
  /connection (refused|reset|timed out)|i\/o timeout|handshake timeout|deadline exceeded|no route to host|network is unreachable|server misbehaving|temporary failure|stream error|toomanyrequests|too many requests|status[^:]*:? (408|429|5\d\d)\b|current time \S+ is before/i;

/** Problems that somebody has to fix, by podman's words. */
const lasting: readonly (readonly [RegExp, string])[] = [
  [
    /unauthorized|authentication required|invalid username|resource is denied|\bdenied: |status[^:]*:? 40[13]\b/i,
    'the registry refused the login. Check its user name and password, and that the image exists',
  ],
  [/manifest unknown|name unknown|blob unknown|status[^:]*:? 404\b/i, "the registry doesn't have it"],
  [
    /no image found in (manifest list|image index)/,
    `it isn't built for this host's architecture, ${ownArchitecture}`,
  ],
  [
    /x509: /,
    `the registry's certificate isn't trusted. Set the registry's "ca" to the certificate of its authority`,
  ],
  [
    /HTTP response to HTTPS client/,
    `the registry uses plain HTTP. To allow that, set the registry's "insecure"`,
  ],
  [/no such host/, "this host can't resolve the registry's name"],
  [/Digest did not match/, "a layer doesn't match its digest"],
];

/** Explains why `podman pull` failed. Temporary causes give a TransientError. */
export function pullFailure(
  image: string,
  { lines, timedOut }: Pick<CommandResult, 'lines' | 'timedOut'>,
): StepError {
  // Warnings before the error are about earlier tries.
  const at = lines.findLastIndex((line) => line.startsWith('Error: '));
  const last = lines.slice(at < 0 ? -1 : at);
  const text = last.join('\n');
  const failed = coded('image-pull-failed', { image });
  const because = (detail: string) => coded('detail', { detail }, failed);
  if (/no space left|quota exceeded/i.test(text)) return noRoom(image, 'the disk is full');
  if (timedOut) return new TransientError(because('it took too long'), last);
  if (/\bEOF\b/.test(text)) return new TransientError(because('the download was cut short'), last);
  if (away.test(text)) return new TransientError(because('the registry is unreachable or overloaded'), last);
  const [, cause] = lasting.find(([words]) => words.test(text)) ?? [];
  return new StepError(cause === undefined ? failed : because(cause), last);
}
