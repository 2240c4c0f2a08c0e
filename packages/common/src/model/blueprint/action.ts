import { parseDuration } from '../../base/config/duration.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import { ShoalError } from '../../base/errors/shoal-error.js';

/** A value that an operator gives to an action. */
export interface ActionParameter {
  readonly name: string;
  readonly description: string;
  /** `flag`: true or false. `file`: the command gets the path of the uploaded file. Default: `text`. */
  readonly type?: 'text' | 'flag' | 'file';
  /** The command's option for it, such as `--full`. Default: the value is an argument of its own. */
  readonly option?: string;
  /** Default: false. */
  readonly required?: boolean;
}

/** What operators can have a service do, such as a switchover. */
export interface ActionSummary {
  readonly name: string;
  readonly description: string;
  /** Default: none. */
  readonly parameters?: readonly ActionParameter[];
  /** The least role that may run it. Default: `operator`. */
  readonly role?: 'operator' | 'admin';
  /** Where it runs unless the caller names a node. `named`: the caller must. Default: `any`. */
  readonly node?: 'any' | 'primary' | 'named';
  /** What the caller must accept. The command then gets `--yes`. Default: nothing. */
  readonly confirm?: string;
  /** Without `--yes`, the command only shows what it would do. Default: false. */
  readonly previews?: boolean;
  /** What its standard input is, of any size. Default: it has none. */
  readonly input?: string;
  /** What its standard output is, of any size. The caller gets it unchanged. Default: lines of text. */
  readonly output?: string;
}

/** An action in a blueprint. */
export interface ActionDefinition extends ActionSummary {
  /** Templates. The parameters are added at the end. */
  readonly command: readonly string[];
  /** Secrets in its output aren't hidden. It needs the role `admin`. Default: false. */
  readonly revealsSecrets?: boolean;
  /**
   * Without `--yes`, only this exit code asks for the confirmation, and 0 means that the action has run without one.
   * It needs `previews`. Default: 0 and 1 both ask.
   */
  readonly previewExitCode?: number;
  /** Default `10m`. */
  readonly timeout?: string;
}

/** What a caller asks of an action. */
export interface ActionCall {
  readonly values: Readonly<Record<string, string>>;
  /** The path of the uploaded file; undefined: there is none. */
  readonly file: string | undefined;
  readonly isConfirmed: boolean;
}

/** The action that restores the newest backup into a copy, checks it, and removes it. */
export const drillAction = 'drill';
/** The actions of a database that start a sealed copy for applications, and that remove it. */
export const copyActions = { start: 'copy', remove: 'drop-copy' } as const;
/** Their exit codes for a copy that doesn't fit, and for nothing to copy. */
export const copyExitCodes = { noRoom: 75, notTried: 69 } as const;

/** Whether an action is one of those. They leave the service alone, so they run beside its other actions. */
export function isCopyAction(name: string): boolean {
  return name === drillAction || name === copyActions.start || name === copyActions.remove;
}

/** The longest time for an action's command, ms. */
export const longestActionMs: number = 24 * 3_600_000;

/** How long an action's command can take, ms. */
export function actionTimeoutMs({ timeout = '10m' }: Pick<ActionDefinition, 'timeout'>): number {
  return Math.min(parseDuration(timeout), longestActionMs);
}

/** Whether its standard input or output is a stream between the caller and the command. */
export function hasStream({ input, output }: ActionSummary): boolean {
  return (input ?? output) !== undefined;
}

/**
 * The words that follow an action's command. Controller and agent both check a call with it.
 * @throws ShoalError `action-parameter-invalid`, `action-unconfirmed`
 */
export function actionArguments(action: ActionSummary, { values, file, isConfirmed }: ActionCall): string[] {
  const { name, parameters = [], confirm, previews = false } = action;
  const invalid = (text: string) => new ShoalError('action-parameter-invalid', `Action ${name}: ${text}`);
  const names = parameters.flatMap((one) => (one.type === 'file' ? [] : one.name));
  const unknown = Object.keys(values).find((key) => !names.includes(key));
  if (unknown !== undefined) throw invalid(`unknown parameter "${unknown}"${meantOrKnown(unknown, names)}`);
  if (file !== undefined && names.length === parameters.length) throw invalid('it takes no file');
  const words = parameters.flatMap(({ name: key, description, type, option, required }) => {
    const value = type === 'file' ? file : Object.hasOwn(values, key) ? values[key] : undefined;
    if (value === undefined && required)
      throw invalid(`missing ${type === 'file' ? 'file' : `parameter "${key}"`}: ${description}`);
    if (value === undefined) return [];
    if (type === 'flag') {
      if (value !== 'true' && value !== 'false') throw invalid(`expected true or false as "${key}"`);
      return value === 'true' ? (option ?? `--${key}`) : [];
    }
    // Such a value could act as an option, such as --yes.
    if (!/^[^-\p{Cc}]\P{Cc}*$/u.test(value))
      throw invalid(`expected one line that doesn't begin with "-" as "${key}"`);
    return option === undefined ? value : [option, value];
  });
  if (confirm === undefined || (previews && !isConfirmed)) return words;
  if (isConfirmed) return [...words, '--yes'];
  throw new ShoalError('action-unconfirmed', `Action ${name} needs a confirmation: ${confirm}`, {
    hint: 'Add --yes, or in the API "confirmed": true.',
  });
}
