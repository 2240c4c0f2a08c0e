import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { useQuery } from '../data/lib/use-query.js';
import { navigate } from '../data/state/router.js';
import { Notice } from '../ui/notice.js';
import { RemovalDialog } from '../ui/removal-dialog.js';

/** Confirms that a node is removed from the cluster. */
export function RemoveNode({ name, onClose }: { name: string; onClose: () => void }): JSX.Element {
  const { data } = useQuery((signal) => call('node.check-removal', { name }, signal), [name]);
  const remove = async () => {
    await call('node.remove', { name });
    onClose();
    navigate('/nodes');
  };
  return (
    <RemovalDialog
      title={`Remove ${name} from the cluster?`}
      action={`Remove ${name}`}
      remove={remove}
      onClose={onClose}
    >
      <p>
        Its certificate is no longer accepted, it leaves the gossip, and the gossip key is replaced. Its
        services keep running. To rejoin, it needs a new join token.
      </p>
      {data?.warnings.map((warning) => (
        <Notice key={warning} tone="warn" title={warning} urgent />
      ))}
    </RemovalDialog>
  );
}
