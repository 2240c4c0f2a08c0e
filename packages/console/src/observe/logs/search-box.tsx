import type { LogView } from '@shoal/common/log-search';
import { cleanText, logSearchExamples } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { Icon } from '../../ui/icon.js';
import type { ChangeView } from './log-filters.js';

const patternExamples = [
  ['time(d )?out', 'a regular expression, anywhere in the line; slower than words'],
  ['(?i)error|fatal', 'ignore case'],
  ['^5\\d\\d POST', 'access logs also match in their short form'],
] as const;

/** Takes words and conditions, or a regular expression. With both, the words are shown next to it. */
export function SearchBox({ view, onChange }: { view: LogView; onChange: ChangeView }): JSX.Element {
  const [wantsPattern, setWantsPattern] = useState(false);
  const [showsHelp, setShowsHelp] = useState(false);
  const isPattern = wantsPattern || view.grep !== '';
  const applied = isPattern ? view.grep : view.search;
  const [typed, setTyped] = useState(applied);
  useLayoutEffect(() => setTyped(applied), [applied]);
  const apply = (text: string): void => onChange(isPattern ? { grep: text } : { search: cleanText(text) });
  const switchMode = (): void => {
    setWantsPattern(!isPattern);
    onChange(
      isPattern ? { grep: '', search: `${view.search} ${typed}`.trim() } : { search: '', grep: typed },
    );
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    apply(typed);
  };
  return (
    <>
      <form class="log-search" onSubmit={onSubmit}>
        <input
          type="search"
          class="mono"
          aria-label="Search logs"
          placeholder={isPattern ? 'Regular expression' : 'Words and fields, such as: timeout status=5*'}
          maxLength={500}
          spellcheck={false}
          autocomplete="off"
          autocapitalize="off"
          value={typed}
          onInput={({ currentTarget: { value } }) => {
            setTyped(value);
            if (value === '' && applied !== '') {
              setWantsPattern(isPattern);
              apply('');
            }
          }}
        />
        {isPattern && view.search !== '' && (
          <button
            type="button"
            class="button log-chip"
            title="Remove these conditions"
            onClick={() => onChange({ search: '' })}
          >
            <code>{view.search}</code>
            <Icon name="cross" />
          </button>
        )}
        <button
          type="button"
          class="button"
          aria-pressed={isPattern}
          title="Search by regular expression"
          onClick={switchMode}
        >
          Regex
        </button>
        <button
          type="button"
          class="button"
          aria-expanded={showsHelp}
          onClick={() => setShowsHelp(!showsHelp)}
        >
          Syntax
        </button>
        <button type="submit" class="button primary">
          <Icon name="search" />
          Search
        </button>
      </form>
      {showsHelp && (
        <dl class="log-syntax">
          {(isPattern ? patternExamples : logSearchExamples).map(([example, finds]) => (
            <div key={example}>
              <dt class="mono">{example}</dt>
              <dd class="muted">{finds}</dd>
            </div>
          ))}
        </dl>
      )}
    </>
  );
}
