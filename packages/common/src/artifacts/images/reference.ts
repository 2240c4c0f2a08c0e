/** The parts of an image's name, such as `quay.io/keycloak/keycloak:26.0`. */
export interface ImageReference {
  /** Host and port. Default: `docker.io`. */
  readonly registry: string;
  /** On `docker.io`, a single word gets the prefix `library/`. */
  readonly repository: string;
  /** `latest` if there is neither tag nor digest. */
  readonly tag?: string;
  /** `sha256:` and 64 hex digits. It wins over the tag. */
  readonly digest?: string;
}

/** For messages. */
export const imageReferenceExpected = 'an image such as quay.io/keycloak/keycloak:26.0 or nginx@sha256:...';

const hostPattern = /^(?:[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:]+\])(?::\d{1,5})?$/i;
const wordPattern = /^[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*$/;
const partsPattern = /^(.+?)(?::(\w[\w.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?$/;
const longestName = 255;

/** Parses a name as Docker does. Undefined if it isn't one. */
export function parseImageReference(text: string): ImageReference | undefined {
  const [, name = '', tag, digest] = (text.length > 2 * longestName ? null : partsPattern.exec(text)) ?? [];
  const [first = '', ...rest] = name.split('/');
  const hasHost = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');
  const words = hasHost ? rest : [first, ...rest];
  if (name.length > longestName || (hasHost && !hostPattern.test(first))) return undefined;
  if (!words.every((word) => wordPattern.test(word))) return undefined;
  const registry = hasHost && first !== 'index.docker.io' ? first : 'docker.io';
  const repository = (registry === 'docker.io' && words.length === 1 ? ['library', ...words] : words).join(
    '/',
  );
  if (digest === undefined) return { registry, repository, tag: tag ?? 'latest' };
  return { registry, repository, ...(tag === undefined ? {} : { tag }), digest };
}

/** The full name. Different spellings of a name give the same text. */
export function formatImageReference({ registry, repository, tag, digest }: ImageReference): string {
  return `${registry}/${repository}${tag === undefined ? '' : `:${tag}`}${digest === undefined ? '' : `@${digest}`}`;
}
