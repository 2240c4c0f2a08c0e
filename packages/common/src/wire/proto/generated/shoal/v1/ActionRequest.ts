// Original file: shoal/v1/link.proto


/**
 * Run one of a service's actions, as the manifest in force defines it.
 */
export interface ActionRequest {
  'id'?: (string);
  'service'?: (string);
  'action'?: (string);
  'values'?: ({[key: string]: string});
  'file'?: (Buffer | Uint8Array | string);
  'confirmed'?: (boolean);
  /**
   * If set, `action` names a task. It is only started, as a run with this id.
   */
  'taskRun'?: (string);
  '_file'?: "file";
  '_taskRun'?: "taskRun";
}

/**
 * Run one of a service's actions, as the manifest in force defines it.
 */
export interface ActionRequest__Output {
  'id': (string);
  'service': (string);
  'action': (string);
  'values': ({[key: string]: string});
  'file'?: (Buffer);
  'confirmed': (boolean);
  /**
   * If set, `action` names a task. It is only started, as a run with this id.
   */
  'taskRun'?: (string);
  '_file'?: "file";
  '_taskRun'?: "taskRun";
}
