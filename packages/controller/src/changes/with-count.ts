import { meantOrKnown, parseSpecAsync, ShoalError, type SpecWords, setInSpecYaml } from '@shoal/common';
import type { SpecText } from './spec-reader.js';

/**
 * The text of a spec with another count for one service. Comments and layout stay.
 * @throws ShoalError `not_found`, or `failed_precondition` if the service has no count of its own
 */
export async function withCount(
  { spec: text, file }: SpecText,
  name: string,
  count: number,
): Promise<string> {
  const spec = await parseSpecAsync(text, file);
  const service = Object.hasOwn(spec.services, name) ? spec.services[name] : undefined;
  if (service === undefined) {
    const meant = meantOrKnown(name, Object.keys(spec.services));
    throw new ShoalError('service-unknown', `There is no service "${name}"${meant}`);
  }
  const hint = ({ apply }: SpecWords) =>
    `Write "count: ${count}" into services.${name} of your spec, and ${apply} it.`;
  if (service.count === undefined)
    throw new ShoalError('service-not-scalable', `Service ${name} has no count: it runs on all its nodes`, {
      hint,
    });
  const edited = await setInSpecYaml(text, [{ op: 'set', path: ['services', name, 'count'], value: count }]);
  if (edited !== undefined) return edited.text;
  throw new ShoalError('service-not-scalable', `YAML anchors prevent changing only the count of ${name}`, {
    hint,
  });
}
