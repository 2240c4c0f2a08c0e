import { keyOf } from './primary-tag.js';

/** More would push the node's services out of its tags. */
const mostServices = 12;

/** The tag `vote`: digests of the names of the services for which the node only votes. None without such services. */
export function voterTag(services: readonly string[]): Readonly<Record<string, string>> {
  return services.length === 0 ? {} : { vote: services.slice(0, mostServices).map(keyOf).join() };
}

/** A member's services without those for which it only votes. */
export function withoutVotes<T>(
  services: Readonly<Record<string, T>>,
  tags: Readonly<Record<string, string>>,
): Readonly<Record<string, T>> {
  const keys = tags['vote']?.split(',');
  if (keys === undefined) return services;
  return Object.fromEntries(Object.entries(services).filter(([name]) => !keys.includes(keyOf(name))));
}
