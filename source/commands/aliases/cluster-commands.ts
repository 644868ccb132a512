/** The commands of etcdctl and etcdutl about a cluster or a file. Their output matches those tools. */

import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import {
  DowngradeRequest_DowngradeAction as Action,
  AlarmType,
} from '../../../proto/generated/etcdserverpb.js';
import { safeText } from '../../base/text/safe-text.js';
import { programVersion } from '../../base/version.js';
import { explainOldDowngrade } from '../../etcd/client/older-members.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';
import { disarmAlarm } from '../change/disarm.js';
import { gateFlags } from '../change/run-maintenance.js';
import { etcdutlTable } from '../etcdutl/table.js';
import { type Command, type FlagSpec, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { etcdctlFormatFlag } from '../shared/output/format.js';
import { write } from '../shared/output/write.js';
import { describeEntry, runAsEtcdctl } from './run-as-etcdctl.js';
import { runWithPlan } from './run-with-plan.js';

const gatesOf = (...actions: string[]): readonly FlagSpec[] => [
  ...gateFlags.filter(({ type }) => type === 'boolean').map((flag) => ({ ...flag, actions })),
  etcdctlFormatFlag,
];

const endpoint = describeEntry('endpoint');

export const endpointCommand: Command = {
  ...endpoint,
  summary: "show each endpoint's status, health or hash, as etcdctl does",
  flags: [...endpoint.flags, etcdctlFormatFlag],
  examples: {
    'etcdscope endpoint status --cluster -w table': "print etcdctl's table; etcdscope status shows more",
    'etcdscope endpoint health': 'exit with code 1 unless every endpoint is healthy',
    'etcdscope endpoint hashkv --cluster': 'print the hash of each member',
  },
  run: (invocation) => runAsEtcdctl('endpoint', invocation),
};

export const alarmCommand: Command = {
  ...describeEntry('alarm'),
  summary: 'list the alarms, or disarm them',
  description: 'Disarming shows a plan for each kind of alarm.',
  flags: gatesOf('disarm'),
  examples: {
    'etcdscope alarm list': 'list the alarms; prints nothing if no alarm is raised',
    'etcdscope alarm disarm --dry-run': 'check whether the alarms can be cleared',
  },
  run: (invocation) =>
    invocation.operands[0] !== 'disarm'
      ? runAsEtcdctl('alarm', invocation)
      : withClient(invocation, async (client, target) => {
          const { alarms } = await client.maintenance.alarm({}, { signal: invocation.io.signal });
          const raised = (['CORRUPT', 'NOSPACE'] as const).filter((kind) =>
            alarms.some(({ alarm }) => alarm === AlarmType[kind]),
          );
          for (const kind of raised.length === 0 ? (['NOSPACE'] as const) : raised) {
            await disarmAlarm(client, target, kind, invocation);
          }
          return 0;
        }),
};

export const downgradeCommand: Command = {
  ...describeEntry('downgrade'),
  flags: gatesOf('enable', 'cancel'),
  examples: {
    'etcdscope downgrade validate 3.5': 'check that a 3.6 cluster can be downgraded to 3.5',
    'etcdscope downgrade enable 3.5':
      "lower the cluster's storage version; afterwards, replace the members one by one",
    'etcdscope downgrade cancel': 'return to the newer version',
  },
  run: (invocation) => {
    const [action, version] = invocation.operands;
    if ((action === 'cancel') !== (version === undefined)) {
      throw new UsageError(`usage: etcdscope downgrade ${downgradeCommand.operands}`);
    }
    const refusal = explainOldDowngrade(version ?? '');
    if (refusal !== undefined) {
      throw new ExpectedError(refusal);
    }
    if (action !== 'enable' && action !== 'cancel') {
      return runAsEtcdctl('downgrade', invocation);
    }
    return runWithPlan(
      'downgrade',
      async ({ maintenance }) => {
        if (version === undefined) {
          return {
            action: 'downgrade',
            title: 'Cancel the downgrade',
            happens: ['The cluster version rises again once all members run the newer etcd.'],
            undo: 'Enable the downgrade again.',
            effects: [{ kind: 'proposes' }],
          };
        }
        await maintenance.downgrade({ action: Action.VALIDATE, version }, { signal: invocation.io.signal });
        return {
          action: 'downgrade',
          title: `Enable a downgrade to ${safeText(version)}`,
          happens: [
            'The cluster version is lowered, and each member converts its storage. Newer features stop working.',
            'Save a snapshot first. Afterwards, restart the members one by one with the older etcd.',
          ],
          undo: `${renderForCaller(onExamined('downgrade', 'cancel'))}, as long as one member runs the newer etcd.`,
          effects: [{ kind: 'involves-all-members' }],
        };
      },
      invocation,
    );
  },
};

const hashKv = describeEntry('hashkv', etcdutlTable);

export const hashKvCommand: Command = {
  ...hashKv,
  connects: false,
  flags: [...hashKv.flags, etcdctlFormatFlag],
  examples: {
    'etcdscope hashkv backup.db': 'print the same hash that endpoint hashkv prints for that revision',
  },
  run: (invocation) => runAsEtcdctl('hashkv', invocation, undefined, etcdutlTable),
};

export const versionCommand: Command = {
  name: 'version',
  summary: "print the versions of this program and of etcd's API",
  operands: '',
  connects: false,
  isListing: () => true,
  flags: [],
  examples: { 'etcdscope version': "print these versions; for the members' versions, use etcdscope status" },
  run: ({ io }) => write(io.stdout, `etcdscope version: ${programVersion}\nAPI version: 3.6\n`).then(() => 0),
};
