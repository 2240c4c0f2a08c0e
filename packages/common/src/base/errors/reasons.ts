import { agentReasons } from './reasons/agent-reasons.js';
import { apiReasons } from './reasons/api-reasons.js';
import { cliReasons } from './reasons/cli-reasons.js';
import { commonReasons } from './reasons/common-reasons.js';
import { controllerReasons } from './reasons/controller-reasons.js';
import { hostReasons } from './reasons/host-reasons.js';
import type { ErrorCode } from './shoal-error.js';

/**
 * The stable name of an error's cause, such as `node-unknown`. `npm run gen` lists all in docs/reference/errors.md,
 * each with its docstring, which must be one line.
 */
export type ErrorReason =
  | keyof typeof agentReasons
  | keyof typeof apiReasons
  | keyof typeof cliReasons
  | keyof typeof commonReasons
  | keyof typeof controllerReasons
  | keyof typeof hostReasons;

/** The error code of each cause. */
export const errorReasons: Readonly<Record<ErrorReason, ErrorCode>> = {
  ...commonReasons,
  ...controllerReasons,
  ...apiReasons,
  ...agentReasons,
  ...hostReasons,
  ...cliReasons,
};
