import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { useChoice, useParameter } from '../../data/state/parameter.js';
import { location, setParameter } from '../../data/state/router.js';
import { useStore } from '../../data/state/store.js';
import { wideScreen } from '../../data/state/wide-screen.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Loading, Section } from '../../ui/page.js';
import { Segments } from '../../ui/segments.js';
import { Time } from '../../ui/text.js';
import { MapGraph } from './map-graph.js';
import { MapTable } from './map-table.js';
import { select } from './selection.js';
import { type LiveTopology, useTopology } from './use-topology.js';

const modes = [
  { value: 'graph', label: 'Graph' },
  { value: 'table', label: 'Table' },
] as const;

interface MapPanelProps {
  readonly topology: LiveTopology;
  /** Shows only the paths through this service. */
  readonly service?: string;
}

/** The live map, as a graph or a table. The address keeps the choice, the search and the open groups. */
export function MapPanel({ topology, service }: MapPanelProps): JSX.Element {
  const { data, error, isStale, receivedAt } = topology;
  const { path, query } = useStore(location);
  const [mode, setMode] = useChoice('map', useStore(wideScreen) ? ['graph', 'table'] : ['table', 'graph']);
  const [search, setSearch] = useParameter('find');
  const groups = query.getAll('group');
  const selection = useMemo(() => data && select(data, { service, search, groups }), [data, service, query]);
  const find = (text: string) => {
    if (groups.length > 0) setParameter('group', '');
    setSearch(text);
  };
  const controls = (
    <div class="filters">
      {(groups.length > 0 || search !== '') && (
        <button type="button" class="button small" onClick={() => find('')}>
          Show the whole map
        </button>
      )}
      {service === undefined && (
        <input
          type="search"
          aria-label="Find on the map"
          placeholder="Host or service"
          spellcheck={false}
          autocomplete="off"
          value={search}
          onInput={(event) => find(event.currentTarget.value)}
        />
      )}
      {!selection?.needsTable && <Segments label="Show as" choices={modes} value={mode} onChange={setMode} />}
    </div>
  );
  const content = () => {
    if (data === undefined || selection === undefined) return !error && <Loading what="the map" />;
    if (selection.rows.length === 0)
      return (
        <p class="empty">{service ? 'This service isn’t on the map yet.' : 'Nothing on the map matches.'}</p>
      );
    if (mode === 'table' || selection.needsTable) return <MapTable view={data} vertices={selection.rows} />;
    return (
      <MapGraph
        map={selection.map}
        faults={data.faults}
        chosen={selection.chosen}
        isBrief={service !== undefined}
        groupPath={(id) => `${path}?${new URLSearchParams([...query, ['group', id]])}`}
      />
    );
  };
  return (
    <Section title="Map" class={isStale ? 'map stale' : 'map'} aside={controls}>
      {error !== undefined && <ErrorNotice error={error} />}
      {isStale && data !== undefined && (
        <p role="status">
          <strong>This map is outdated.</strong> It was received <Time at={receivedAt} />.
        </p>
      )}
      {content()}
      <p class="hint">
        Links show the last minute: requests, p95 latency, errors. An instance leads to its logs.
      </p>
    </Section>
  );
}

/** Where a service's requests come from, and what it needs. */
export function ServiceMap({ service }: { service: string }): JSX.Element {
  return <MapPanel topology={useTopology()} service={service} />;
}
