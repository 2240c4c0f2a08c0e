import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Checkbox } from '../../ui/checkbox.js';
import { Field } from '../../ui/field.js';
import { type Edit, RouteChange } from './route-change.js';
import { addRoute, removeRoute } from './route-edits.js';
import { type RowFormProps, readPath, required, useBackend } from './route-fields.js';
import { routeName } from './route-names.js';

/** Adds a route to the row's virtual host. */
export function RouteForm({ context, route: { hosts } }: RowFormProps): JSX.Element {
  const [text, setText] = useState('');
  const [strips, setStrips] = useState(false);
  const backend = useBackend(context, hosts.length === 0);
  const edit: Edit = (editor) => {
    const path = readPath(required(text, 'path'));
    addRoute(editor, hosts, { path, ...(strips && { rewrite: '/' }) }, backend.read(editor));
    return `adds the route ${hosts[0] ?? ''}${path}`;
  };
  return (
    <RouteChange context={context} host={hosts[0]} edit={edit}>
      {(controls) => (
        <>
          <Field
            label="Path"
            value={text}
            onInput={setText}
            hint="Such as /api. It matches this path and all below it."
            error={controls.errorAt('path')}
            autocomplete="off"
          />
          {backend.render(controls)}
          <Checkbox checked={strips} onChange={setStrips} draftName="Strip the path">
            Strip the path: the backend gets /users for {readPath(text || 'api')}/users
          </Checkbox>
        </>
      )}
    </RouteChange>
  );
}

/** Removes the row's route or virtual host. */
export function RemovalForm({ context, route }: RowFormProps): JSX.Element {
  const edit: Edit = (editor) => {
    removeRoute(editor, route);
    return `removes ${routeName(route)}`;
  };
  return (
    <RouteChange context={context} host={route.hosts[0]} edit={edit} accept={[route.match?.path ?? '/']}>
      {() => (
        <p>
          {route.match
            ? 'Its requests will go to the next route that matches, or to the virtual host’s own backend.'
            : `This removes all routes and rules for ${route.hosts.join(', ') || 'names without a virtual host'}.`}{' '}
          Services, certificates and secrets stay.
        </p>
      )}
    </RouteChange>
  );
}
