import { containerIdentifier, jsonObject, type LogSource } from '@shoal/common';
import { maxLineBytes } from '../../host/line-splitter.js';
import type { SourceLine } from './line-sink.js';

/** conmon logs stdout with priority 6 and stderr with 3. Newer versions let a prefix such as `<4>` choose it. */
const priorities = { stdout: [4, 5, 6, 7], stderr: [0, 1, 2, 3] } as const;

/** conmon splits lines that exceed its buffer of 8 KiB. A shorter part is the last output of a container. */
const leastPartBytes = 8000;

/** Arguments for journalctl that select one stream of a service's container. */
export function containerSelection(service: string, stream: NonNullable<LogSource['container']>): string[] {
  return [
    '--output-fields=MESSAGE,CONTAINER_PARTIAL_MESSAGE',
    `SYSLOG_IDENTIFIER=${containerIdentifier(service)}`,
    // Any user can write to the journal under this name.
    '_UID=0',
    ...priorities[stream].map((priority) => `PRIORITY=${priority}`),
  ];
}

/** Returns a function that converts journal entries to lines, and joins the parts of long ones. */
export function containerLines(key: string): (entry: string) => SourceLine | undefined {
  let begun = Buffer.alloc(0);
  return (entry) => {
    const fields = jsonObject(entry) ?? {};
    const { MESSAGE: message, __CURSOR: cursor, __REALTIME_TIMESTAMP: time } = fields;
    if (typeof cursor !== 'string' || !(typeof message === 'string' || Array.isArray(message)))
      return undefined;
    // journalctl prints text that isn't UTF-8 as an array of bytes.
    const part = Buffer.from(message as string);
    const whole = begun.length > maxLineBytes ? begun : Buffer.concat([begun, part]);
    const continues = fields['CONTAINER_PARTIAL_MESSAGE'] === 'true' && part.length >= leastPartBytes;
    begun = continues ? whole : Buffer.alloc(0);
    if (continues) return undefined;
    return {
      text: whole.toString().replace(/\r?\n$/, ''),
      ...(whole.length > maxLineBytes ? { isCut: true } : {}),
      at: Math.floor(Number(time) / 1000),
      key,
      position: { c: cursor },
    };
  };
}
