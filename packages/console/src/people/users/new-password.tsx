import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { count } from '../../data/lib/format.js';
import { minPasswordLength, passwordStrength } from '../../data/lib/password.js';
import { Field } from '../../ui/field.js';

interface NewPassword {
  readonly password: string;
  /** It is long enough, and was repeated correctly. */
  readonly isReady: boolean;
  readonly fields: JSX.Element;
}

/** The two fields in which the user `name` chooses a password. */
export function useNewPassword(name: string, label: string): NewPassword {
  const [password, setPassword] = useState('');
  const [again, setAgain] = useState('');
  const strength = passwordStrength(password, name);
  const differs = again !== '' && again !== password;
  const fields = (
    <>
      <Field
        label={label}
        name="password"
        type="password"
        autocomplete="new-password"
        minLength={minPasswordLength}
        required
        value={password}
        onInput={setPassword}
        hint={
          password === '' ? (
            `At least ${minPasswordLength} characters, for example a few random words`
          ) : (
            <Meter strength={strength} missing={minPasswordLength - password.length} />
          )
        }
      />
      <Field
        label="Repeat password"
        name="password-again"
        type="password"
        autocomplete="new-password"
        required
        value={again}
        onInput={setAgain}
        error={differs ? 'The passwords don’t match' : undefined}
      />
    </>
  );
  return { password, isReady: strength !== 'too short' && again === password, fields };
}

function Meter({
  strength,
  missing,
}: {
  strength: ReturnType<typeof passwordStrength>;
  missing: number;
}): JSX.Element {
  return (
    <span class={`meter meter-${strength.replace(' ', '-')}`}>
      <span class="meter-bar" aria-hidden="true" />
      {strength === 'too short' ? count(missing, 'more character') : `Strength: ${strength}`}
    </span>
  );
}
