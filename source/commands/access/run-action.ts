/** The common part of `lease`, `user`, `role` and `auth`. */

import type { AccountReader } from '../../actions/access/accounts.js';
import type { AccessChange } from '../../actions/access/change.js';
import { prepareAccessChange } from '../../actions/access/prepare-access.js';
import type { AccessResponse } from '../../actions/plans/access-step.js';
import { formatCount, formatNumber } from '../../base/text/quantities.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { likelyRoots } from '../../kubernetes/codec/resources.js';
import { confirmAndRunPlan, gateFlags } from '../change/run-maintenance.js';
import { loadPrinter } from '../etcdctl/printers/load-printer.js';
import { type Output, writeOutput } from '../etcdctl/printers/output.js';
import type { Printer as EtcdctlPrinter } from '../etcdctl/printers/printer.js';
import { type Command, type FlagSpec, type Invocation, UsageError } from '../shared/command.js';
import { type ConnectionTarget, withClient } from '../shared/connection.js';
import { findAction } from '../shared/find-action.js';
import { etcdctlFormats, formatFlag } from '../shared/output/format.js';
import { createPrinter, type Result } from '../shared/output/printer.js';
import { withProgress } from '../shared/progress.js';

export interface Action {
  /** As the help shows them: `ROLE KEY [RANGE_END]`. */
  readonly operands: string;
  readonly summary: string;
  /** Set for an action that only reads. */
  readonly isListing?: true;
  /** The operands of the invocation are those after the action's name. @returns the exit code */
  readonly run: (invocation: Invocation) => Promise<number>;
}

export const createBypassFlag = (...actions: readonly string[]): FlagSpec => ({
  name: 'bypass-kubernetes',
  type: 'boolean',
  actions,
  description: "allow a change that may lock out Kubernetes' API server",
});

export const createLimitFlag = (things: string, byDefault: number): FlagSpec => ({
  name: 'limit',
  type: 'string',
  placeholder: 'N',
  actions: ['list'],
  description: `read at most N ${things} (default ${byDefault})`,
});

/** Creates a command whose first operand names one of these actions. */
export function createActionCommand(
  own: Pick<Command, 'name' | 'summary' | 'description' | 'flags' | 'examples'>,
  actions: Readonly<Record<string, Action>>,
): Command {
  const entries = Object.entries(actions);
  const changes = entries.filter(([, { isListing }]) => !isListing).map(([name]) => name);
  const sharedFlags = gateFlags.map(
    (flag): FlagSpec =>
      flag.name === formatFlag.name
        ? {
            ...flag,
            choices: ['table', 'json', 'simple', ...etcdctlFormats],
            description:
              "output format: table, json (stable field names), simple, or etcdctl's fields and protobuf; -o and --json also work",
          }
        : { ...flag, actions: changes },
  );
  const command: Command = {
    ...own,
    operands: entries.map(([name, { operands }]) => `${name} ${operands}`.trim()).join(' | '),
    actionSummaries: Object.fromEntries(entries.map(([name, { summary }]) => [name, summary])),
    // The action counts its operands, and never repeats one in a message: it may be a password.
    maxOperands: Number.POSITIVE_INFINITY,
    isListing: ([name = '']) => !changes.includes(name),
    flags: [...own.flags, ...sharedFlags],
    run: (invocation) => {
      const action = findAction(command, new Map(entries), invocation);
      const [name, ...operands] = invocation.operands;
      const names = action.operands.split(' ').filter((each) => each !== '');
      const required = names.filter((each) => !each.startsWith('[')).length;
      if (operands.length < required || operands.length > names.length) {
        throw new UsageError(`usage: etcdscope ${own.name} ${name} ${action.operands}`.trim());
      }
      return action.run({ ...invocation, operands });
    },
  };
  return command;
}

/** Returns undefined unless `--write-out` names a format that only etcdctl's printers have. */
export async function loadEtcdctlPrinter({ flags }: Invocation): Promise<EtcdctlPrinter | undefined> {
  const format = etcdctlFormats.find((each) => each === flags.get(formatFlag.name));
  return format === undefined ? undefined : loadPrinter(format);
}

/** Connects, and prints either our result or, in etcdctl's formats, etcd's response. */
export function showResult(
  invocation: Invocation,
  read: (client: EtcdClient) => Promise<Result>,
  formatResponse: (printer: EtcdctlPrinter, client: EtcdClient) => Promise<Output>,
): Promise<number> {
  return withClient(invocation, async (client) => {
    const printer = await loadEtcdctlPrinter(invocation);
    await (printer === undefined
      ? createPrinter(invocation).print(await read(client))
      : writeOutput(invocation.io.stdout, await formatResponse(printer, client)));
    return 0;
  });
}

/** Connects, and runs the change after its plan and a confirmation. */
export function runChange(change: AccessChange, invocation: Invocation): Promise<number> {
  return withClient(invocation, (client, target) => planAndRunChange(change, client, target, invocation));
}

/** @param showResponse replaces the usual result of a change that was done */
export async function planAndRunChange(
  change: AccessChange,
  client: EtcdClient,
  target: ConnectionTarget,
  invocation: Invocation,
  showResponse?: (response: AccessResponse) => Promise<void>,
): Promise<number> {
  const { io, flags } = invocation;
  const { commandFlags, contextName, registryRoot, readHost } = target;
  const ports = {
    client,
    nowMs: io.now,
    commandFlags,
    readHost,
    bypasses: flags.has('bypass-kubernetes'),
    registryRoots: likelyRoots(registryRoot),
  };
  const planned = await withProgress(io, (task) =>
    prepareAccessChange({ ...ports, ...task }, change, contextName, {
      cluster: flags.get('if-cluster')?.toString(),
      rights: flags.get('if-rights')?.toString(),
    }),
  );
  const printer = await loadEtcdctlPrinter(invocation);
  const show =
    showResponse ??
    (printer && ((response: AccessResponse) => writeOutput(io.stdout, formatChange(printer, response))));
  // A program reads etcdctl's formats, so the plan goes to stderr.
  const asked = printer === undefined ? invocation : { ...invocation, io: { ...io, stdout: io.stderr } };
  return confirmAndRunPlan(
    client,
    planned,
    target,
    asked,
    show && {
      begin: async () => {},
      end: async ({ steps }) => {
        await show(steps.at(-1)?.response ?? { header: undefined });
        return 0;
      },
    },
  );
}

/** The responses that grant and renew a lease have the same fields. */
export function formatChange(printer: EtcdctlPrinter, { header, id, ttl = 0 }: AccessResponse): Output {
  return id === undefined ? printer.acknowledge({ header }, []) : printer.leaseKeepAlive({ header, id, ttl });
}

/** @throws UsageError for an empty name */
export function parseName(text: string | undefined, what: 'user' | 'role'): string {
  if (text === undefined || text === '') {
    throw new UsageError(`the name of the ${what} is empty; give one`);
  }
  return text;
}

export function describeLimit(total: number, limit: number, what: 'user' | 'role'): string {
  return total > limit ? `${formatNumber(limit)} of ${formatCount(total, what)}; --limit shows more\n` : '';
}

export async function describeAuthOff(accounts: AccountReader): Promise<string> {
  const { isEnabled } = await accounts.readState();
  return isEnabled ? '' : 'authentication is off, so every client may do everything\n';
}
