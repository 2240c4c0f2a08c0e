/** Result of a parser. */
export interface ParsedLine {
  /** When the line was written, milliseconds since the epoch. */
  readonly at?: number;
  readonly fields: Readonly<Record<string, string>>;
}

/** Longest value of a field, characters; longer ones are cut. The line itself stays complete. */
export const maxFieldLength: number = 1024;

/** Most fields of a line. */
export const maxFields: number = 32;
