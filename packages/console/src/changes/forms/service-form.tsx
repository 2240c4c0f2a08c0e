import type { EditedSpec } from '@shoal/common';
import { assumedSecrets } from '@shoal/common/answers';
import type { JSX, RefObject } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { editBase } from '../../data/lib/edit-base.js';
import { count, sentence } from '../../data/lib/format.js';
import { useQuery } from '../../data/lib/use-query.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Diff } from '../../ui/diff.js';
import { DraftNotice } from '../../ui/draft-notice.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { PlanWarnings } from '../editor/planned-rollout.js';
import { ChangeOutcome } from './change-outcome.js';
import { ChangeReview } from './change-review.js';
import { FormConflict } from './form-conflict.js';
import { type Mistake, sortProblems } from './mistakes.js';
import { type FormValues, type ServiceChange, type Subject, serviceEdits } from './service-edits.js';
import { ServiceFields } from './service-fields.js';
import { FormChoices } from './single-field.js';
import { useFormValues } from './use-form-values.js';
import { useStoredNames } from './use-stored-names.js';

/** How long typing must pause before the controller is asked, in ms. */
export const pauseMs = 250;

interface ServiceFormProps {
  readonly subject: Subject;
  /** The service's name, or a suggestion for a new one. */
  readonly name: string;
  /** The spec that the form changes. */
  readonly base: EditedSpec;
  /** Loads the newest spec. What the user has entered stays. */
  readonly reload: () => void;
}

type Reviewed = Pick<ServiceChange, 'newSecrets'> & { readonly edited: EditedSpec };

/** Adds or changes a service: its form, then the plan, then the rollout. */
export function ServiceForm({ subject, name, base, reload }: ServiceFormProps): JSX.Element {
  const [reviewed, setReviewed] = useState<Reviewed>();
  const [revision, setRevision] = useState<number>();
  const { entered, setEntered, conflicts, decide, restored } = useFormValues(
    subject,
    name,
    revision !== undefined,
  );
  // If a cluster's first revision fails, the next one starts from it, so it has this service already.
  const [tried, setTried] = useState<string>();
  const back = () => {
    setReviewed(undefined);
    setRevision(undefined);
  };
  const startAgain = () => {
    back();
    reload();
  };
  if (revision !== undefined)
    return <ChangeOutcome service={entered.name} revision={revision} onBack={startAgain} />;
  const [conflict] = conflicts;
  if (conflict !== undefined)
    return (
      <>
        <DraftNotice restored={restored} />
        <FormConflict
          conflict={conflict}
          more={conflicts.length - 1}
          onChoose={(side) => decide(conflict, side)}
        />
      </>
    );
  if (reviewed === undefined)
    return (
      <>
        <DraftNotice restored={restored} />
        <Editing
          {...{ subject, base, reload, entered, tried }}
          onChange={setEntered}
          onReview={setReviewed}
        />
      </>
    );
  return (
    <ChangeReview
      {...reviewed}
      reason={`${subject.service === undefined ? 'adds' : 'changes'} ${entered.name}`}
      onBack={back}
      onApplied={(number) => {
        setTried(entered.name);
        setRevision(number);
      }}
    />
  );
}

interface EditingProps extends Omit<ServiceFormProps, 'name'> {
  readonly entered: FormValues;
  readonly tried: string | undefined;
  readonly onChange: (entered: FormValues) => void;
  readonly onReview: (reviewed: Reviewed) => void;
}

function Editing({ subject, base, reload, entered, tried, onChange, onReview }: EditingProps): JSX.Element {
  const names = Object.keys(base.content.services);
  const nameError = subject.service
    ? undefined
    : nameMistake(
        entered.name,
        names.filter((one) => one !== tried),
      );
  const [suffix] = useState(() => Math.random().toString(36).slice(2, 6));
  const { edits, newSecrets } = serviceEdits(subject, entered, suffix);
  const edit = (signal?: AbortSignal) => {
    const renamed =
      tried === undefined || tried === entered.name
        ? []
        : [{ op: 'remove', path: ['services', tried] } as const];
    return call(
      'spec.edit',
      { edits: [...renamed, ...edits], ...editBase(base), check: true, ...assumedSecrets(newSecrets) },
      signal,
    );
  };
  const preview = useQuery(
    async (signal) => {
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
      return nameError === undefined ? edit(signal) : undefined;
    },
    [entered, base],
  );
  const request = useRequest();
  const [attempts, setAttempts] = useState(0);
  const submit = (event: Event) => {
    event.preventDefault();
    void request.run(async () => {
      const edited = nameError === undefined ? await edit().catch(() => undefined) : undefined;
      if (edited !== undefined && !edited.problems?.length) return onReview({ edited, newSecrets });
      setAttempts(attempts + 1);
      preview.reload();
    });
  };
  const { own, others } = sortProblems(preview.data?.problems ?? [], entered.name);
  const mistakes = attempts > 0 ? own : own.filter((mistake) => isTouched(mistake, entered));
  const form = useFocusOnMistake(preview.loading ? undefined : attempts);
  const choices = { ...useStoredNames(), service: names.filter((one) => one !== entered.name) };
  return (
    <div class="service-form">
      <form ref={form} class="panel fields" aria-label="Settings" noValidate onSubmit={submit}>
        <PlanWarnings warnings={base.warnings} />
        <FormChoices.Provider value={choices}>
          <ServiceFields {...{ subject, entered, nameError, mistakes, onChange }} />
        </FormChoices.Provider>
        {preview.error !== undefined && <EditError error={preview.error} reload={reload} />}
        {attempts > 0 && own.length + others.length > 0 && (
          <Notice tone="bad" urgent title={`Correct ${count(own.length + others.length, 'mistake')} first.`}>
            {others.map((text) => (
              <p key={text}>{sentence(text)}</p>
            ))}
          </Notice>
        )}
        <button type="submit" class="button primary" aria-disabled={request.busy}>
          Review…
        </button>
      </form>
      <Section title="Changes to the spec">
        {preview.data !== undefined && <Diff text={preview.data.diff} label="YAML" />}
      </Section>
    </div>
  );
}

function nameMistake(name: string, taken: readonly string[]): string | undefined {
  if (taken.includes(name)) return 'A service with this name exists already';
  return name === '' ? 'This is required' : undefined;
}

/** Until the user asks for the plan, fields that are still empty show no mistakes. */
function isTouched({ path: [root, key] }: Mistake, { params, nodes }: FormValues): boolean {
  if (root === 'nodes') return !Array.isArray(nodes) || nodes.length > 0;
  return root !== 'params' || params.some(([name]) => name === key);
}

/** Moves the focus to the first wrong field, once for each attempt. Undefined: its mistakes aren't shown yet. */
export function useFocusOnMistake(attempt: number | undefined): RefObject<HTMLFormElement | null> {
  const form = useRef<HTMLFormElement>(null);
  const done = useRef(0);
  useEffect(() => {
    if (attempt === undefined || attempt === done.current) return;
    done.current = attempt;
    form.current?.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus();
  }, [attempt]);
  return form;
}

/** Why the spec couldn't be edited. After someone else's change, it offers to continue from there. */
export function EditError({ error, reload }: { error: ApiError; reload: () => void }): JSX.Element {
  if (error.reason !== 'spec-outdated') return <ErrorNotice error={error} />;
  return (
    <Notice tone="warn" urgent title="The spec was changed meanwhile. Nothing was overwritten.">
      <p>{sentence(error.message)}</p>
      <button type="button" class="button" onClick={reload}>
        Continue with the newest revision
      </button>
    </Notice>
  );
}
