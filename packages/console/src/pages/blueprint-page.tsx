import type { Blueprint, BlueprintDetail, Step } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ParameterTable } from '../changes/blueprints/parameter-table.js';
import { RemoveBlueprint } from '../changes/blueprints/remove-blueprint.js';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { type Fact, FactList } from '../ui/fact-list.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page, Section } from '../ui/page.js';
import { Scrollable } from '../ui/scrollable.js';
import { Badge, newestBlueprint } from '../ui/status.js';
import { Hash, Time } from '../ui/text.js';

/** One version of a blueprint: its source, parameters, steps and files. */
export function BlueprintPage({ user, params }: PageProps): JSX.Element {
  const name = params['name'] ?? '';
  const { data, error } = useQuery((signal) => call('blueprint.get', { name }, signal), [name]);
  const [removing, setRemoving] = useState(false);
  if (data === undefined) {
    return (
      <Page title={name}>
        {error === undefined ? <Loading what="the blueprint" /> : <ErrorNotice error={error} />}
      </Page>
    );
  }
  const { blueprint } = data;
  const mayRemove = may(user.role, 'admin') && data.source === 'uploaded' && data.usedBy.length === 0;
  return (
    <Page
      title={`${data.name}@${data.version}`}
      heading={
        <>
          {data.name} <span class="muted">{data.version}</span>
          {data.newest && <Badge shown={newestBlueprint} />}
        </>
      }
      {...(mayRemove
        ? {
            actions: (
              <button type="button" class="button danger" onClick={() => setRemoving(true)}>
                Remove…
              </button>
            ),
          }
        : {})}
    >
      <About detail={data} />
      <section aria-labelledby="parameters">
        <h2 id="parameters" class="table-title">
          Parameters
        </h2>
        <ParameterTable parameters={blueprint.parameters} />
      </section>
      <div class="columns">
        <Section title="Steps">
          <StepList blueprint={blueprint} />
        </Section>
        <Section title="Runtime">
          <Running blueprint={blueprint} />
        </Section>
      </div>
      <Templates blueprint={blueprint} />
      {removing && (
        <RemoveBlueprint name={`${data.name}@${data.version}`} onClose={() => setRemoving(false)} />
      )}
    </Page>
  );
}

function About({ detail }: { detail: BlueprintDetail }): JSX.Element {
  const { blueprint, source, place, uploaded, usedBy, note, hash } = detail;
  return (
    <div class="about">
      <p>{blueprint.description}</p>
      <p class="muted">
        {source}
        {place !== '' && (
          <>
            : <code>{place}</code>
          </>
        )}
        {uploaded !== null && (
          <>
            {' '}
            by {uploaded.by}, <Time at={uploaded.at} />
          </>
        )}
        ; content <Hash hash={hash} />; {usedBy.length === 0 ? 'not in use' : `used by ${usedBy.join(', ')}`}
      </p>
      {note !== '' && <p>{note}</p>}
    </div>
  );
}

/** The path, unit, package or command of a step. */
function targetOf(step: Step): string | undefined {
  if ('path' in step) return step.path;
  if ('unit' in step) return step.unit;
  if ('name' in step) return step.name;
  if ('url' in step) return step.url;
  return 'command' in step ? step.command?.join(' ') : undefined;
}

/** The target of a step. Scripts are collapsed. */
function Target({ text }: { text: string }): JSX.Element {
  if (!text.includes('\n')) return <code class="step-place">{text}</code>;
  return (
    <details>
      <summary>Script</summary>
      <Scrollable class="snippet tall" label="Script">
        {text}
      </Scrollable>
    </details>
  );
}

/** The steps in order, with id, type and target. */
function StepList({ blueprint }: { blueprint: Blueprint }): JSX.Element {
  return (
    <ol class="blueprint-steps">
      {blueprint.steps.map((step) => {
        const target = targetOf(step);
        return (
          <li key={step.id}>
            <code class="step-name">{step.id}</code> <span class="muted">{step.type}</span>
            {target !== undefined && <Target text={target} />}
            {step.when !== undefined && (
              <span class="hint">
                when <code>{step.when}</code>
              </span>
            )}
          </li>
        );
      })}
    </ol>
  );
}

function Running({ blueprint }: { blueprint: Blueprint }): JSX.Element {
  const { process, health, drain, logs = [], metrics = [] } = blueprint;
  const { container } = process;
  const facts: readonly Fact[] = [
    container === undefined
      ? ['unit', process.unit === undefined ? '–' : <code>{process.unit}</code>]
      : ['image', <code>{container.image}</code>],
    ['reload', (container ?? process).reloadSignal ?? 'none; changes restart it'],
    ['health check', health === undefined ? 'none' : <code>{health.url}</code>],
    [
      'drains',
      drain === undefined ? 'never' : drain.on === 'change' ? 'before any change' : 'before a restart',
    ],
    ['logs', logs.length === 0 ? '–' : [...new Set(logs.map(({ source }) => source))].join(', ')],
    ['traffic metrics', logs.some(({ traffic }) => traffic !== undefined) ? 'yes' : 'no'],
    ['metrics', metrics.length === 0 ? '–' : metrics.map(({ type }) => type).join(', ')],
  ];
  return <FactList facts={facts} />;
}

function Templates({ blueprint }: { blueprint: Blueprint }): JSX.Element | null {
  const templates = blueprint.steps.map((step) => ('template' in step ? step.template : undefined));
  const files = [...templates, blueprint.checks].filter((file) => typeof file === 'object');
  if (files.length === 0) return null;
  return (
    <Section title="Templates">
      {files.map(({ name, text }) => (
        <details key={name}>
          <summary>
            <code>{name}</code>
          </summary>
          <Scrollable class="snippet tall" label={`Template ${name}`}>
            {text}
          </Scrollable>
        </details>
      ))}
    </Section>
  );
}
