import { keyOf } from './primary-tag.js';

/** More would push the node's services out of its tags. */
const mostServices = 6;
const everyService = '*';

/** The tag `cut`: digests of the names of the services that reach no primary, or `*` for many. None without such services. */
export function cutOffTag(services: readonly string[]): Readonly<Record<string, string>> {
  if (services.length === 0) return {};
  return { cut: services.length > mostServices ? everyService : services.map(keyOf).join() };
}

/** Whether a member says that the service may not reach one of its primaries there. */
export function isCutOff({ cut = '' }: Readonly<Record<string, string>>, service: string): boolean {
  return cut === everyService || cut.split(',').includes(keyOf(service));
}
