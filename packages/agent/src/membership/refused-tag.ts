import { keyOf } from './primary-tag.js';

/** More would push the node's services out of its tags. */
const mostServices = 6;

/** The tag `ref`: digests of the names of the services that run a refused version. None without such services. */
export function refusedTag(services: readonly string[]): Readonly<Record<string, string>> {
  return services.length === 0 ? {} : { ref: services.slice(0, mostServices).map(keyOf).join() };
}

/** Whether a member says that its version of the service was refused. */
export function runsRefused(tags: Readonly<Record<string, string>>, service: string): boolean {
  return tags['ref']?.split(',').includes(keyOf(service)) ?? false;
}
