import { memoizeByIdentity } from '../../base/memoize.js';
import type { ManifestService } from '../manifest/manifest.js';
import { templatesOf, textsOf } from '../template/template-texts.js';

/** Whether the service's templates use a certificate's `crl` or `crlFile`. Only they get that list. Each report asks. */
export const usesCrl: (service: ManifestService) => boolean = memoizeByIdentity(
  ({ certificates, variables, steps, process }) =>
    certificates !== undefined &&
    [...textsOf([variables, steps, process], [])].some(({ text }) =>
      /\bcrl(File)?\b/.test(templatesOf(text)),
    ),
);
