import type { ServiceView, TrafficFigures } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { formatRate } from '../../data/lib/format.js';
import { uniqueNames } from '../../data/lib/names.js';
import { servicePath } from '../../data/state/router.js';
import { Link } from '../../ui/link.js';
import { ErrorRate } from '../traffic/traffic-table.js';
import { addTraffic, type BackendGroup } from './group-backends.js';
import { memberWords } from './service-state.js';

interface ServiceFlowProps {
  readonly service: ServiceView;
  /** The service's nodes, as load balancers see them. */
  readonly front: readonly BackendGroup[];
  /** The servers that the service sends requests to. */
  readonly behind: readonly BackendGroup[];
}

/** The way of the requests: through which load balancers they come, and where they go. */
export function ServiceFlow({ service, front, behind }: ServiceFlowProps): JSX.Element {
  const balancers = uniqueNames(front.map(({ balancer }) => balancer));
  const up = behind.filter(({ state }) => state === 'up' || state === 'unknown').length;
  return (
    <ol class="flow" aria-label="Way of the requests">
      <li>
        {balancers.length === 0 && <Stop title="Clients" note="no load balancer of this cluster" />}
        {balancers.map((name) => (
          <Stop
            key={name}
            title={<Link to={servicePath(name)}>{name}</Link>}
            note="load balancer"
            traffic={addTraffic(front.filter((one) => one.balancer === name).map((one) => one.traffic))}
          />
        ))}
      </li>
      <li>
        <Stop
          title={service.name}
          note={memberWords(service.members)}
          traffic={service.hasTraffic ? service.traffic : undefined}
          current
        />
      </li>
      {behind.length > 0 && (
        <li>
          <Stop
            title="Backends"
            note={`${up} of ${behind.length} healthy`}
            traffic={addTraffic(behind.map((one) => one.traffic))}
          />
        </li>
      )}
    </ol>
  );
}

interface StopProps {
  readonly title: ComponentChildren;
  readonly note: string;
  readonly traffic?: TrafficFigures | undefined;
  readonly current?: boolean;
}

function Stop({ title, note, traffic, current = false }: StopProps): JSX.Element {
  return (
    <div class={current ? 'stop current' : 'stop'}>
      <strong>{title}</strong>
      <span class="hint">{note}</span>
      {traffic !== undefined && (
        <span>
          {formatRate(traffic.perSecond)}, errors <ErrorRate figures={traffic} />
        </span>
      )}
    </div>
  );
}
