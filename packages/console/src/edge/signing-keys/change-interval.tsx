import type { KeySetView, Plan } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApplyDialog } from '../../changes/editor/apply-dialog.js';
import { call } from '../../data/api/operations.js';
import type { Draft } from '../../data/drafts/editor-draft.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { Field } from '../../ui/field.js';

function intervalText(ms: number | null): string {
  const hours = (ms ?? 0) / 3_600_000;
  if (hours === 0) return '';
  return hours % 24 === 0 ? `${hours / 24}d` : `${hours}h`;
}

/** Changes `rotateEvery` in the spec, which is planned and applied like any change. */
export function ChangeInterval({ set: { name, rotateEveryMs } }: { set: KeySetView }): JSX.Element {
  const [text, setText] = useState(intervalText(rotateEveryMs));
  const [planned, setPlanned] = useState<{ value: Draft; plan: Plan }>();
  const submit = async () => {
    const { content, spec: original, basedOn } = await call('spec.edit', { edits: [] });
    // The edit would declare it again, with the default algorithm and times.
    if (content.signingKeys?.[name] === undefined) throw new Error(`The spec no longer declares ${name}.`);
    const [path, value] = [['signingKeys', name, 'rotateEvery'], text.trim()];
    const edit = value === '' ? ({ op: 'remove', path } as const) : ({ op: 'set', path, value } as const);
    const { spec } = await call('spec.edit', { edits: [edit], basedOn });
    setPlanned({ value: { base: basedOn, original, text: spec }, plan: await call('spec.plan', { spec }) });
  };
  return (
    <>
      <DialogButton label="Change the interval" subject={`of ${name}`} submit={submit}>
        <Field
          label="Interval"
          value={text}
          onInput={setText}
          hint="Hours or days, such as 12h or 30d. Empty: only on request."
        />
      </DialogButton>
      {planned !== undefined && <ApplyDialog {...planned} onClose={() => setPlanned(undefined)} />}
    </>
  );
}
