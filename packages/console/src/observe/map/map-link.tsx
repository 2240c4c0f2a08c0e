import type { TrafficFigures } from '@shoal/common';
import type { JSX } from 'preact';
import { formatLatency } from '../../data/lib/format.js';
import { isFailing } from '../traffic/failing.js';
import { ErrorRate } from '../traffic/traffic-table.js';
import type { CardLink } from './grouping.js';
import type { Curve } from './layout.js';
import { shortRate } from './looks.js';

interface MapLinkProps {
  readonly link: CardLink;
  readonly curve: Curve;
  /** A problem spreads along it. */
  readonly leadsToCause: boolean;
  readonly isPointedAt: boolean;
}

/** An arrow with its figures. More requests make it wider. */
export function MapLink({ link, curve, leadsToCause, isPointedAt }: MapLinkProps): JSX.Element {
  const { kind, isPartial } = link;
  const traffic = link.traffic ?? link.connections;
  const rate = traffic?.perSecond ?? 0;
  const isBad = leadsToCause || (traffic !== undefined && isFailing(traffic));
  const classes = ['map-link', rate > 0 && 'busy', isBad && 'bad', isPointedAt && 'pointed'];
  return (
    <div class={classes.filter(Boolean).join(' ')} aria-hidden="true">
      <svg aria-hidden="true" stroke-width={Math.min(5, 1.5 + Math.log10(1 + rate) * 0.8).toFixed(1)}>
        <path d={curve.line} class={traffic === undefined ? 'map-wire unmeasured' : 'map-wire'} />
        {rate > 0 && <path d={curve.line} class="map-flow" />}
        <path d={curve.arrow} class="map-arrow" />
      </svg>
      {(traffic !== undefined || kind === 'auth') && (
        <div class="map-label" style={{ left: `${curve.label.x}px`, top: `${curve.label.y}px` }}>
          {traffic === undefined ? (
            'login'
          ) : (
            <LinkFigures traffic={traffic} isPartial={isPartial} isTcp={!link.traffic} />
          )}
        </div>
      )}
    </div>
  );
}

/** Requests, latency and errors of a link. `isTcp`: `traffic` counts connections. */
export function LinkFigures({
  traffic,
  isPartial,
  isTcp,
}: {
  traffic: TrafficFigures;
  isPartial?: boolean;
  isTcp?: boolean;
}): JSX.Element {
  const { requests, perSecond, p95 } = traffic;
  if (requests === 0 && !isPartial) return <span>{isTcp ? 'TCP' : 'idle'}</span>;
  return (
    <>
      <span>
        <b>
          {isPartial && '≥'}
          {shortRate(perSecond)}
        </b>
        {isTcp && ' TCP'}
        {p95 !== null && ` ${p95 < 0.001 ? '<1 ms' : formatLatency(Number(p95.toPrecision(2)))}`}
      </span>{' '}
      <span>
        <ErrorRate figures={traffic} /> errors
      </span>
    </>
  );
}
