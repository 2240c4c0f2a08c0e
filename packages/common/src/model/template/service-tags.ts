import { createHash } from 'node:crypto';
import { drainingOfTags, servicesOfTags } from './serving.js';

type Tags = Readonly<Record<string, string>>;

/** Most services that a spec can put on one node. */
export const mostServicesOnNode = 200;

/**
 * The gossip tag for services that don't all fit into `svc` and `drain`: `DIGEST:STATES`. The digest identifies the
 * sorted list of names, which members ask each other for. Each character of the states describes two services.
 */
export const allServicesTag = 'all';

/** A service in the tags. `mark`: h healthy, u unhealthy, ? unknown. */
export interface TaggedService {
  readonly name: string;
  readonly mark: string;
  readonly isDraining: boolean;
}

const marks = 'hu?';
/** Each mark with and without a drain. Two services are one digit of base 36. */
const states = 2 * marks.length;

/** Whether these names may not all fit into the tag `svc`, beside the other tags. */
export function mayOverflowTags(names: readonly string[]): boolean {
  return names.reduce((bytes, name) => bytes + name.length + ':h,'.length, 0) > 250;
}

/** Identifies a sorted list of names. */
export function digestOfNames(names: readonly string[]): string {
  return createHash('sha256').update(names.join()).digest('base64url').slice(0, 12);
}

/** The value of `allServicesTag`. */
export function packServices(services: readonly TaggedService[]): string {
  const sorted = services.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const codes = sorted.map(({ mark, isDraining }) => 2 * marks.indexOf(mark) + Number(isDraining));
  const digits = codes.flatMap((code, at) =>
    at % 2 === 0 ? (code * states + (codes[at + 1] ?? 0)).toString(36) : [],
  );
  return `${digestOfNames(sorted.map(({ name }) => name))}:${digits.join('')}`;
}

/** The digest of the names that `withAllServices` needs; undefined: the tags need none. */
export function namesDigestOf(tags: Tags): string | undefined {
  return tags[allServicesTag]?.split(':')[0];
}

/** The tags with complete `svc` and `drain`. `names`: the list that belongs to their digest. */
export function withAllServices(tags: Tags, names: readonly string[]): Tags {
  const digits = tags[allServicesTag]?.split(':')[1] ?? '';
  const services = names.map((name, at) => {
    const pair = Number.parseInt(digits.charAt(at >> 1), 36);
    const code = at % 2 === 0 ? Math.floor(pair / states) : pair % states;
    return { name, mark: marks[code >> 1] ?? '?', isDraining: code % 2 === 1 };
  });
  return withServices(tags, services);
}

/** While the names are unknown: the tags, with those services that they leave out as they were `before`. */
export function withFormerServices(tags: Tags, before: Tags): Tags {
  const services = [...taggedServices(before), ...taggedServices(tags)];
  return withServices(tags, [...new Map(services.map((service) => [service.name, service])).values()]);
}

/** Replaces `svc` and `drain`. A `drain` of `*` stays. */
export function withServices(tags: Tags, services: readonly TaggedService[]): Tags {
  const { drain: former, ...rest } = tags;
  const drain =
    former === '*' ? former : services.flatMap(({ name, isDraining }) => (isDraining ? name : [])).join();
  return {
    ...rest,
    ...(drain === '' ? {} : { drain }),
    svc: services.map(({ name, mark }) => `${name}:${mark}`).join(),
  };
}

function taggedServices(tags: Tags): TaggedService[] {
  const draining = drainingOfTags(tags);
  return Object.entries(servicesOfTags(tags)).map(([name, health]) => ({
    name,
    mark: healthMark(health),
    isDraining: draining.includes(name),
  }));
}

/** The mark of a health in the tag `svc`. */
export function healthMark(health: string): string {
  return health === 'healthy' ? 'h' : health === 'unhealthy' ? 'u' : '?';
}
