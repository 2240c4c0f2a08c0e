import type { ShoalErrorJson } from '../../base/errors/shoal-error.js';

/** The body of every failed request. docs/reference/errors.md lists the reasons. */
export interface ErrorView {
  readonly error: ShoalErrorJson;
}
