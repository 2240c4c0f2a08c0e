import type { TopologyInstance, TopologyVertex } from '@shoal/common';
import type { JSX } from 'preact';
import { formatNumber } from '../../data/lib/format.js';
import { logsPath } from '../../data/state/router.js';
import { Icon } from '../../ui/icon.js';
import { Link } from '../../ui/link.js';
import { healthLooks } from '../services/badges.js';
import { addCounts, healths, instanceLook, total } from './looks.js';

/** The instances of a service in at most `lines` lines. If they don't fit, the last line counts the less urgent ones. */
export function InstanceList({ vertex, lines }: { vertex: TopologyVertex; lines: number }): JSX.Element {
  const { name, instances, counts } = vertex;
  const named =
    total(counts) <= lines ? instances : instances.toSorted((a, b) => rank(a) - rank(b)).slice(0, lines - 1);
  const rest = addCounts([counts, ...named.map(({ health }) => ({ [health]: -1 }))]);
  return (
    <div class="map-instances">
      {named.map((instance) => (
        <Instance key={instance.node} service={name} instance={instance} />
      ))}
      <InstanceCounts counts={rest} isRest={named.length > 0} />
    </div>
  );
}

function rank({ health, primary, state, rollout }: TopologyInstance): number {
  const isChanging = rollout === 'offered' || rollout === 'undoing' || state !== 'serving';
  return [health === 'failing', primary, isChanging, health !== 'healthy', true].indexOf(true);
}

function Instance({ service, instance }: { service: string; instance: TopologyInstance }): JSX.Element {
  const { node, primary, reason } = instance;
  const { tone, icon, word } = instanceLook(instance);
  const isPlain = word === 'healthy';
  return (
    <Link to={logsPath(service, node)} class={`map-line tone-${tone}`}>
      <Icon name={icon} class={icon === 'sync' ? 'turning' : ''} />
      <span class="map-text" title={`${node}: ${reason || word}. Click for its logs.`}>
        {node}
      </span>{' '}
      {primary && (
        <span class="map-primary" title="Primary: it takes the writes">
          <Icon name="star" />
          <span class={isPlain ? '' : 'visually-hidden'}>primary</span>
        </span>
      )}{' '}
      <span class={isPlain ? 'visually-hidden' : 'map-state'}>{word}</span>
    </Link>
  );
}

interface InstanceCountsProps {
  readonly counts: TopologyVertex['counts'];
  /** Others are named above it. */
  readonly isRest?: boolean;
}

/** The number of instances by health, on one line. */
export function InstanceCounts({ counts, isRest = false }: InstanceCountsProps): JSX.Element | null {
  const found = healths.filter((health) => (counts[health] ?? 0) > 0);
  if (found.length === 0) return null;
  return (
    <div class="map-line map-counts">
      {found.map((health, index) => (
        <span key={health} class={`tone-${healthLooks[health].tone}`} title={`Instances: ${health}`}>
          <Icon name={healthLooks[health].icon} /> {formatNumber(counts[health] ?? 0)}
          {isRest && found.length === 1 && ' more'}
          <span class={index === 0 && found.length < 3 ? '' : 'visually-hidden'}> {health} </span>
        </span>
      ))}
    </div>
  );
}
