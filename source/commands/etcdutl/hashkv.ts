import { EtcdError } from '../../etcd/client/errors.js';
import type { Call } from '../etcdctl/command-line/command-table.js';
import { generalError } from '../etcdctl/exit-error.js';
import { loadPrinter } from '../etcdctl/printers/load-printer.js';
import { writeOutput } from '../etcdctl/printers/output.js';
import { hashFile } from '../snapshot/hash-file.js';
import { requireFile } from './require-file.js';

export async function runHashKv({ operands, flags, io }: Call): Promise<void> {
  const [path] = operands;
  if (path === undefined || operands.length > 1) {
    throw generalError(`accepts 1 arg(s), received ${operands.length}`);
  }
  const printer = await loadPrinter(flags.string('write-out'));
  await requireFile(path);
  const { hash, hashRevision, compactRevision } = await hashFile(path, flags.int('rev'), io).catch(
    (error: unknown) => {
      const isOfStore = error instanceof EtcdError && error.detail.includes('mvcc: ');
      throw isOfStore ? generalError(error.detail.replace('etcdserver: ', '')) : error;
    },
  );
  await writeOutput(io.stdout, printer.fileHashKv({ hash, hashRevision, compactRevision }));
}
