import type { CertificateView, ListedRoute, RouteList } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { editBase } from '../../data/lib/edit-base.js';
import { useQuery } from '../../data/lib/use-query.js';
import { Dialog } from '../../ui/dialog.js';
import { QueryResult } from '../../ui/query-result.js';
import { HostForm } from './host-form.js';
import { LoginForm } from './login-form.js';
import { PasswordForm } from './password-form.js';
import { RemovalForm, RouteForm } from './route-forms.js';
import { routeName } from './route-names.js';

/** What can be done with a row, by the label of its button. `preposition` leads to the row's name. */
export const rowActions = {
  'Add route': { preposition: 'to ', Form: RouteForm },
  Password: { preposition: 'for ', Form: PasswordForm },
  Login: { preposition: 'for ', Form: LoginForm },
  Remove: { preposition: '', Form: RemovalForm },
} as const;

/** Which dialog is open. */
export type RouteTask = 'host' | { readonly action: keyof typeof rowActions; readonly route: ListedRoute };

interface RouteDialogProps {
  readonly service: string;
  readonly list: RouteList;
  readonly certificates: readonly CertificateView[];
  readonly task: RouteTask;
  readonly onClose: () => void;
}

/** Loads the spec, and shows the form for a task. */
export function RouteDialog({ service, list, certificates, task, onClose }: RouteDialogProps): JSX.Element {
  const query = useQuery((signal) => call('spec.edit', { edits: [] }, signal), []);
  const title =
    task === 'host'
      ? 'Add virtual host'
      : `${task.action} ${rowActions[task.action].preposition}${routeName(task.route)}`;
  return (
    <Dialog title={title} onClose={onClose}>
      <QueryResult query={query} what="the form">
        {({ content: spec, ...loaded }) => {
          const params = spec.services[service]?.params ?? {};
          const context = {
            service,
            list,
            spec,
            params,
            base: editBase(loaded),
            reload: query.reload,
            isReloading: query.loading,
            onClose,
          };
          if (task === 'host') return <HostForm context={context} certificates={certificates} />;
          const { Form } = rowActions[task.action];
          return <Form context={context} route={task.route} />;
        }}
      </QueryResult>
    </Dialog>
  );
}
