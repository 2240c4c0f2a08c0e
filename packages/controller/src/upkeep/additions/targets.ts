import { decodeText, type NewHost, type OperationOutput, ShoalError } from '@shoal/common';
import type { Target } from '@shoal/hosts/ssh';

const most = { hosts: 100, listBytes: 256 * 1024 };
const hint = 'Split the list, or use: shoal host add --file';

/** @throws ShoalError `invalid_input` with the line of the mistake */
export async function readHostList(
  bytes: Uint8Array,
  source = 'The list',
): Promise<OperationOutput<'addition.read-list'>> {
  if (bytes.length > most.listBytes)
    throw new ShoalError('addition-hosts-invalid', `${source} is larger than 256 KiB`, { hint });
  const { parseHostList } = await import('@shoal/hosts/lists');
  const warnings: string[] = [];
  const targets = parseHostList(decodeText(bytes, source), {
    source,
    onWarning: (text) => warnings.push(text),
  });
  if (targets.length <= most.hosts) return { hosts: targets, warnings };
  const message = `${source} has ${targets.length} hosts, but an addition can have only ${most.hosts}`;
  throw new ShoalError('addition-hosts-invalid', message, { hint });
}

/** The host for the audit log. People type `user:password@host`, and refused requests are recorded too. */
export function withoutPassword(host: NewHost): Record<string, unknown> {
  const hidden = (field: string, text: string) =>
    text.replace(field === 'user' ? /:.*/s : /:(?!\/\/).*(?=@)/s, ':...');
  return Object.fromEntries(
    Object.entries(host).map(([field, value]) => [
      field,
      typeof value === 'string' ? hidden(field, value) : value,
    ]),
  );
}

/**
 * Validates the hosts, and fills in names and users.
 * @throws ShoalError `invalid_input` with the host's number
 */
export async function targetsOf(hosts: readonly NewHost[]): Promise<readonly Target[]> {
  const { parseTarget } = await import('@shoal/hosts/ssh');
  const names = new Set<string>();
  return hosts.map(({ host, ...rest }, index) => {
    try {
      const target = { user: 'root', ...parseTarget({ ...rest, ssh: host }) };
      if (names.has(target.name)) throw new Error(`The name ${target.name} is used twice`);
      names.add(target.name);
      return target;
    } catch (thrown) {
      const { message, hint = 'Correct this host.' } = ShoalError.from(thrown);
      throw new ShoalError('addition-hosts-invalid', `Host ${index + 1}: ${message}`, { hint });
    }
  });
}
