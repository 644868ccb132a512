import { eventually } from '../eventually.js';
import { clientOf } from './connect.js';

/**
 * Values near the limit of an etcd with a raised limit. They contain this word near their end, for searches.
 */

export const needle = 'needle-in-the-hay';

/** Flags for an etcd that accepts such values. */
export const bigValueFlags: readonly string[] = ['--max-request-bytes=33554432'];

const bytes = 15_000_000;

export function bigJson(): Buffer {
  const item = (index: number) => ({ index, name: `item ${index}`, labels: { app: 'web' }, list: [1, 2, 3] });
  const count = Math.floor(bytes / (JSON.stringify(item(123_456)).length + 1));
  const items = Array.from({ length: count }, (_, index) => item(index));
  return Buffer.from(JSON.stringify([...items, { name: needle }]));
}

export function bigText(): Buffer {
  const line = 'a line of a log that is neither long nor short, 漢字 included\n';
  return Buffer.from(`${line.repeat(Math.floor(bytes / Buffer.byteLength(line)))}${needle}\n`);
}

export async function putValues(
  endpoint: string,
  values: Readonly<Record<string, Uint8Array | string>>,
): Promise<void> {
  const client = clientOf(endpoint);
  try {
    for (const [key, value] of Object.entries(values)) {
      // etcd's own time limit is seven seconds, which a busy disk may exceed.
      await eventually(`${key} is written`, () =>
        client.kv.put({ key: Buffer.from(key), value: Buffer.from(value) }).catch(() => undefined),
      );
    }
  } finally {
    client.close();
  }
}
