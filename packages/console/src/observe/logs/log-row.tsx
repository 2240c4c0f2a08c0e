import type { LogLine } from '@shoal/common';
import { logPosition } from '@shoal/common/log-cursor';
import { type Highlights, logViewPath, markHits, originFields, shownText } from '@shoal/common/log-search';
import { logSourceTitle } from '@shoal/common/words';
import { Component, type JSX } from 'preact';
import { absoluteTime, clockTime, dayAndMonth } from '../../data/lib/time.js';
import { CopyButton } from '../../ui/copy-button.js';
import { FieldValue, type FilterBy, fieldTitle } from './field-value.js';
import { collapsed, severity, visibleText } from './log-looks.js';

/** What the rows of a list have in common. They are only drawn again when this object is replaced. */
export interface RowSettings {
  readonly raw: boolean;
  readonly highlights: Highlights;
  /** How much of a line's origin is shown. */
  readonly origin: 'node' | 'service' | 'none';
  readonly onToggle: (line: LogLine) => void;
  readonly onFilter: FilterBy;
  readonly onContext?: (line: LogLine) => void;
}

interface LogRowProps {
  readonly line: LogLine;
  readonly isOpen: boolean;
  readonly settings: RowSettings;
}

/** One entry, and its fields while it is open. A list has thousands, so unchanged ones are skipped. */
export class LogRow extends Component<LogRowProps> {
  override shouldComponentUpdate(next: LogRowProps): boolean {
    const { line, isOpen, settings } = this.props;
    return next.line !== line || next.isOpen !== isOpen || next.settings !== settings;
  }

  override render(): JSX.Element {
    const { line, isOpen, settings } = this.props;
    const { raw, highlights, origin, onToggle } = settings;
    const text = shownText(line, raw, highlights);
    const short = isOpen ? undefined : collapsed(text);
    const hits = (part: string): number =>
      markHits(part, line, highlights).filter(({ isHit }) => isHit).length;
    const hidesHit = short !== undefined && hits(text) > hits(short.start);
    const date = new Date(line.at);
    const isToday = date.toDateString() === new Date().toDateString();
    const onClick = (): void => {
      if (window.getSelection()?.isCollapsed !== false) onToggle(line);
    };
    return (
      <div class={`log-row log-${severity(line) ?? 'plain'}${isOpen ? ' open' : ''}`}>
        {/* biome-ignore lint/a11y/noStaticElementInteractions lint/a11y/useKeyWithClickEvents: the button inside is for the keyboard. */}
        <div class="log-line" onClick={onClick}>
          <button type="button" class="log-toggle" aria-expanded={isOpen}>
            <time dateTime={date.toISOString()}>
              {!isToday && `${dayAndMonth(date)} `}
              {clockTime(line.at)}
            </time>
          </button>
          {origin !== 'none' && (
            <span class="log-origin">
              {origin === 'node' && `${line.node} `}
              {line.service} <span class="muted">{logSourceTitle(line.source)}</span>
            </span>
          )}
          <span class={text.includes('\n') ? 'log-text multiline' : 'log-text'}>
            <Marked text={short?.start ?? text} line={line} highlights={highlights} />
            {short !== undefined && (
              <span class="log-more">
                Show {short.rest}
                {hidesHit && ', with hits'}
              </span>
            )}
          </span>
        </div>
        {isOpen && <Details {...this.props} />}
      </div>
    );
  }
}

function Marked({
  text,
  line,
  highlights,
}: {
  text: string;
  line: LogLine;
  highlights: Highlights;
}): JSX.Element {
  return (
    <>
      {markHits(text, line, highlights).map((part, index) =>
        part.isHit ? <mark key={index}>{visibleText(part.text)}</mark> : visibleText(part.text),
      )}
    </>
  );
}

/** The address of a line with its context. */
export function lineLink(line: LogLine): string {
  const { node, service, source, at } = line;
  const time = (ms: number): string => new Date(Math.max(0, at + ms)).toISOString();
  const range = { since: time(-300_000), until: time(300_000) };
  return `${window.location.origin}${logViewPath({ node, service, source, ...range, line: logPosition(line) })}`;
}

function Details({ line, settings: { onFilter, onContext } }: LogRowProps): JSX.Element {
  const values = [
    ...originFields.map((field) => ({ field, value: line[field], isOrigin: true })),
    ...Object.entries(line.fields).map(([field, value]) => ({ field, value, isOrigin: false })),
  ];
  return (
    <div class="log-details">
      <div class="actions">
        {onContext !== undefined && (
          <button type="button" class="button small" onClick={() => onContext(line)}>
            Show context
          </button>
        )}
        <CopyButton text={line.line} label="Copy text" />
        <CopyButton text={lineLink(line)} label="Copy link to line" />
        <span class="hint">{absoluteTime(line.at)}</span>
      </div>
      <dl>
        {values.map((one) => (
          <div key={`${one.isOrigin} ${one.field}`}>
            <dt>{fieldTitle(one)}</dt>
            <dd>
              <FieldValue {...one} onFilter={onFilter} />
            </dd>
          </div>
        ))}
      </dl>
    </div>
  );
}
