import {
  type AppliedCommit,
  formatProblem,
  type GitCommits,
  type GitSourceView,
  lengthOfTime,
  type RevisionCommit,
  rightsText,
} from '@shoal/common';
import { noticeLine } from './notice-line.js';
import { ago, type Palette, printable } from './text.js';

/** `1a2b3c4 Raise the limit (Ann Lee)`. */
export function commitText({ id, subject, author }: RevisionCommit): string {
  return printable(`${id.slice(0, 7)} ${subject} (${author})`);
}

function appliedText({ commit, revision }: AppliedCommit): string {
  return `${commitText(commit)}, revision ${revision}`;
}

/** Labelled lines, as in `shoal status`. Those without a text are left out. */
function labelled(lines: readonly (readonly [string, string | null | false])[]): string[] {
  return lines.flatMap(([label, text]) => (text ? `${label.padEnd(12)}${printable(text)}` : []));
}

/** The commit that runs, the one that is being rolled out, and the one that waits. */
export function commitLines({ running, rollingOut, waiting, paused }: GitCommits): string[] {
  const more = paused?.cause === 'change' ? ', and changes by hand' : '';
  return labelled([
    ['commit', running === null ? 'none runs yet' : `running ${appliedText(running)}${more}`],
    ['', rollingOut && `rolling out ${appliedText(rollingOut)}`],
    ['', waiting && `waiting ${commitText(waiting.commit)}: ${waiting.reason}`],
  ]);
}

/** The text of `shoal git status`. */
export function gitSourceText(source: GitSourceView, paint: Palette): string {
  const { url, branch, folder, environment, hostKey, fetchedAt } = source;
  const when = `every ${lengthOfTime(source.intervalMs)}${source.hasWebhook ? ', and by webhook' : ''}`;
  const problems = (source.waiting?.problems ?? []).map((problem) => ['', formatProblem(problem)] as const);
  const lines = [
    ...labelled([
      ['repository', url],
      ['branch', branch],
      ['folder', folder],
      ['environment', environment],
      ['rights', `${rightsText(source)}${source.requiresSignature ? '; only signed commits' : ''}`],
      ['host key', hostKey && `${hostKey.fingerprint} (${hostKey.type})`],
      ['deploy key', source.deployKey],
      ['fetched', `${fetchedAt === null ? 'not yet' : ago(fetchedAt)}; ${when}`],
    ]),
    ...commitLines(source),
    ...source.notices.map((notice) =>
      noticeLine({ ...notice, actions: notice.actions.filter(({ code }) => code !== 'see') }, paint),
    ),
    // The notice has the first one.
    ...labelled(problems.length > 1 ? problems : []),
  ];
  return `${lines.join('\n')}\n`;
}
