import type { LogLine } from '@shoal/common';
import type { LogView } from '@shoal/common/log-search';
import { logSourceTitle, logTypeOf } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { uniqueNames } from '../../data/lib/names.js';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { SelectFilter } from '../../ui/select-filter.js';

/** Changes some parts of the view. */
export type ChangeView = (change: Partial<LogView>) => void;

interface LogFiltersProps {
  readonly view: LogView;
  /** Their sources can be chosen too. */
  readonly lines: readonly LogLine[];
  readonly fixedNode: boolean;
  readonly onChange: ChangeView;
}

/** The usual sources in blueprints. */
const commonSources = ['access', 'error', 'journal', 'output'];

/** Selects node, service and log type. */
export function LogFilters({ view, lines, fixedNode, onChange }: LogFiltersProps): JSX.Element {
  const nodes = useStore(cluster, (state) => state.nodes);
  const shown = [...nodes.values()].filter(({ name }) => !fixedNode || name === view.node);
  const services = uniqueNames(shown.flatMap((node) => node.services.map(({ service }) => service)));
  const sources = useRef(new Set(commonSources)).current;
  for (const { source } of lines) sources.add(logTypeOf(source));
  return (
    <>
      {!fixedNode && (
        <SelectFilter
          label="Node"
          all="all nodes"
          value={view.node}
          values={uniqueNames(nodes.keys())}
          onChange={(node) => onChange({ node })}
        />
      )}
      <SelectFilter
        label="Service"
        all="all services"
        value={view.service}
        values={services}
        onChange={(service) => onChange({ service })}
      />
      <SelectFilter
        label="Log type"
        all="all log types"
        value={logTypeOf(view.source)}
        values={[...sources]}
        titleOf={logSourceTitle}
        onChange={(source) => onChange({ source })}
      />
    </>
  );
}
