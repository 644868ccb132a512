import type { Command, FlagSpec } from '../shared/command.js';
import { connectionFlags } from '../shared/connection-flags.js';
import { etcdctlFormats, formatFlag } from '../shared/output/format.js';

/** The commands that etcdctl or etcdutl have under the same name. */
export const etcdctlNames: ReadonlySet<string> = new Set([
  ...['get', 'put', 'del', 'txn', 'watch', 'compact', 'compaction', 'lease', 'lock', 'elect', 'make-mirror'],
  ...['endpoint', 'alarm', 'defrag', 'member', 'move-leader', 'snapshot', 'downgrade', 'check', 'hashkv'],
  ...['auth', 'user', 'role', 'version', 'completion'],
]);

/** The global flags of etcdctl that no help lists, unless the command has them itself. */
const globalFlags: readonly FlagSpec[] = [
  formatFlag,
  { name: 'hex', type: 'boolean', description: 'print bytes and ids in hexadecimal' },
  { name: 'max-request-bytes', type: 'string', placeholder: 'N', description: 'maximum size of a request' },
  { name: 'max-recv-bytes', type: 'string', placeholder: 'N', description: 'maximum size of a response' },
];

/** Returns the flags that a command accepts: its own, and etcdctl's global flags if etcdctl has the command. */
export function listAcceptedFlags({ name, flags, connects = true }: Command): readonly FlagSpec[] {
  if (!etcdctlNames.has(name)) {
    return [...flags, ...(connects ? connectionFlags : [])];
  }
  const others = globalFlags.filter((global) => !flags.some((own) => own.name === global.name));
  return [...flags, ...others, ...connectionFlags].map((flag) =>
    flag.name === formatFlag.name
      ? { ...flag, choices: [...new Set([...(flag.choices ?? []), ...etcdctlFormats])] }
      : flag,
  );
}
