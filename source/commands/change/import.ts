import { errorMessage } from '../../../node-core/shared/error-message.js';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { prepareImport } from '../../actions/keys/import-plan.js';
import { type KeyFile, keyFileBytesMax, parseKeyFile } from '../../actions/keys/key-file.js';
import { LargeFile } from '../../actions/keys/large-file.js';
import { boundTransferHeap } from '../../base/heap-bounds.js';
import { byteSize } from '../../base/text/quantities.js';
import { inputName, readInput } from '../read/decode-input.js';
import type { Command, CommandIo } from '../shared/command.js';
import { withProgress } from '../shared/progress.js';
import { leaseFlags, parseLeaseFlags } from './lease-flags.js';
import { bypassFlag, withKeysPorts } from './many-keys.js';
import { gateFlags, planAndRun, showSecretsFlag } from './run-maintenance.js';

export const importCommand: Command = {
  name: 'import',
  summary: 'write the keys from a file to the cluster',
  description:
    'Reads a file from etcdscope export, or from get -w json of etcdscope or etcdctl. Shows what would change, and asks for confirmation.',
  operands: 'FILE',
  flags: [
    ...leaseFlags,
    {
      name: 'overwrite',
      type: 'boolean',
      description: 'also replace keys that have another lease than in the file',
    },
    {
      name: 'empty-values',
      type: 'boolean',
      description: 'accept a file that has no values at all, and write empty values',
    },
    bypassFlag,
    showSecretsFlag,
    ...gateFlags,
  ],
  examples: {
    'etcdscope import app.json --dry-run': 'show which keys are new, and how the existing keys would change',
    'etcdscope import - --yes < app.json': 'import from standard input, for a script',
  },
  run: async (invocation) => {
    const { operands, flags, io } = invocation;
    const [operand = ''] = operands;
    const request = {
      file: await readKeyFile(operand, flags.has('empty-values'), io),
      name: operand,
      drops: parseLeaseFlags(flags),
      overwrites: flags.has('overwrite'),
      bypasses: flags.has(bypassFlag.name),
    };
    return planAndRun(invocation, (client, target) =>
      withKeysPorts(client, target, io, (ports) => prepareImport(ports, request, target.contextName)),
    );
  },
};

export async function readKeyFile(operand: string, allowsEmpty: boolean, io: CommandIo): Promise<KeyFile> {
  const tooLarge = `it is larger than ${byteSize(keyFileBytesMax)}; export smaller prefixes, or see etcdscope copy --help`;
  boundTransferHeap();
  try {
    return await withProgress(io, async (task) => {
      const large = operand === '-' ? undefined : await LargeFile.open(operand, keyFileBytesMax, task.signal);
      const source = large ?? (await readInput(operand, io, { bytes: keyFileBytesMax, tooLarge }));
      return parseKeyFile(source, { ...task, allowsEmpty });
    });
  } catch (error) {
    io.signal.throwIfAborted();
    throw new ExpectedError(`${inputName(operand)}: ${errorMessage(error)}`);
  }
}
