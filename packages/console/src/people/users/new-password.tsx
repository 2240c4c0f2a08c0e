import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { passwordRefusal } from '../../data/api/session.js';
import { count } from '../../data/lib/format.js';
import { minPasswordLength, passwordStrength } from '../../data/lib/password.js';
import { useQuery } from '../../data/lib/use-query.js';
import { Field } from '../../ui/field.js';

interface NewPassword {
  readonly password: string;
  /** It isn't known to be refused, and was repeated correctly. */
  readonly isReady: boolean;
  readonly fields: JSX.Element;
}

/** How long typing must pause before the controller is asked, ms. */
const pauseMs = 300;

/** Why the controller would refuse a password; null: it wouldn't; undefined: that isn't known yet. */
function useRefusal(token: string, name: string, password: string): string | null | undefined {
  const { data } = useQuery(
    async (signal) => {
      if (password.length < minPasswordLength) return undefined;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
      return { name, password, refusal: await passwordRefusal({ token, name, password }, signal) };
    },
    [name, password],
  );
  return data?.name === name && data.password === password ? data.refusal : undefined;
}

/** The two fields in which the user `name` chooses a password. `token`: of their link, if they aren't logged in. */
export function useNewPassword(name: string, label: string, token = ''): NewPassword {
  const [password, setPassword] = useState('');
  const [again, setAgain] = useState('');
  const strength = passwordStrength(password, name);
  const refusal = useRefusal(token, name, password);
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
        error={refusal ?? undefined}
        hint={
          password === '' || (strength !== 'too short' && refusal === undefined) ? (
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
  return { password, isReady: strength !== 'too short' && !refusal && again === password, fields };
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
