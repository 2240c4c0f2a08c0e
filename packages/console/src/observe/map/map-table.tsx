import type { TopologyEdge, TopologyFault, TopologyVertex, TopologyView } from '@shoal/common';
import { groupBy } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { formatNumber } from '../../data/lib/format.js';
import { visibleText } from '../../data/lib/names.js';
import { Icon } from '../../ui/icon.js';
import { Badge } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { causeRank } from './grouping.js';
import { InstanceList } from './instance-list.js';
import { kindLooks, rolloutLook, vertexLook } from './looks.js';
import { LinkFigures } from './map-link.js';
import { CauseLink, refusalText, VertexName } from './vertex-parts.js';

const firstRows = 10;
const furtherRows = 50;
const linksPerCell = 3;
const urgency = { failing: 0, affected: 1, unknown: 2, healthy: 2 };
/** There can be many more host names than services, so they come last. */
const kinds = ['balancer', 'service', 'database', 'external', 'entry'];

interface MapTableProps {
  readonly view: TopologyView;
  readonly vertices: readonly TopologyVertex[];
}

/** The map as a table: all causes, then what they affect, then the rest. */
export function MapTable({ view, vertices }: MapTableProps): JSX.Element {
  const [limit, setLimit] = useState(firstRows);
  const rankOfCause = causeRank(view);
  const faultOf = (vertex: TopologyVertex) => view.faults[rankOfCause(vertex)];
  const rank = (vertex: TopologyVertex) => rankOfCause(vertex) + urgency[vertex.health];
  const rows = vertices
    .toSorted((a, b) => rank(a) - rank(b) || kinds.indexOf(a.kind) - kinds.indexOf(b.kind))
    .filter(({ health }, index) => index < limit || health === 'failing');
  return (
    <>
      <Table
        caption="Map, with the traffic in the last minute"
        columns={columnsOf(view, faultOf)}
        rows={rows}
        rowKey={({ id }) => id}
        dataOf={(row) => ({
          'data-vertex': row.id,
          'data-health': row.health,
          'data-severity': faultOf(row)?.notice.severity ?? '',
        })}
      />
      {rows.length < vertices.length && (
        <button type="button" class="button small" onClick={() => setLimit(rows.length + furtherRows)}>
          Show more ({formatNumber(vertices.length - rows.length)} left)
        </button>
      )}
    </>
  );
}

function columnsOf(
  view: TopologyView,
  faultOf: (vertex: TopologyVertex) => TopologyFault | undefined,
): readonly Column<TopologyVertex>[] {
  const names = new Map(view.vertices.map(({ id, name }) => [id, name]));
  const links = (heading: string, far: 'from' | 'to'): Column<TopologyVertex> => {
    const edges = groupBy(view.edges, (edge) => (far === 'to' ? edge.from : edge.to));
    return {
      heading,
      class: ({ id }) => (edges.has(id) ? '' : 'cell-none'),
      cell: ({ id }) => <Links edges={edges.get(id) ?? []} nameOf={(edge) => names.get(edge[far]) ?? ''} />,
    };
  };
  return [
    { heading: 'Status', kind: 'status', cell: (vertex) => <Badge shown={vertexLook(vertex)} /> },
    {
      heading: 'Name',
      kind: 'name',
      cell: (vertex) => (
        <div class="user-text">
          <Icon name={kindLooks[vertex.kind].icon} /> <VertexName vertex={vertex} />
          <div class="hint map-detail">{visibleText(vertex.detail)}</div>
          {vertex.traffic !== undefined && vertex.kind !== 'entry' && (
            <div class="hint">
              <LinkFigures traffic={vertex.traffic} />
            </div>
          )}
        </div>
      ),
    },
    {
      heading: 'Instances',
      kind: 'text',
      cell: (vertex) => {
        const [fault, rollout] = [faultOf(vertex), rolloutLook([vertex])];
        return (
          <>
            {fault !== undefined && <CauseLink fault={fault} />}
            {rollout !== undefined && <Badge shown={rollout} />}
            <InstanceList vertex={vertex} lines={4} />
            {vertex.refused?.map(refusalText).map((text) => (
              <div key={text} class="map-refusal">
                {text}
              </div>
            ))}
          </>
        );
      },
    },
    links('From', 'from'),
    links('To', 'to'),
  ];
}

interface LinksProps {
  readonly edges: readonly TopologyEdge[];
  readonly nameOf: (edge: TopologyEdge) => string;
}

function Links({ edges, nameOf }: LinksProps): JSX.Element {
  return (
    <div class="map-neighbors">
      {edges.slice(0, linksPerCell).map((edge) => (
        <div key={`${edge.from} ${edge.to} ${edge.kind}`}>
          {visibleText(nameOf(edge))}{' '}
          <span class="hint">
            {edge.traffic !== undefined && <LinkFigures traffic={edge.traffic} />}
            {edge.traffic && edge.connections && ', '}
            {edge.connections !== undefined && <LinkFigures traffic={edge.connections} isTcp />}
          </span>
        </div>
      ))}
      {edges.length > linksPerCell && (
        <div class="hint">and {formatNumber(edges.length - linksPerCell)} more</div>
      )}
    </div>
  );
}
