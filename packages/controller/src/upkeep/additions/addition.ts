import {
  type AddHostResult,
  type AdditionHostView,
  type AdditionState,
  type HostCheckView,
  plainText,
  ShoalError,
} from '@shoal/common';
import type { HostKey } from '@shoal/hosts/ssh';
import type { Actor } from '../../base/callers/actor.js';

/** A stored host of an addition. */
export interface AdditionHost extends Omit<AdditionHostView, 'hostKey' | 'progress'> {
  readonly hostKey: (HostKey & { readonly confirmed: boolean }) | null;
  /** Its agent has joined. It stays `installing` until its services run. */
  readonly joined?: true;
}

/** How an addition ends. */
export type AdditionOutcome = 'finished' | 'canceled' | 'expired';

/** A stored addition. Its `state` names the work to do, so any leader can continue it. */
export interface Addition {
  readonly id: number;
  readonly state: AdditionState;
  /** The state after `closing`. */
  readonly ending?: AdditionOutcome;
  readonly createdAt: number;
  readonly createdBy: string;
  readonly expiresAt: number;
  /** Who asked for the current work. The audit log records its requests under this name. */
  readonly actor: Actor;
  /** Type and key, as in `authorized_keys`. */
  readonly publicKey: string;
  /** The private key, encrypted with the vault's key. Null: the addition has ended. */
  readonly sealedKey: string | null;
  /** The hosts' proxy as JSON, encrypted and deleted like the key. */
  readonly sealedProxy?: string | undefined;
  readonly hosts: readonly AdditionHost[];
}

/** Hosts write parts of these texts, and an addition must fit into one value of the store. */
const most = { findings: 10, characters: 400 };
const short = (text: string): string => plainText(text, most.characters);

/** Whether it hasn't ended yet. */
export const isOpen = ({ sealedKey }: Addition): boolean => sealedKey !== null;

/** Whether it has joined the cluster. */
export const isAdded = ({ status }: AdditionHost): boolean => status === 'added';

/** A host before the first contact. */
export function newHost(target: AdditionHost['target']): AdditionHost {
  return {
    target,
    status: 'new',
    hostKey: null,
    check: null,
    problem: null,
    access: 'needed',
    accessProblem: null,
  };
}

/** @throws ShoalError `addition-unknown` */
export function hostOf({ id, hosts }: Addition, name: string): AdditionHost {
  const host = hosts.find(({ target }) => target.name === name);
  if (host === undefined)
    throw new ShoalError('addition-unknown', `Addition ${id} has no host ${plainText(name)}`);
  return host;
}

function requireWaiting(addition: Addition): void {
  const { id, state, ending } = addition;
  if (ending !== undefined)
    throw new ShoalError('addition-ended', `Addition ${id} has ended`, { hint: 'Start a new one.' });
  if (state !== 'waiting')
    throw new ShoalError('addition-busy', `Addition ${id} is still ${state}`, {
      hint: 'Wait until that has ended.',
    });
}

/**
 * Confirms host keys, and asks for a check.
 * @throws ShoalError if it isn't waiting, or a fingerprint isn't the one that the host presented
 */
export function startCheck(
  addition: Addition,
  confirm: readonly { name: string; fingerprint: string }[],
): Addition {
  requireWaiting(addition);
  for (const { name, fingerprint } of confirm) {
    const found = hostOf(addition, name).hostKey?.fingerprint;
    if (found !== fingerprint)
      throw new ShoalError(
        'addition-fingerprint-wrong',
        `${name} presented ${found ?? 'no host key'}, not ${plainText(fingerprint)}`,
        { hint: 'Check its address, and compare the fingerprint again.' },
      );
  }
  const hosts = addition.hosts.map(
    (host): AdditionHost =>
      host.hostKey?.confirmed === false && confirm.some(({ name }) => name === host.target.name)
        ? { ...host, status: 'new', problem: null, hostKey: { ...host.hostKey, confirmed: true } }
        : host,
  );
  return { ...addition, state: 'checking', hosts };
}

/** @throws ShoalError if it isn't waiting, or no host can be installed */
export function startInstall(addition: Addition): Addition {
  requireWaiting(addition);
  const isDue = ({ status }: AdditionHost) => status === 'ready' || status === 'failed';
  if (!addition.hosts.some(isDue))
    throw new ShoalError('addition-not-ready', 'No remaining host has passed the check', {
      hint: 'Fix the problems, and check again.',
    });
  const hosts = addition.hosts.map(
    (host): AdditionHost => (isDue(host) ? { ...host, status: 'installing', problem: null } : host),
  );
  return { ...addition, state: 'installing', hosts };
}

/** Asks for the key to be deleted. The first ending counts. */
export function startClosing(addition: Addition, ending: AdditionOutcome): Addition {
  if (addition.ending !== undefined) return addition;
  const stopped = {
    message: 'The installation was stopped',
    hint: 'Add the host again to continue, or clean it with: shoal host remove',
  };
  const hosts = addition.hosts.map((host): AdditionHost => {
    if (host.status !== 'installing') return host;
    return host.joined ? { ...host, status: 'added' } : failed(host, stopped);
  });
  return { ...addition, state: 'closing', ending, hosts };
}

/** The addition after a check or an installation. */
export function afterWork(addition: Addition): Addition {
  if (addition.ending !== undefined) return addition;
  return addition.hosts.every(isAdded)
    ? startClosing(addition, 'finished')
    : { ...addition, state: 'waiting' };
}

/** The host after an error. One that has joined counts as added, because it may not have the key any more. */
export function failed(
  host: AdditionHost,
  { message, hint }: { readonly message: string; readonly hint?: string | undefined },
): AdditionHost {
  const problem = { text: short(message), remedy: hint === undefined ? null : short(hint) };
  if (host.joined) return { ...host, problem, status: 'added' };
  return { ...host, problem, status: host.status === 'installing' ? 'failed' : 'blocked' };
}

/** The host after it presented its key. A fingerprint from its list confirms the key, or rules it out. */
export function scanned(host: AdditionHost, key: HostKey): AdditionHost {
  const expected = host.target.fingerprint;
  const confirmed = expected === key.fingerprint;
  if (expected === undefined || confirmed)
    return {
      ...host,
      problem: null,
      hostKey: { ...key, confirmed },
      status: confirmed ? 'new' : 'unconfirmed',
    };
  return failed(host, {
    message: `Its host key is ${key.fingerprint}, but the list has ${expected}`,
    hint: 'Check the address and the fingerprint in the list',
  });
}

/** The host after a check. Each installation also starts with one. */
export function checked(host: AdditionHost, check: HostCheckView): AdditionHost {
  const findings = ['problem', 'warning', 'skipped']
    .flatMap((status) => check.findings.filter((finding) => finding.status === status))
    .slice(0, most.findings)
    .map((one) => ({ ...one, text: short(one.text), remedy: one.remedy && short(one.remedy) }));
  const passed = host.status === 'installing' ? 'installing' : 'ready';
  return { ...host, problem: null, check: { ...check, findings }, status: check.ready ? passed : 'blocked' };
}

/** The host after its installation. Once it has joined, it needs no SSH, even if its services fail. */
export function installed(host: AdditionHost, result: AddHostResult): AdditionHost {
  if (host.status === 'blocked' || result.outcome === 'interrupted') return host;
  if (result.outcome !== 'failed') return { ...host, status: 'added', problem: null };
  return { ...failed(host, result), status: host.joined || result.step === 'serve' ? 'added' : 'failed' };
}
