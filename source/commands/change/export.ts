import { selectPrefix } from '../../actions/edit/selection.js';
import { exportKeys } from '../../actions/keys/export-keys.js';
import { fromBytes, toBytes } from '../../base/bytes/byte-string.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import { type Command, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { withConsistency } from '../shared/consistency.js';
import { fileFlag, identityFlag } from '../shared/file-flag.js';
import { parseKeyOperand } from '../shared/key-range.js';
import { explainWrongPath } from '../shared/no-keys.js';
import { parseCountFlag } from '../shared/numbers.js';
import { formatFlag } from '../shared/output/format.js';
import { createPrinter } from '../shared/output/printer.js';
import { CommandPast, incompletePast, pastBackupsFlag } from '../shared/past.js';
import { withKeysPorts } from './many-keys.js';

export const exportCommand: Command = withConsistency({
  name: 'export',
  summary: 'write the keys below a prefix to a file',
  description: 'The file has the exact bytes of all keys at one revision. Only you can read the file.',
  operands: 'PREFIX FILE',
  flags: [
    {
      name: 'rev',
      type: 'string',
      placeholder: 'REVISION',
      description: 'export the keys as they were at this revision',
    },
    { name: 'overwrite', type: 'boolean', description: 'replace FILE if it exists' },
    {
      name: 'prefix',
      type: 'boolean',
      description: 'accepted for consistency with get; PREFIX is always a prefix',
    },
    { name: 'hex', type: 'boolean', description: 'PREFIX is hexadecimal' },
    fileFlag,
    pastBackupsFlag,
    identityFlag,
    formatFlag,
  ],
  exitCodes: [incompletePast],
  examples: {
    'etcdscope export /app/ app.json': 'save a directory, for etcdscope import',
    'etcdscope export /config/ config.json --file backup.db': 'export a directory from a snapshot',
  },
  run: (invocation) => {
    const { operands, flags, io } = invocation;
    const [prefix = '', path = ''] = operands;
    if (path === '' || path === '-') {
      throw new UsageError(
        `export writes a file; for standard output: ${renderForCaller(onExamined('get', 'PREFIX', '--prefix', '-w', 'json'))}`,
      );
    }
    const request = {
      selection: selectPrefix(fromBytes(parseKeyOperand(prefix, flags.has('hex')))),
      path,
      revision: parseCountFlag(flags, 'rev', 0),
      overwrites: flags.has('overwrite'),
    };
    return withClient({ ...invocation, canReadFile: true }, (client, target) => {
      const past = new CommandPast(client, target, io, request.revision > 0);
      return past.run(async () => {
        await explainWrongPath(client, target, { key: toBytes(request.selection.from) }, invocation);
        const { message, ...figures } = await withKeysPorts(past.client, target, io, (ports) =>
          exportKeys(ports, request),
        );
        const source = await past.readJsonFields();
        await createPrinter(invocation).print({
          json: () => ({ file: path, ...figures, ...source }),
          text: () => `${message}\n`,
        });
        return 0;
      });
    });
  },
});
