import { listed } from '../base/text/listed.js';

/** Explains `missing` of an answer. `what`: a plural, such as `log lines`. */
export function missingHistoryText(controllers: readonly string[], what: string): string {
  const [subject, pronoun] = controllers.length === 1 ? ['Controller', 'it'] : ['Controllers', 'they'];
  return `${subject} ${listed(controllers, 5)} did not answer, so the ${what} that ${pronoun} received are missing.`;
}

/** Explains `trafficSince` of a service. */
export const newLeaderText =
  'The leading controller has just changed. Traffic figures cover less than a minute, and can take 10 seconds to appear.';
