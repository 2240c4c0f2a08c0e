import { isExported, type LogPolicy, type LogSource, samplingDefaults } from '@shoal/common';

/** Sentences about the lines of these sources that the controller doesn't get. */
export function logNotes(
  service: string,
  policy: LogPolicy,
  sources: readonly Pick<LogSource, 'source' | 'traffic'>[],
): string[] {
  const { sample, otlp } = policy;
  const stored = sources.filter(({ source }) => !isExported(policy, source));
  const notes: string[] = [];
  if (otlp !== undefined && stored.length < sources.length) {
    const which = otlp.sources === undefined ? '' : ` (${otlp.sources.join(', ')})`;
    notes.push(
      `Logs of ${service}${which} go to the collector at ${new URL(otlp.url).host}. Search new lines there.`,
    );
  }
  if (sample !== undefined && stored.some(({ traffic }) => traffic !== undefined)) {
    const { share, slowerThan, statusFrom } = { ...samplingDefaults, ...sample };
    notes.push(
      `The access log of ${service} is sampled: it keeps requests with status ${statusFrom} or higher, those slower than ${slowerThan}, and ${share} of the rest.`,
    );
  }
  return notes;
}
