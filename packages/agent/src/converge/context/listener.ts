import type { StepEvent } from '@shoal/common';
import type { BackendPorts } from '../../membership/offline-backends.js';
import type { ObservedService } from '../../observe/model/observed-service.js';

/** Receives the converger's events. Calls are synchronous and must not throw. */
export interface ConvergeListener {
  /** `Converger.report` returns something else now. */
  reportChanged(): void;
  stepEvent(event: StepEvent): void;
  observedChanged(services: readonly ObservedService[]): void;
  /** The result of `checkedPorts`, after each rendering. */
  backendPorts(ports: BackendPorts): void;
  /** A line of a child process's output (process supervisor). */
  processOutput(service: string, line: string): void;
}
