import { getOrAdd } from '../../base/maps.js';
import type { ManifestService } from '../manifest/manifest.js';
import { templatesOf, textsOf } from '../template/template-texts.js';

/** Asked for each report, and templates are long. */
const known = new WeakMap<ManifestService, boolean>();

/** Whether the service's templates use a certificate's `crl` or `crlFile`. Only they get that list. */
export function usesCrl(service: ManifestService): boolean {
  if (service.certificates === undefined) return false;
  return getOrAdd(known, service, () =>
    [...textsOf([service.variables, service.steps, service.process], [])].some(({ text }) =>
      /\bcrl(File)?\b/.test(templatesOf(text)),
    ),
  );
}
