import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Checkbox } from '../../ui/checkbox.js';
import { Field } from '../../ui/field.js';
import { RowButton } from '../../ui/row-button.js';
import { refusal, writtenAt } from './balancer-editor.js';
import { type Edit, RouteChange } from './route-change.js';
import { type RowFormProps, useRuleAddress } from './route-fields.js';
import { routeName } from './route-names.js';
import { removePassword, setPassword } from './rule-edits.js';

/** The random end avoids the names of earlier passwords, and those that the user's scope hides. */
function secretName(service: string, user: string): string {
  const [random = 0] = crypto.getRandomValues(new Uint32Array(1));
  const start = `${service}-password-${user}`.toLowerCase().slice(0, 55);
  return `${start.replaceAll('@', '-')}-${random.toString(36)}`;
}

/** Adds, changes and removes the passwords of a virtual host or a route. */
export function PasswordForm({ context, route }: RowFormProps): JSX.Element {
  const [user, setUser] = useState('');
  const [password, setText] = useState('');
  const [keepsInherited, setKeepsInherited] = useState(true);
  const address = useRuleAddress({ context, route });
  const { site, own } = writtenAt(context.spec.services[context.service], address);
  const users = Object.keys(own?.passwords ?? {});
  const inherited = users.length === 0 ? Object.keys(site?.passwords ?? {}) : [];
  const edit: Edit = (editor) => {
    if (!/^[A-Za-z0-9][\w.@-]{0,62}$/.test(user))
      throw refusal('Use up to 63 letters, digits and ._@-, and start with a letter or digit', 'user');
    if (password.trim().length < 4 || password.length > 200)
      throw refusal('Use 4 to 200 characters', 'password');
    const secret = secretName(context.service, user);
    editor.newSecrets[secret] = password;
    setPassword(editor, address.read(editor), { user, secret, keepsInherited });
    if (route.protocol === 'http')
      editor.warnings.add('This virtual host has no HTTPS, so the password crosses the network unencrypted');
    return `sets the password of ${user} for ${routeName(address)}`;
  };
  const remove =
    (name: string): Edit =>
    (editor) => {
      removePassword(editor, address, name);
      return `removes the password of ${name} for ${routeName(address)}`;
    };
  return (
    <RouteChange context={context} host={address.hosts[0]} edit={edit}>
      {(controls) => (
        <>
          <Field
            label="User name"
            value={user}
            onInput={setUser}
            hint={users.includes(user) && 'This user gets a new password.'}
            error={controls.errorAt('user')}
            autocomplete="off"
          />
          <Field
            label="Password"
            type="password"
            value={password}
            onInput={setText}
            hint="It is stored as a secret when you apply. The console can’t show it later."
            error={controls.errorAt('password')}
            autocomplete="new-password"
          />
          {address.render(controls)}
          {inherited.length > 0 && (
            <Checkbox checked={keepsInherited} onChange={setKeepsInherited} draftName="Inherited users">
              Keep access for the users of the virtual host: {inherited.join(', ')}
            </Checkbox>
          )}
          {users.length > 0 && (
            <div>
              <h3>Users with a password</h3>
              <ul class="route-users">
                {users.map((name) => (
                  <li key={name}>
                    {name}{' '}
                    <RowButton label="Remove" subject={name} onClick={() => controls.review(remove(name))} />
                  </li>
                ))}
              </ul>
            </div>
          )}
        </>
      )}
    </RouteChange>
  );
}
