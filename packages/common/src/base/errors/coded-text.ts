import { failureTexts } from './failure-texts.js';

export type FailureCode = keyof typeof failureTexts;

/** How a change is made. Advice differs by it. */
export type Workflow = 'apply' | 'git' | 'maintenance';

/** One statement about a failure, for programs. */
export interface FailurePart {
  /** See docs/reference/failures.md. Newer agents may send others. */
  readonly code: string;
  readonly args: Readonly<Record<string, string>>;
}

/** A failure as codes, and as the sentence that they make for the workflow `apply`. */
export interface CodedText {
  readonly message: string;
  /** The root cause first, then what followed from it, and advice. */
  readonly parts: FailurePart[];
}

/** A failure as an agent has sent it. Without parts, there is only the text. */
export interface MaybeCoded {
  readonly message: string;
  readonly parts?: readonly FailurePart[];
}

/** The failure that a text quotes. */
export interface QuotedFailure {
  /** The quote, exactly as it is in the text. */
  readonly message: string;
  /** The root cause first. Long arguments are cut. */
  readonly parts: readonly FailurePart[];
}

/** A text that may quote a failure, such as that of an event. */
export interface Quoting {
  readonly text: string;
  readonly failure?: QuotedFailure;
}

type NamesIn<Text> = Text extends { readonly apply: infer Usual }
  ? NamesIn<Usual>
  : Text extends `${string}{${infer Name}}${infer Rest}`
    ? Name | NamesIn<Rest>
    : never;
type Names<Code extends FailureCode> = NamesIn<(typeof failureTexts)[Code]>;

/** Makes a failure from its code. A code whose text has `{cause}` adds to another failure. */
export function coded<Code extends FailureCode>(
  code: Code,
  values: Readonly<Record<Exclude<Names<Code>, 'cause'>, string | number>>,
  ...[cause]: 'cause' extends Names<Code> ? [cause: MaybeCoded] : []
): CodedText {
  const args = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
  const before =
    cause === undefined ? [] : (cause.parts ?? [{ code: 'other', args: { detail: cause.message } }]);
  return {
    message: wordPart(cause?.message ?? '', { code, args }, 'apply'),
    parts: [...before, { code, args }],
  };
}

/** Whether one of a failure's parts has this code. */
export function hasCode({ parts = [] }: MaybeCoded, code: FailureCode): boolean {
  return parts.some((part) => part.code === code);
}

/** The sentence for these parts; undefined if there are none, or if this version doesn't know one of them. */
export function wordParts(
  parts: readonly FailurePart[] = [],
  workflow: Workflow = 'apply',
): string | undefined {
  if (parts.length === 0 || !parts.every(({ code }) => Object.hasOwn(failureTexts, code))) return undefined;
  return parts.reduce((cause, part) => wordPart(cause, part, workflow), '');
}

function wordPart(cause: string, { code, args }: FailurePart, workflow: Workflow): string {
  const texts = failureTexts[code as FailureCode];
  const text = typeof texts === 'string' ? texts : texts[workflow];
  const before = text.includes('{cause}.') ? cause.replace(/\.$/, '') : cause;
  return text.replace(/\{(\w+)\}/g, (_, name: string) => (name === 'cause' ? before : (args[name] ?? '')));
}
