import type { SettingValues } from '@shoal/common';
import { cleanHost, cleanText } from '@shoal/common/words';
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Checkbox } from '../checkbox.js';
import { Field } from '../field.js';
import { FormDialog } from '../form-dialog.js';
import { LinesField } from '../lines-field.js';
import { SelectField } from '../select-field.js';
import { verbatim } from '../use-clean-input.js';
import { applyEdits, type Edits, fieldText, isSealed, type SettingField, valueAt } from './setting-fields.js';

interface SettingsButtonProps {
  readonly label: string;
  /** For screen readers, if several buttons have the same label. */
  readonly subject?: string;
  readonly title: string;
  readonly fields: readonly SettingField[];
  readonly values: SettingValues;
  readonly defaults?: SettingValues;
  readonly save: (values: SettingValues) => Promise<void>;
  /** Shown above the fields. */
  readonly children?: ComponentChildren;
}

/** A button that opens a form for settings. */
export function SettingsButton(props: SettingsButtonProps): JSX.Element {
  const { label, subject, title, fields, values, defaults = {}, save, children } = props;
  const [edits, setEdits] = useState<Edits>();
  const edited = applyEdits(values, fields, edits ?? {});
  const shown = fields.filter(({ when }) => when?.(edited) !== false);
  const close = () => setEdits(undefined);
  return (
    <>
      <button type="button" class="button small" onClick={() => setEdits({})}>
        <span>
          {label}
          {subject !== undefined && <span class="visually-hidden"> {subject}</span>}…
        </span>
      </button>
      {edits !== undefined && (
        <FormDialog
          title={title}
          action="Save"
          busyAction="Saving…"
          submit={() => save(edited).then(close)}
          onClose={close}
        >
          {children}
          {shown.map((field) => (
            <Input
              key={field.path}
              field={field}
              stored={valueAt(values, field.path)}
              usual={valueAt(defaults, field.path)}
              edit={edits[field.path]}
              onEdit={(edit) => setEdits((before) => ({ ...before, [field.path]: edit }))}
            />
          ))}
        </FormDialog>
      )}
    </>
  );
}

interface InputProps {
  readonly field: SettingField;
  readonly stored: unknown;
  readonly usual: unknown;
  readonly edit: string | null | undefined;
  readonly onEdit: (edit: string | null) => void;
}

function Input({ field, stored, usual, edit, onEdit }: InputProps): JSX.Element {
  const { path, label, kind, options, required = false } = field;
  const isKept = isSealed(field) && stored !== undefined;
  const value = edit ?? (isSealed(field) ? '' : fieldText(stored));
  if (options !== undefined)
    return <SelectField label={label} options={options} value={value} onChange={onEdit} path={path} />;
  const hint = isKept
    ? 'It is set. Leave this empty to keep it.'
    : `${field.hint ?? ''}${usual === undefined ? '' : ` Default: ${usual}.`}`;
  const clean = field.hasHost ? cleanHost : field.path === 'password' ? verbatim : cleanText;
  const common = { label, value, hint, path, clean, secret: isSealed(field), onInput: onEdit };
  return (
    <>
      {kind === 'list' || kind === 'pem' ? (
        <LinesField {...common} rows={2} />
      ) : (
        <Field
          {...common}
          type={kind === 'secret' ? 'password' : 'text'}
          autocomplete={kind === 'secret' ? 'new-password' : 'off'}
          required={required && !isKept}
        />
      )}
      {isKept && !required && (
        <Checkbox checked={edit === null} onChange={(isRemoved) => onEdit(isRemoved ? null : '')}>
          Remove the stored {label.toLowerCase()}
        </Checkbox>
      )}
    </>
  );
}
