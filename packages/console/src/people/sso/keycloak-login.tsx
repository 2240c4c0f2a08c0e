import type { EditedSpec } from '@shoal/common';
import {
  consoleClientEdits,
  consoleLoginSettings,
  defaultAdminGroup,
  isChosen,
  type LoginRealm,
  loginRealms,
} from '@shoal/common/recipes';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ChangeOutcome } from '../../changes/forms/change-outcome.js';
import { ChangeReview } from '../../changes/forms/change-review.js';
import { call } from '../../data/api/operations.js';
import { editBase } from '../../data/lib/edit-base.js';
import { useQuery } from '../../data/lib/use-query.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Dialog, DialogActions } from '../../ui/dialog.js';
import { Field } from '../../ui/field.js';
import { ErrorNotice } from '../../ui/notice.js';
import { SelectField } from '../../ui/select-field.js';
import type { SettingsProps } from '../../ui/settings/stored-settings.js';

/** Sets up the login at a Keycloak of the cluster. It only shows if there is one, and no other provider. */
export function KeycloakLoginButton({ view, save }: SettingsProps): JSX.Element {
  const { settings, consoleUrl } = view;
  const query = useQuery((signal) => call('spec.edit', { edits: [] }, signal), [view.version]);
  const [isOpen, setOpen] = useState(false);
  const realms = query.data ? loginRealms(query.data.content) : [];
  const isDone = realms.some(
    (realm) => isChosen(realm, settings) && consoleClientEdits(realm, consoleUrl).length === 0,
  );
  const isOffered = realms.length > 0 && !isDone && ('keycloak' in settings || !('issuer' in settings));
  const close = () => {
    setOpen(false);
    query.reload();
  };
  return (
    <>
      {isOffered && (
        <button type="button" class="button small primary" onClick={() => setOpen(true)}>
          Use the cluster’s Keycloak…
        </button>
      )}
      {isOpen && query.data && (
        <Dialog title="Log in with the cluster’s Keycloak" onClose={close}>
          <Steps {...{ view, save, realms }} base={query.data} reload={query.reload} onClose={close} />
        </Dialog>
      )}
    </>
  );
}

interface StepsProps extends SettingsProps {
  readonly realms: readonly LoginRealm[];
  readonly base: EditedSpec;
  readonly reload: () => void;
  readonly onClose: () => void;
}

const nameOf = ({ service, realm }: LoginRealm): string => `${realm} in ${service}`;

/** The choice, the plan, and the rollout. The controller waits for that rollout itself, so the page may close. */
function Steps({ view, save, realms, base, reload, onClose }: StepsProps): JSX.Element | null {
  const [chosen, setChosen] = useState<string>();
  const [group, setGroup] = useState(defaultAdminGroup);
  const [edited, setEdited] = useState<EditedSpec>();
  const [revision, setRevision] = useState<number>();
  const { busy, error, run } = useRequest();
  const realm =
    realms.find((one) => nameOf(one) === chosen) ??
    realms.find((one) => isChosen(one, view.settings)) ??
    realms[0];
  if (realm === undefined) return null;
  const store = () => save(consoleLoginSettings(realm, view.settings, group.trim()));
  const back = () => {
    setEdited(undefined);
    setRevision(undefined);
    reload();
  };
  const applied = (number: number) => {
    setRevision(number);
    void run(store);
  };
  const edits = consoleClientEdits(realm, view.consoleUrl);
  const submit = (event: Event) => {
    event.preventDefault();
    void run(async () => {
      if (edits.length === 0) return store().then(onClose);
      setEdited(await call('spec.edit', { edits, ...editBase(base), check: true }));
    });
  };
  const failure = error !== undefined && <ErrorNotice error={error} />;
  if (revision !== undefined)
    return (
      <>
        {failure || <p>The login page will offer Keycloak once this rollout has succeeded.</p>}
        <ChangeOutcome service={realm.service} revision={revision} onBack={back} onClose={onClose} />
      </>
    );
  if (edited !== undefined) {
    const reason = `Add the console's login to realm ${nameOf(realm)}`;
    return <ChangeReview edited={edited} reason={reason} onBack={back} onApplied={applied} />;
  }
  return (
    <form class="form" onSubmit={submit}>
      <p>
        Shoal adds a client for this console to the realm. Anyone who can change that service, or the realm’s
        groups, can then give people a role in Shoal.
      </p>
      <SelectField
        label="Realm"
        options={realms.map((one) => [nameOf(one), nameOf(one)])}
        value={nameOf(realm)}
        onChange={setChosen}
      />
      {!('keycloak' in view.settings) && (
        <Field
          label="Group of administrators"
          hint="Create it in Keycloak or in its directory. Nobody else gets a role, until you add more groups."
          value={group}
          onInput={setGroup}
          required
        />
      )}
      {failure}
      <DialogActions busy={busy} onCancel={onClose}>
        {edits.length === 0 ? 'Save' : 'Review…'}
      </DialogActions>
    </form>
  );
}
