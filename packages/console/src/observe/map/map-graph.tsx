import type { TopologyFault, TopologyVertex } from '@shoal/common';
import { groupBy } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { type GroupedMap, linkId } from './grouping.js';
import { layOut, type Shape, type Size } from './layout.js';
import { cardSize, MapCard } from './map-card.js';
import { MapLink } from './map-link.js';
import { useRoom } from './use-room.js';

/** Smaller text is hard to read, so a larger map scrolls. */
const leastScale = 0.75;
const mostScale = 1.15;
/** With more cards of one kind, there is no room to name healthy instances. */
const mostDetailed = 4;

interface MapGraphProps {
  readonly map: GroupedMap;
  /** The most severe first. */
  readonly faults: readonly TopologyFault[];
  /** They are highlighted. */
  readonly chosen: readonly TopologyVertex[];
  /** Never names healthy instances. */
  readonly isBrief: boolean;
  readonly groupPath: (id: string) => string;
}

/** The map as a picture that fits the first screen. If it has to scroll, it scrolls to the most severe cause. */
export function MapGraph({ map, faults, chosen, isBrief, groupPath }: MapGraphProps): JSX.Element {
  const { cards, links } = map;
  const isCompact = isBrief || isCrowded(map);
  const shape = shapeOf(map, isCompact);
  const layout = useMemo(() => layOut(shape), [JSON.stringify(shape)]);
  const frame = useRef<HTMLElement>(null);
  const room = useRoom(frame);
  const scale = scaleToFit(layout, room);
  const [pointed, setPointed] = useState<string>();
  const [cause] = faults.flatMap((fault) => cards.filter((card) => card.fault === fault));
  useLayoutEffect(() => {
    const box = cause && layout.boxes.get(cause.id);
    if (box) frame.current?.scrollTo(box.x * scale - room.width / 2, box.y * scale - room.height / 2);
  }, [cause?.id, layout, room.width, room.height]);
  const health = new Map(cards.map(({ id, first }) => [id, first.health]));
  const placed = cards.flatMap((card) => {
    const box = layout.boxes.get(card.id);
    return box === undefined ? [] : [{ card, box }];
  });
  return (
    <section
      ref={frame}
      class="map-frame"
      style={{ maxHeight: `${room.height}px` }}
      aria-label="Graph"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: without the focus, the keyboard can't scroll it.
      tabIndex={0}
    >
      <div
        class="map-canvas"
        style={{ width: `${layout.width}px`, height: `${layout.height}px`, zoom: String(scale) }}
      >
        {links.map((link) => {
          const curve = layout.curves.get(linkId(link));
          return (
            curve && (
              <MapLink
                key={linkId(link)}
                link={link}
                curve={curve}
                leadsToCause={health.get(link.from) === 'affected' && health.get(link.to) === 'failing'}
                isPointedAt={link.from === pointed || link.to === pointed}
              />
            )
          );
        })}
        <ul>
          {placed
            .sort((a, b) => a.box.x - b.box.x || a.box.y - b.box.y)
            .map(({ card, box }) => (
              <MapCard
                key={card.id}
                card={card}
                box={box}
                isCompact={isCompact}
                isChosen={chosen.includes(card.first)}
                groupPath={groupPath(card.id)}
                onPoint={setPointed}
              />
            ))}
        </ul>
      </div>
    </section>
  );
}

function isCrowded({ cards }: GroupedMap): boolean {
  const byKind = groupBy(cards, ({ first }) => first.kind);
  return [...byKind].some(([kind, same]) => kind !== 'entry' && same.length > mostDetailed);
}

function shapeOf({ cards, links }: GroupedMap, isCompact: boolean): Shape {
  return {
    keepsOrder: cards.some(({ members }) => members.length > 1),
    cards: cards.map((card) => ({ id: card.id, ...cardSize(card, isCompact) })),
    links: links.map(({ from, to, kind, traffic, connections }) => ({
      from,
      to,
      hasLabel: kind === 'http' || kind === 'auth' || (traffic ?? connections) !== undefined,
    })),
  };
}

/** In steps, so that a few pixels more or less change nothing. */
function scaleToFit(content: Size, room: Size): number {
  const exact = Math.min(mostScale, room.width / content.width, room.height / content.height);
  return Math.max(leastScale, Math.floor(exact * 20) / 20);
}
