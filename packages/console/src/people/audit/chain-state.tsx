import type { AuditStatus } from '@shoal/common';
import type { JSX } from 'preact';
import { CopyButton } from '../../ui/copy-button.js';
import { Notice } from '../../ui/notice.js';
import { Time } from '../../ui/text.js';

/** The result of the chain's last check, and the state of syslog. Only a current check shows that it is intact. */
export function ChainState(props: { status: AuditStatus; isChecking: boolean }): JSX.Element {
  const { check, syslog } = props.status;
  if (check === null || (props.isChecking && check.problems.length === 0))
    return <Notice tone="busy" title="Checking the audit log…" />;
  const { problems, accepted, entries, head, at } = check;
  if (problems.length > 0) {
    return (
      <Notice tone="bad" title="The audit log is damaged.">
        <ul class="problems">
          {problems.map(({ text }) => (
            <li key={text}>{text}.</li>
          ))}
        </ul>
        <p>
          Compare it with your syslog server or a backup. When you know the cause, run{' '}
          <code>shoal audit accept --reason TEXT</code>.
        </p>
      </Notice>
    );
  }
  return (
    <Notice
      tone="good"
      title={accepted === 0 ? 'The audit log is intact.' : 'The audit log has no new problems.'}
    >
      <p>
        {entries === 1 ? '1 entry' : `${entries} entries`} checked <Time at={at} />.
        {accepted > 0 && ` Accepted problems: ${accepted}.`}
        {syslog !== null && ` Entries waiting for ${syslog.url}: ${syslog.pending}.`}
      </p>
      {entries > 0 && (
        <p class="audit-head audit-text">
          Head: <code>{head}</code> <CopyButton text={head} label="Copy head" />
        </p>
      )}
    </Notice>
  );
}
