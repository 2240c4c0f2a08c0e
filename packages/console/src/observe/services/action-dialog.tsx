import type { ActionRunView, ActionSummary, ServiceView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { isSecretName } from '../../data/drafts/secret-text.js';
import { base64 } from '../../data/lib/base64.js';
import { Checkbox } from '../../ui/checkbox.js';
import { Dialog, DoneButton } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { FileField } from '../../ui/file-field.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { SelectField } from '../../ui/select-field.js';
import { verbatim } from '../../ui/use-clean-input.js';

interface ActionProps {
  readonly service: ServiceView;
  readonly action: ActionSummary;
  readonly onClose: () => void;
}

/** Asks for an action's parameters, shows its preview if it has one, and runs it. */
export function ActionDialog({ service, action, onClose }: ActionProps): JSX.Element {
  const [values, setValues] = useState<Readonly<Record<string, string>>>({});
  const [file, setFile] = useState<File>();
  const [node, setNode] = useState('');
  const [result, setResult] = useState<ActionRunView>();
  const title = `${action.name} of ${service.name}`;
  if ((action.input ?? action.output) !== undefined) {
    const required = (action.parameters ?? []).flatMap(({ name, required }) =>
      required ? ` ${name}=VALUE` : [],
    );
    const file = action.input === undefined ? '--output' : '--file';
    return (
      <Dialog title={title} onClose={onClose}>
        <p>{action.description}. The file can be large, so run this in a terminal:</p>
        <pre class="output">{`shoal service run ${service.name} ${action.name}${required.join('')} ${file} PATH`}</pre>
        <DoneButton onClick={onClose} />
      </Dialog>
    );
  }
  if (result?.isPreview === false) {
    return (
      <Dialog title={title} onClose={onClose}>
        <p>
          Done on {result.node} in {(result.durationMs / 1000).toFixed(1)} s.
        </p>
        {result.output !== '' && <pre class="output">{result.output}</pre>}
        <DoneButton onClick={onClose} />
      </Dialog>
    );
  }
  const confirmed = !action.previews || result !== undefined;
  const submit = async () => {
    const parameters = Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''));
    const upload = file && { file: base64(new Uint8Array(await file.arrayBuffer())) };
    const on = result?.node ?? node;
    setResult(
      await call('service.run', {
        name: service.name,
        action: action.name,
        parameters,
        confirmed,
        ...upload,
        ...(on !== '' && { node: on }),
      }),
    );
  };
  const set = (name: string, value: string) => setValues({ ...values, [name]: value });
  const nodes = service.nodes.map((one) => [one.node, one.node] as const);
  const usual = { any: 'Any', primary: 'The primary', named: 'Choose one' }[action.node ?? 'any'];
  // What is confirmed must be what the preview was about, so the fields go.
  const fields = (
    <>
      {action.parameters?.map(({ name, description, type, required = false }) =>
        type === 'file' ? (
          <FileField key={name} label={description} onChange={setFile} />
        ) : type === 'flag' ? (
          <Checkbox
            key={name}
            draftName={name}
            checked={values[name] === 'true'}
            onChange={(isOn) => set(name, String(isOn))}
          >
            {description}
          </Checkbox>
        ) : (
          <Field
            key={name}
            label={description}
            required={required}
            {...(isSecretName(name) && { secret: true, clean: verbatim })}
            value={values[name] ?? ''}
            onInput={(value) => set(name, value)}
          />
        ),
      )}
      <SelectField
        label="Node that runs it"
        options={[['', usual], ...nodes]}
        value={node}
        onChange={setNode}
      />
    </>
  );
  return (
    <FormDialog
      title={title}
      action={confirmed ? 'Run' : 'Preview'}
      busyAction="Running…"
      submit={submit}
      onClose={onClose}
    >
      <p>{action.description}.</p>
      {result === undefined ? fields : <pre class="output">{result.output}</pre>}
      {confirmed && action.confirm !== undefined && <strong>{action.confirm}.</strong>}
    </FormDialog>
  );
}
