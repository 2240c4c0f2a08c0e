import type { Role, Scope, SettingValues } from '@shoal/common';
import { callbackPath } from '@shoal/common/recipes';
import { scopeText } from '@shoal/common/scope';
import type { JSX } from 'preact';
import { DialogButton } from '../../ui/dialog-button.js';
import { FactList } from '../../ui/fact-list.js';
import { Section } from '../../ui/page.js';
import type { SettingField } from '../../ui/settings/setting-fields.js';
import { SettingsButton } from '../../ui/settings/settings-button.js';
import { FixedBadge, SettingFacts, type SettingsProps } from '../../ui/settings/stored-settings.js';
import { KeycloakLoginButton } from './keycloak-login.js';

type Rule = Scope & { readonly value: string; readonly role: Role };

const roles: readonly Role[] = ['admin', 'operator', 'viewer'];

const fields: readonly SettingField[] = [
  {
    path: 'issuer',
    hasHost: true,
    label: 'Issuer',
    required: true,
    hint: 'Such as https://id.example.com/realms/staff.',
  },
  { path: 'clientId', label: 'Client ID' },
  { path: 'clientSecret', label: 'Client secret', kind: 'secret' },
  { path: 'groups.admin', label: 'Groups of administrators', kind: 'list', hint: 'One on each line.' },
  { path: 'groups.operator', label: 'Groups of operators', kind: 'list' },
  { path: 'groups.viewer', label: 'Groups of viewers', kind: 'list' },
  {
    path: 'defaultRole',
    label: 'Everyone else',
    options: [
      ['', 'Can’t log in'],
      ['viewer', 'Is a viewer'],
      ['operator', 'Is an operator'],
      ['admin', 'Is an administrator'],
    ],
  },
  {
    path: 'roleClaim',
    label: 'Claim with the groups',
    hint: 'Default: groups. Keycloak’s roles are in realm_access.roles.',
  },
  { path: 'name', label: 'Name on the login button', hint: 'Optional.' },
  { path: 'scopes', label: 'Scopes', kind: 'list', hint: 'One on each line. Default: profile and email.' },
  {
    path: 'loginParameters.prompt',
    label: 'Prompt',
    hint: 'Optional. Some providers only issue refresh tokens with: consent.',
  },
  {
    path: 'ca',
    label: 'CA certificate',
    kind: 'pem',
    hint: 'As PEM, if no public CA has signed the provider’s certificate.',
  },
];

/** For the cluster's Keycloak, the spec decides the rest. */
const keycloakFields = fields.filter(({ path }) => /^(groups\.|defaultRole$|name$|ca$)/.test(path));

const scopedRules = (values: SettingValues) =>
  rules(values).filter(({ sites, services }) => sites ?? services);
const rules = (values: SettingValues) => (values['roles'] ?? []) as readonly Rule[];

/** Adds `groups`: the rules without a scope, as a list for each role. */
function withGroups(values: SettingValues): SettingValues {
  const plain = rules(values).filter((rule) => !scopedRules(values).includes(rule));
  const lists = roles.map(
    (role) => [role, plain.filter((rule) => rule.role === role).map(({ value }) => value)] as const,
  );
  return { ...values, groups: Object.fromEntries(lists.filter(([, list]) => list.length > 0)) };
}

function withRules({ groups = {}, ...values }: SettingValues): SettingValues {
  const lists = Object.entries(groups as Record<string, string[]>);
  return {
    ...values,
    roles: [
      ...lists.flatMap(([role, list]) => list.map((value) => ({ value, role }))),
      ...scopedRules(values),
    ],
  };
}

/** The OpenID Connect provider, and the roles of its groups. `isProviderUser`: the user logged in with it. */
export function ProviderPanel({
  view,
  save,
  isProviderUser,
}: SettingsProps & { isProviderUser: boolean }): JSX.Element {
  const { settings, fixed, fixedKeys, consoleUrl } = view;
  const isFixed = fixedKeys.length > 0;
  const values = isFixed ? fixed : settings;
  const isOn = 'issuer' in values;
  const isOwn = 'keycloak' in values;
  return (
    <>
      <Section title="Provider" class="maintenance" aside={isFixed && <FixedBadge />}>
        {isOn ? (
          <SettingFacts values={withGroups(values)} fields={fields} />
        ) : (
          <p class="muted">Single sign-on is off.</p>
        )}
        {scopedRules(values).map(({ value, role, ...scope }) => (
          <p key={`${value} ${role} ${scopeText(scope)}`}>
            The group <code>{value}</code> has the role {role} for {scopeText(scope)}.
          </p>
        ))}
        {!isFixed && isProviderUser && (
          <p class="muted">To change this, log in with a password. Otherwise a mistake would lock you out.</p>
        )}
        {!isFixed && !isProviderUser && (
          <div class="actions">
            <KeycloakLoginButton view={view} save={save} />
            <SettingsButton
              label={isOn ? 'Change the provider' : 'Set up single sign-on'}
              title="Single sign-on"
              fields={isOwn ? keycloakFields : fields}
              values={withGroups(settings)}
              save={(edited) => save(withRules(edited))}
            />
            {isOn && (
              <DialogButton label="Turn off" subject="single sign-on" submit={() => save({})}>
                <p>The provider’s users are logged out, and these settings are removed.</p>
              </DialogButton>
            )}
          </div>
        )}
      </Section>
      {!isOwn && (
        <Section title="Client at the provider" class="maintenance">
          <p class="muted">It must be confidential, with the authorization code flow and refresh tokens.</p>
          <FactList
            facts={[
              ['Redirect URI', <code key="login">{consoleUrl + callbackPath}</code>],
              ['After logout', <code key="logout">{consoleUrl}/</code>],
            ]}
          />
        </Section>
      )}
    </>
  );
}
