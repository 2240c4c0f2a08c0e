import { formatPath } from '../../base/config/describe-mistake.js';
import { commentTraces } from '../../base/config/misread-json.js';
import { checkJson, type YamlDocument } from '../../base/config/yaml-document.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';

/**
 * Refuses misread JSON, unless the same service already runs with it: one team's mistake must not block the others.
 * @throws ShoalError like `checkJson`
 */
export function checkNewJson(spec: Spec, running: readonly Spec[], document: YamlDocument): void {
  if (document.misreadJson().length === 0) return;
  const services = Object.entries(spec.services).map(([name, service]) => ({
    now: JSON.stringify(service),
    before: running.map(({ services }) => JSON.stringify(services[name] ?? {})),
  }));
  checkJson(document, (found) => {
    const count = (json: string): number => json.split(JSON.stringify(found)).length - 1;
    return services.some(({ now, before }) => count(now) > Math.max(0, ...before.map(count)));
  });
}

const tracesIn = memoizeByIdentity((service: ServiceSpec) => [...commentTraces(service)]);

/** A warning for each service in which a comment of JSON has become part of a key or a value. */
export function swallowedKeyWarnings({
  services,
}: Pick<Spec, 'services'>): { service: string; text: string }[] {
  return Object.entries(services).flatMap(([service, definition]) => {
    const places = tracesIn(definition).map(({ path, key }) =>
      key === undefined ? formatPath(path) : `"${key}" in ${formatPath(path)}`,
    );
    if (places.length === 0) return [];
    const more = places.length > 3 ? `, and ${places.length - 3} more` : '';
    const text = `${service} has settings that may have no effect, because a // or /* comment was read as part of them: ${places.slice(0, 3).join(', ')}${more}. Remove the comments from the spec`;
    return { service, text };
  });
}
