import { levelsOf } from '@shoal/common/routing';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { DoneButton } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { Link } from '../../ui/link.js';
import { RowButton } from '../../ui/row-button.js';
import { SelectField } from '../../ui/select-field.js';
import { writtenAt } from './balancer-editor.js';
import { type BalancerContext, type Edit, RouteChange } from './route-change.js';
import type { BackendChoice } from './route-edits.js';
import { type RowFormProps, useRuleAddress } from './route-fields.js';
import { routeName } from './route-names.js';
import { removeLogin, setLogin } from './rule-edits.js';

/** By their labels. Other backends aren't offered: one that answers 200 to every path would let everyone in. */
function loginBackends({ params, list }: BalancerContext): Map<string, BackendChoice> {
  const used = (params.sites ?? []).flatMap((site) =>
    levelsOf(site).flatMap(({ login }) => login?.backend ?? []),
  );
  const services = (list.loginServices ?? []).filter(
    (name) => !used.some((backend) => params.backends?.[backend]?.service === name),
  );
  return new Map<string, BackendChoice>([
    ...used.map((name) => [`Backend ${name}`, name] as const),
    ...services.map(
      (service) => [`Service ${service}`, { service, port: list.servicePorts[service] ?? 4180 }] as const,
    ),
  ]);
}

/** Adds, changes and removes the login of a virtual host or a route. */
export function LoginForm({ context, route }: RowFormProps): JSX.Element {
  const address = useRuleAddress({ context, route });
  const { site, own } = writtenAt(context.spec.services[context.service], address);
  // A virtual host has one backend for all its logins.
  const fixed = site && levelsOf(site).find(({ login }) => login)?.login?.backend;
  const backends = fixed ? new Map([[`Backend ${fixed}`, fixed]]) : loginBackends(context);
  const [picked, setPicked] = useState('');
  const [typed, setTyped] = useState<string>();
  const labels = [...backends.keys()];
  const chosen = backends.has(picked) ? picked : (labels[0] ?? '');
  const backend = backends.get(chosen);
  const groups = typed ?? (own?.login ?? site?.login)?.groups?.join(', ') ?? '';
  if (backend === undefined)
    return (
      <>
        <p>
          A login needs a service with the blueprint oauth2-proxy. It sends users to your Keycloak, or to
          another OpenID Connect provider. <Link to="/catalog?blueprint=oauth2-proxy">Add oauth2-proxy</Link>,
          then come back here.
        </p>
        <DoneButton onClick={context.onClose} />
      </>
    );
  const edit: Edit = (editor) => {
    const names = groups.split(',').flatMap((name) => name.trim() || []);
    setLogin(editor, address.read(editor), backend, [...new Set(names)]);
    return `requires a login for ${routeName(address)}`;
  };
  const remove: Edit = (editor) => {
    removeLogin(editor, address);
    return `removes the login for ${routeName(address)}`;
  };
  const origin = `https://${address.hosts[0] ?? 'HOST'}${route.protocol === 'https' && route.port !== 443 ? `:${route.port}` : ''}`;
  return (
    <RouteChange context={context} host={address.hosts[0]} edit={edit}>
      {(controls) => (
        <>
          <SelectField
            label="Log in through"
            options={labels.map((label) => [label, label])}
            value={chosen}
            onChange={setPicked}
            hint={`Unless it uses the cluster’s Keycloak, register ${origin}/oauth2/callback at your provider.`}
            error={controls.errorAt('login')}
          />
          <Field
            label="Groups"
            value={groups}
            onInput={setTyped}
            hint="Users must be in one of them. Separate several with commas. Empty: every user."
            error={controls.errorAt('groups')}
            autocomplete="off"
          />
          {address.render(controls)}
          {own?.login && (
            <p>
              <RowButton
                label="Remove the login"
                subject={`for ${routeName(address)}`}
                onClick={() => controls.review(remove)}
              />
            </p>
          )}
        </>
      )}
    </RouteChange>
  );
}
