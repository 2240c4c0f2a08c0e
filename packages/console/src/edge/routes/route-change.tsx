import type { EditedSpec, Problem, RouteList, Spec } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ChangeOutcome } from '../../changes/forms/change-outcome.js';
import { ChangeReview } from '../../changes/forms/change-review.js';
import { fieldText } from '../../changes/forms/mistakes.js';
import { EditError, useFocusOnMistake } from '../../changes/forms/service-form.js';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import type { EditBase } from '../../data/lib/edit-base.js';
import { sentence } from '../../data/lib/format.js';
import { useRequest } from '../../data/lib/use-request.js';
import { DialogActions } from '../../ui/dialog.js';
import { Notice } from '../../ui/notice.js';
import { BalancerEditor, refusal, type WrittenParams } from './balancer-editor.js';

/** What the forms of a load balancer start from. */
export interface BalancerContext {
  readonly service: string;
  readonly list: RouteList;
  readonly spec: Spec;
  /** Without overrides. */
  readonly params: WrittenParams;
  readonly base: EditBase;
  /** Loads the newest spec. What the user has entered stays. */
  readonly reload: () => void;
  readonly isReloading: boolean;
  readonly onClose: () => void;
}

/** Makes a change, and returns the revision's reason. It throws a `refusal` for wrong input. */
export type Edit = (editor: BalancerEditor) => string;

/** What the fields of a form get. */
export interface FormControls {
  /** The mistakes at this key of the spec, or in its list. Those that no field asks for appear below the form. */
  readonly errorAt: (key: string) => string | undefined;
  /** Reviews another change than the form's own. */
  readonly review: (edit: Edit) => void;
}

interface RouteChangeProps {
  readonly context: BalancerContext;
  /** The host name whose address the result shows. */
  readonly host: string | undefined;
  readonly edit: Edit;
  /** Paths whose answers are meant to change, so that the rollout doesn't take that for a fault. */
  readonly accept?: readonly string[];
  readonly children: (controls: FormControls) => ComponentChildren;
}

/** The content of a dialog that changes a load balancer: its fields, then the plan, then the rollout. */
export function RouteChange({ context, host, edit, accept, children }: RouteChangeProps): JSX.Element {
  const { service, reload, onClose } = context;
  const [reviewed, setReviewed] = useState<Prepared>();
  const [revision, setRevision] = useState<number>();
  const back = () => {
    setReviewed(undefined);
    setRevision(undefined);
    reload();
  };
  if (revision !== undefined)
    return <ChangeOutcome {...{ service, host, revision }} onBack={back} onClose={onClose} />;
  if (reviewed !== undefined)
    return <ChangeReview {...reviewed} accept={accept} onBack={back} onApplied={setRevision} />;
  // The key clears a conflict when the newest revision arrives.
  return (
    <Fields key={JSON.stringify(context.base)} {...{ context, edit, children }} onReview={setReviewed} />
  );
}

interface Prepared {
  readonly edited: EditedSpec;
  readonly reason: string;
  readonly newSecrets: Readonly<Record<string, string>>;
  readonly weakenedRules: readonly string[];
}

async function prepare({ service, spec, base }: BalancerContext, edit: Edit): Promise<Prepared> {
  const written = spec.services[service];
  if (written === undefined) throw refusal(`The service ${service} is no longer in the spec`);
  const editor = new BalancerEditor(service, written);
  const reason = edit(editor).slice(0, 200);
  const { newSecrets, warnings, weakenedRules } = editor;
  const edits = editor.edits();
  const edited = await call('spec.edit', { edits, ...base, check: true, newSecrets });
  const { problems = [] } = edited;
  if (problems.length > 0)
    throw new ApiError({ code: 'invalid_input', message: 'The spec has mistakes', problems });
  if (edits.length === 0) throw refusal('This changes nothing');
  return {
    edited: { ...edited, warnings: [...edited.warnings, ...warnings] },
    reason,
    newSecrets,
    weakenedRules: [...weakenedRules],
  };
}

function Fields({
  context,
  edit,
  children,
  onReview,
}: Omit<RouteChangeProps, 'host'> & { onReview: (prepared: Prepared) => void }): JSX.Element {
  const { busy, error, run } = useRequest();
  const [attempts, setAttempts] = useState(0);
  const form = useFocusOnMistake(attempts);
  useEffect(() => form.current?.querySelector<HTMLElement>('input, select, [type="submit"]')?.focus(), []);
  const review = (chosen: Edit) =>
    void run(async () => onReview(await prepare(context, chosen))).then(() => setAttempts(attempts + 1));
  const unplaced = new Set<Problem>(error?.problems);
  const errorAt = (key: string) => {
    const own = [...unplaced].filter(({ path = '' }) => new RegExp(`/${key}(/\\d+)?$`).test(path));
    for (const problem of own) unplaced.delete(problem);
    return own[0] && fieldText(own[0].message);
  };
  const fields = children({ errorAt, review });
  const submit = (event: Event) => {
    event.preventDefault();
    review(edit);
  };
  return (
    <form ref={form} class="form route-form" noValidate onSubmit={submit}>
      {fields}
      {error?.problems.length === 0 && <EditError error={error} reload={context.reload} />}
      {unplaced.size > 0 && (
        <Notice tone="bad" urgent title="This change isn’t possible.">
          {[...unplaced].map(({ message }) => (
            <p key={message}>{sentence(message.replace(/^services\.[^.]+\.params\./, 'In '))}</p>
          ))}
        </Notice>
      )}
      <DialogActions busy={busy} disabled={context.isReloading} onCancel={context.onClose}>
        Review…
      </DialogActions>
    </form>
  );
}
