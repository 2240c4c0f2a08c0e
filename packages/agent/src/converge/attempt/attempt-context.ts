import type { Redactor } from '@shoal/common';
import type { TrafficReader } from '../../observe/traffic/window.js';
import type { FetchAhead } from '../ahead/fetch-ahead.js';
import type { ServiceSupply } from '../certificates/service-supply.js';
import type { HostAccess } from '../context/host-access.js';
import type { AttemptSignals } from '../context/signals.js';
import type { Drains } from '../drain/drains.js';
import type { CheckDrain } from '../drain/progress.js';
import type { RolledBackIntervals } from '../gate/rolled-back-intervals.js';
import type { TemplateFacts } from '../model/facts.js';
import type { CallProxies } from '../proxy/call-proxies.js';
import type { NodeTasks } from '../tasks/node-tasks.js';
import type { ServiceWatcher } from '../watcher/service-watcher.js';
import type { HostLocks } from '../workers/host-locks.js';
import type { Reservations } from '../workers/reservations.js';
import type { AttemptProgress } from './attempt-progress.js';
import type { AttemptRendering } from './attempt-rendering.js';
import type { Journal } from './journal.js';
import type { ObservedChanges } from './observed-changes.js';
import type { Scope } from './scope.js';
import type { TriggerRules } from './triggers.js';

/** What one attempt works with. Each function names the parts that it uses. */
export interface AttemptContext {
  readonly rules: TriggerRules;
  /** What the attempt applies, and what it has done. */
  readonly journal: Journal;
  readonly scope: Scope;
  readonly host: HostAccess;
  readonly signals: AttemptSignals;
  readonly progress: AttemptProgress;
  /** Ignores a service while it changes; the gate reports its health instead. */
  readonly watcher: Pick<ServiceWatcher, 'changing' | 'gateSaw' | 'introduce' | 'watch'>;
  readonly workers: Reservations;
  readonly locks: HostLocks;
  readonly rendering: AttemptRendering;
  /** The running attempts of revisions, with this one if it is one. */
  readonly revisions: () => readonly Pick<AttemptContext, 'rendering' | 'workers' | 'scope'>[];
  readonly drains: Drains;
  /** Undefined without a cluster. */
  readonly checkDrain: CheckDrain | undefined;
  readonly calls: Pick<CallProxies, 'add' | 'ready' | 'restore' | 'settle'>;
  readonly tasks: NodeTasks;
  readonly ahead: Pick<FetchAhead, 'finish'>;
  readonly traffic: TrafficReader;
  readonly tried: RolledBackIntervals;
  readonly supply: Pick<ServiceSupply, 'replacesExpired'>;
  readonly observed: Pick<ObservedChanges, 'follow'>;
  readonly redactor: () => Redactor;
  readonly facts: () => TemplateFacts;
}
