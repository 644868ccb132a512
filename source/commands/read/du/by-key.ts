import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../../base/text/json-output.js';
import { byteSize, formatNumber, percent } from '../../../base/text/quantities.js';
import { keyText } from '../../../base/text/safe-text.js';
import type { EtcdClient } from '../../../etcd/client/api.js';
import { describeKeyUsage } from '../../../keyspace/history/describe-key-usage.js';
import { type KeySize, type KeyUsage, measureKeyUsage } from '../../../keyspace/history/key-usage.js';
import { planKeyUsage } from '../../../keyspace/history/key-usage-plan.js';
import { createPacedReads } from '../../../keyspace/paced-reads.js';
import { confirmCost } from '../../shared/ask-line.js';
import type { Invocation } from '../../shared/command.js';
import { createPrinter, type Result } from '../../shared/output/printer.js';
import { rightAligned } from '../../shared/output/table.js';
import { linesText, write } from '../../shared/output/write.js';
import { withProgress } from '../../shared/progress.js';

export async function showLargestKeys(
  client: EtcdClient,
  prefix: ByteString,
  { flags, io }: Invocation,
): Promise<number> {
  const ports = { ...createPacedReads(client, io), client, signal: io.signal };
  const plan = await planKeyUsage(prefix, flags.has('exact'), ports);
  if (plan.isLarge) {
    await confirmCost(plan.cost, flags.has('yes') || !plan.needsConsent, io);
  }
  const usage = await withProgress(io, ({ onProgress }) => measureKeyUsage(plan, ports, onProgress));
  await createPrinter({ flags, io }, 'table').print(describeLargestKeys(prefix, usage));
  const canReadMore = usage.unreadRevisions > 0 && !flags.has('exact');
  await write(
    io.stderr,
    `${describeKeyUsage(usage)}${canReadMore ? ' --exact reads the whole history.' : ''}\n`,
  );
  return 0;
}

const formatKey = ({ key }: KeySize): string => keyText(toBytes(key));

function describeLargestKeys(prefix: ByteString, usage: KeyUsage): Result {
  return {
    json: () => toJson(prefix, usage),
    text: () =>
      linesText(usage.largest.map((size) => `${size.revisions}\t${size.bytes}\t${formatKey(size)}`)),
    table: () => ({
      columns: [...['BYTES', 'SHARE', 'CURRENT', 'REVISIONS'].map(rightAligned), 'KEY'],
      rows: usage.largest.map((size) => [
        `${size.isEstimate ? 'about ' : ''}${byteSize(size.bytes)}`,
        percent(size.bytes / usage.bytes),
        size.currentBytes === 0 ? 'deleted' : byteSize(size.currentBytes),
        formatNumber(size.revisions),
        formatKey(size),
      ]),
    }),
  };
}

function toJson(prefix: ByteString, { largest, revision, ...totals }: KeyUsage): Json {
  return {
    by: 'key',
    ...bytesField('prefix', toBytes(prefix)),
    revision,
    ...totals,
    largest: largest.map(({ key, bytes, currentBytes, revisions, isEstimate }) => ({
      ...bytesField('key', toBytes(key)),
      bytes,
      currentBytes,
      revisions,
      deleted: currentBytes === 0,
      estimated: isEstimate,
    })),
  };
}
