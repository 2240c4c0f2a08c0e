// Original file: shoal/v1/link.proto


/**
 * The programs on a node that can be adopted.
 */
export interface ProgramsResult {
  'id'?: (string);
  /**
   * A list of FoundProgram (packages/common/src/model/adoption). It contains secrets.
   */
  'programsJson'?: (string);
  /**
   * Why the host couldn't be read; empty if it could.
   */
  'error'?: (string);
}

/**
 * The programs on a node that can be adopted.
 */
export interface ProgramsResult__Output {
  'id': (string);
  /**
   * A list of FoundProgram (packages/common/src/model/adoption). It contains secrets.
   */
  'programsJson': (string);
  /**
   * Why the host couldn't be read; empty if it could.
   */
  'error': (string);
}
