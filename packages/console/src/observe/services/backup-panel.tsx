import { dataRows, noBackupText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { cluster } from '../../data/state/cluster.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { useStore } from '../../data/state/store.js';
import { DrillButton, DrillCell } from '../../nodes/backups/drill-cell.js';
import { type Fact, FactList } from '../../ui/fact-list.js';
import { Section } from '../../ui/page.js';
import { Time } from '../../ui/text.js';

/** A service's last backup and drill, and the drills of databases in which it was tried. */
export function BackupPanel({ service }: { service: string }): JSX.Element | null {
  const status = useStore(cluster, (state) => state.status);
  const mayDrill = may(useRights().role, 'operator');
  const rows = status ? dataRows(status) : [];
  const own = rows.find((row) => row.service === service && row.state !== 'unmanaged');
  const facts: Fact[] = [];
  if (own !== undefined)
    facts.push(
      ['last backup', <Time key="backup" at={own.lastAt} none={noBackupText(own.state)} />],
      ['last drill', <DrillCell key="drill" row={own} />],
    );
  for (const row of rows) {
    const isTried = row.drill?.last?.applications.some((one) => one.service === service);
    if (row.service === null || row === own || !isTried) continue;
    facts.push([`drill of ${row.service}`, <DrillCell key={row.service} row={row} />]);
  }
  if (facts.length === 0) return null;
  return (
    <Section title="Backups" aside={own && mayDrill && <DrillButton row={own} />}>
      <FactList facts={facts} />
    </Section>
  );
}
