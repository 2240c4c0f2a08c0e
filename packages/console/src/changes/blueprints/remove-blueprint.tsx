import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { navigate } from '../../data/state/router.js';
import { RemovalDialog } from '../../ui/removal-dialog.js';

/** Confirms that an uploaded blueprint is removed. `name` includes the version. */
export function RemoveBlueprint({ name, onClose }: { name: string; onClose: () => void }): JSX.Element {
  const remove = async () => {
    await call('blueprint.remove', { name });
    onClose();
    navigate('/blueprints');
  };
  return (
    <RemovalDialog title={`Remove ${name}?`} remove={remove} onClose={onClose}>
      <p>Specs can no longer use it. Revisions that used it can still be restored.</p>
    </RemovalDialog>
  );
}
