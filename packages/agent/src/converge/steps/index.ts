import type { StepHandler } from '../context/step-handler.js';
import type { Replacement } from '../files/replace.js';
import type { RenderedStep } from '../model/rendered.js';
import { type AdoptedUndo, adoptedHandler } from './adopted.js';
import { type ArchiveUndo, archiveHandler } from './archive.js';
import { type DirectoryUndo, directoryHandler } from './directory.js';
import type { DnfUndo } from './dnf-package.js';
import { downloadHandler } from './download.js';
import { type DropinUndo, dropinHandler } from './dropin.js';
import { type ExecUndo, execHandler } from './exec.js';
import { fileHandler } from './file.js';
import { type GroupUndo, groupHandler } from './group.js';
import { type HostsUndo, hostsHandler } from './hosts.js';
import { imageHandler } from './image.js';
import { linkHandler } from './link.js';
import type { PackageUndo } from './package.js';
import { anyPackageHandler } from './package-managers.js';
import { selinuxHandler } from './selinux.js';
import type { SelinuxChanges } from './selinux-settings.js';
import { type ServiceUndo, serviceHandler } from './service.js';
import { type UnitUndo, unitHandler } from './unit.js';
import { type UserUndo, userHandler } from './user.js';
import { waitHandler } from './wait.js';

/** What the journal keeps to undo a step, depending on its type. */
export type UndoRecord =
  | AdoptedUndo
  | ArchiveUndo
  | DirectoryUndo
  | DnfUndo
  | DropinUndo
  | ExecUndo
  | GroupUndo
  | HostsUndo
  | PackageUndo
  | Replacement
  | SelinuxChanges
  | ServiceUndo
  | UnitUndo
  | UserUndo
  | Readonly<Record<string, never>>;

const handlers = {
  adopted: adoptedHandler,
  archive: archiveHandler,
  directory: directoryHandler,
  download: downloadHandler,
  dropin: dropinHandler,
  exec: execHandler,
  file: fileHandler,
  group: groupHandler,
  hosts: hostsHandler,
  image: imageHandler,
  link: linkHandler,
  package: anyPackageHandler,
  selinux: selinuxHandler,
  service: serviceHandler,
  unit: unitHandler,
  user: userHandler,
  wait: waitHandler,
} as const;

/** The handler of a step type. The table guarantees that the types match, which the compiler can't check. */
export function handlerOf(type: RenderedStep['type']): StepHandler<RenderedStep, UndoRecord> {
  return handlers[type] as unknown as StepHandler<RenderedStep, UndoRecord>;
}
