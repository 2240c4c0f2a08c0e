import type { TopologyFault } from '@shoal/common';
import type { JSX } from 'preact';
import { visibleText } from '../../data/lib/names.js';
import { noticeParts } from '../../data/lib/notices.js';
import { Icon } from '../../ui/icon.js';
import { Link } from '../../ui/link.js';
import { Badge } from '../../ui/status.js';
import type { Card } from './grouping.js';
import { InstanceCounts, InstanceList } from './instance-list.js';
import type { Box, Size } from './layout.js';
import { addCounts, groupName, kindLooks, rolloutLook, shortRate, total, vertexLook } from './looks.js';
import { CauseLink, refusalText, VertexName } from './vertex-parts.js';

/** As in map.css, in pixels. */
const heights = { head: 34, line: 18, cause: 26, causeLine: 16 };
/** About as many fit on a line. */
const lettersPerLine = 20;

/** What a card shows below its name. */
function contentOf({ first, members, fault }: Card, isCompact: boolean): { detail: string; lines: number } {
  const instances = total(addCounts(members.map(({ counts }) => counts)));
  if (members.length > 1) {
    const names = members.slice(0, 12).map(({ name }) => name);
    return { detail: names.join(', '), lines: Math.min(instances, 1) };
  }
  const hasPrimary = first.instances.some(({ primary }) => primary);
  const least = 1 + Number(hasPrimary) + Number(fault !== undefined);
  const areAllListed = first.instances.length === instances;
  return {
    detail: isCompact ? '' : first.detail,
    lines: Math.min(instances, isCompact || !areAllListed ? least : 4),
  };
}

/** A figure in the text counts the same whatever its value, so that it can't move the map. */
function causeLines({ notice }: TopologyFault): number {
  const { length } = noticeParts(notice).what.replace(/\d[\d.]*/g, '00');
  return Math.min(3, Math.ceil(length / lettersPerLine));
}

/** The layout needs a card's size before the card is drawn. */
export function cardSize(card: Card, isCompact: boolean): Size {
  const { detail, lines } = contentOf(card, isCompact);
  const cause = card.fault === undefined ? 0 : heights.cause + causeLines(card.fault) * heights.causeLine;
  const more = Number(detail !== '') + Number(card.members.some(({ refused }) => refused));
  return { width: 188, height: heights.head + (lines + more) * heights.line + cause };
}

interface MapCardProps {
  readonly card: Card;
  readonly box: Box;
  /** Names only the primary and a failing instance. */
  readonly isCompact: boolean;
  readonly isChosen: boolean;
  /** Where a click on a group leads. */
  readonly groupPath: string;
  /** Called with its id when the pointer or the focus enters it, and without when they leave. */
  readonly onPoint: (id?: string) => void;
}

/** A host name, a service with its instances, or a group of them. */
export function MapCard({ card, box, isCompact, isChosen, groupPath, onPoint }: MapCardProps): JSX.Element {
  const { id, first, members, fault } = card;
  const { detail, lines } = contentOf(card, isCompact);
  const worst =
    members.find(({ isDown }) => isDown) ?? members.find((member) => member.health !== 'healthy') ?? first;
  const { health } = worst;
  const { x, y, width, height } = box;
  const isGroup = members.length > 1;
  const rate = isGroup || first.kind === 'entry' ? 0 : (first.traffic?.perSecond ?? 0);
  const rollout = rolloutLook(members);
  const refused = members.flatMap((member) => member.refused ?? []);
  const classes = ['map-card', first.kind, fault && 'cause', isGroup && 'stacked', isChosen && 'chosen'];
  return (
    <li
      class={classes.filter(Boolean).join(' ')}
      style={{
        left: `${Math.round(x - width / 2)}px`,
        top: `${Math.round(y - height / 2)}px`,
        width: `${width}px`,
        height: `${height}px`,
      }}
      data-vertex={isGroup ? undefined : id}
      data-health={health}
      data-down={worst.isDown}
      data-severity={fault?.notice.severity}
      onPointerEnter={() => onPoint(id)}
      onPointerLeave={() => onPoint()}
      onFocusIn={() => onPoint(id)}
      onFocusOut={() => onPoint()}
    >
      <div class="map-name">
        <Icon name={kindLooks[first.kind].icon} />
        {isGroup ? (
          <Link to={groupPath} class="map-text" keepScroll>
            {groupName(first.kind, members.length)}
          </Link>
        ) : (
          <span class="map-text" title={visibleText(`${first.name} ${first.detail}`)}>
            <VertexName vertex={first} />
          </span>
        )}
        {rate > 0 && (
          <span class="map-rate" title="All its requests">
            {shortRate(rate)}
          </span>
        )}
      </div>
      <div class="map-tags">
        {rollout !== undefined && <Badge shown={rollout} />}
        {(health === 'failing' || health === 'affected') && <Badge shown={vertexLook(worst)} />}
      </div>
      {detail !== '' && (
        <div class="map-text muted" title={visibleText(detail)}>
          {visibleText(detail)}
        </div>
      )}
      {isGroup ? (
        <InstanceCounts counts={addCounts(members.map(({ counts }) => counts))} />
      ) : (
        <InstanceList vertex={first} lines={lines} />
      )}
      {refused.length > 0 && (
        <div class="map-text map-refusal" title={refused.map(refusalText).join('\n')}>
          Refused {visibleText([...new Set(refused.map(({ client }) => client))].join(', '))}
        </div>
      )}
      {fault !== undefined && <CauseLink fault={fault} />}
    </li>
  );
}
