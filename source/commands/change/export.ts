import { exportKeys } from '../../actions/keys/export-keys.js';
import { selectPrefix } from '../../actions/keys/selection.js';
import { fromBytes } from '../../base/bytes/byte-string.js';
import { type Command, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter } from '../shared/output/printer.js';
import { backupsFlag } from '../shared/salvage-flags.js';
import { withKeysPorts } from './many-keys.js';

export const exportCommand: Command = {
  name: 'export',
  summary: 'write the keys of a prefix to a file that only you can read, byte for byte and of one revision',
  operands: 'PREFIX FILE',
  minOperands: 2,
  maxOperands: 2,
  connects: true,
  flags: [
    {
      name: 'rev',
      type: 'string',
      placeholder: 'REVISION',
      description: 'the keys as they were at this revision',
    },
    { name: 'overwrite', type: 'boolean', description: 'replace FILE if it exists' },
    { name: 'prefix', type: 'boolean', description: 'accepted as in get; PREFIX is always a prefix' },
    { name: 'hex', type: 'boolean', description: 'PREFIX is hexadecimal' },
    fileFlag,
    backupsFlag,
    identityFlag,
    formatFlag,
  ],
  examples: [
    { line: 'etcdscope export /app/ app.json', does: 'save a directory, for etcdscope import' },
    {
      line: 'etcdscope export /config/ config.json --file backup.db',
      does: 'take a directory out of a snapshot',
    },
  ],
  run: (invocation) => {
    const { operands, flags, io } = invocation;
    const [prefix = '', path = ''] = operands;
    if (path === '' || path === '-') {
      throw new UsageError(
        'export writes a file; for standard output: etcdscope get PREFIX --prefix -w json',
      );
    }
    const request = {
      selection: selectPrefix(fromBytes(parseKeyOperand(prefix, flags.has('hex')))),
      path,
      revision: parseCountFlag(flags, 'rev', 0),
      overwrites: flags.has('overwrite'),
    };
    return withClient({ ...invocation, canReadFile: true }, async (client, target) => {
      const { message, ...figures } = await withKeysPorts(client, target, io, (ports) =>
        exportKeys(ports, request),
      );
      await createPrinter(invocation).print({
        json: () => ({ file: path, ...figures }),
        text: () => `${message}\n`,
      });
      return 0;
    });
  },
};
