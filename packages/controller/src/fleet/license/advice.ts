import { capitalized, type LicenseProblemView, type NoticeAction, noticeText } from '@shoal/common';

/** What to do about a license that isn't in use: `text` for a sentence, `actions` with commands. */
export function adviceOf(
  text: string,
  actions: readonly NoticeAction[] = [],
): Pick<LicenseProblemView, 'advice' | 'actions' | 'hint'> {
  const advice = capitalized(text);
  return { advice, actions, hint: noticeText({ text: advice, actions }) };
}
