import type { LicenseView, LimitUseView } from '@shoal/common';
import type { JSX } from 'preact';
import { formatNumber } from '../data/lib/format.js';
import { featureWords, serviceLimitName, usageTone, usageWords } from '../data/lib/license-words.js';

/** The limits of the license, and how much of them is used. */
export function Limits({ limits }: { limits: LicenseView['limits'] }): JSX.Element {
  const service = Object.entries(limits.service);
  return (
    <div class="limits">
      <Usage name="Locations" use={limits.sites} effect="services can’t run in more locations" />
      <Usage name="Nodes" use={limits.nodes} effect="no more nodes can join" />
      <dl class="facts">
        <div>
          <dt>features</dt>
          <dd>{featureWords(limits.features)}</dd>
        </div>
        {service.length === 0 && (
          <div>
            <dt>services</dt>
            <dd>no limit</dd>
          </div>
        )}
        {service.map(([name, limit]) => (
          <div key={name}>
            <dt>{serviceLimitName(name)}</dt>
            <dd>{formatNumber(limit)} per node and service</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

function Usage({ name, use, effect }: { name: string; use: LimitUseView; effect: string }): JSX.Element {
  const { used, limit, uncounted } = use;
  const tone = usageTone(use);
  return (
    <div class={`limit tone-${tone}`}>
      <div class="limit-head">
        <span>{name}</span>
        <strong>{usageWords(use)}</strong>
      </div>
      {limit !== null && (
        <>
          <meter
            class="visually-hidden"
            min={0}
            max={limit}
            value={used}
            aria-label={name}
            aria-valuetext={usageWords(use)}
          />
          <div class="use-bar" aria-hidden="true">
            <span style={{ width: `${limit === 0 ? 100 : Math.min(100, (used / limit) * 100)}%` }} />
          </div>
        </>
      )}
      {uncounted !== undefined && <p class="hint">Not counted: {uncounted} more for voters.</p>}
      {tone !== 'good' && (
        <p class="hint">
          {tone === 'bad'
            ? `Over the limit: everything keeps running, but ${effect}.`
            : `Limit reached: ${effect}.`}
        </p>
      )}
    </div>
  );
}
