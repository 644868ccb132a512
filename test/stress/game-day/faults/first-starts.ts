/** Mistakes in a first start. On its own host, a member that never ran looks like a member that lost its data. */

import type { Machine } from '../cluster.js';
import type { Fault, Stage } from './fault.js';
import { formatPeerUrl, listMembers } from './membership.js';
import { insist } from './sabotage.js';

const sharedName = 'template';

/** Adds the second voter of the cluster, which ends the quorum until that voter starts. Returns its machine. */
async function addVoter({ own, others: [other = own], act, scenario }: Stage): Promise<Machine> {
  const [added, first] = own.supervisor.process === undefined ? [own, other] : [other, own];
  const url = formatPeerUrl(scenario.layout, added.host);
  await act.change(added, 'is added as a voter', () =>
    insist(`${added.host.name} is not added`, async () => {
      const reply = await first.gateway.call('cluster/member/add', { peerURLs: [url] });
      // A request that timed out may have been applied.
      return reply !== undefined || (await listMembers(first)).length > 1;
    }),
  );
  act.allowCause(added, 'empty-directory');
  return added;
}

export const firstStartFaults: readonly Fault[] = [
  {
    name: 'added-voter-not-started',
    shapes: [2],
    needs: { hasLearner: false },
    unstarted: 'last voter',
    // The kubelet starts a member as soon as it has a manifest.
    fits: ({ scheme }) => scheme === 'http',
    async cause(stage) {
      stage.act.expect({ machine: await addVoter(stage), causes: ['empty-directory'], hasNeverRun: true });
    },
  },
  {
    name: 'added-voter-wrong-port',
    shapes: [2],
    needs: { hasLearner: false },
    unstarted: 'last voter',
    async cause(stage) {
      const { act, scenario } = stage;
      const machine = await addVoter(stage);
      const { host } = machine;
      const path = scenario.layout.configPath ?? scenario.layout.flagsPath;
      const entry = `${host.name}=${formatPeerUrl(scenario.layout, host)}`;
      const right = host.read(path);
      await act.change(machine, 'has its own peer port as 2390 in its initial cluster', () =>
        host.write(path, right.replace(entry, entry.replace(/2380$/u, '2390'))),
      );
      await act.failToStart(machine, /error validating peerURLs/u);
      const handWork = {
        description: 'corrects the port',
        names: [entry, `${host.address}:2390`],
        perform: () => host.write(path, right),
      };
      act.expect({
        machine,
        causes: ['member-list'],
        setting: 'initial-cluster',
        hasNeverRun: true,
        handWork,
      });
    },
  },
  {
    name: 'founders-with-one-name',
    shapes: [3],
    needs: { hasLearner: false, hasBackups: false, login: 'none' },
    unstarted: 'all',
    // A change of a manifest would start the other members too early.
    fits: ({ scheme }) => scheme === 'http',
    async cause({ own, others, act, scenario: { layout } }) {
      const path = layout.configPath ?? layout.flagsPath;
      const rightFiles = new Map([own, ...others].map((machine) => [machine, machine.host.read(path)]));
      // Debian's unit takes the host name, unless a variable sets another name.
      const variable = layout.configPath === undefined ? `ETCD_NAME="${sharedName}"\n` : '';
      for (const [machine, right] of rightFiles) {
        await act.change(machine, `has the name "${sharedName}"`, () =>
          machine.host.write(path, `${right.replaceAll(/\bm\d\b/gu, sharedName)}${variable}`),
        );
        act.allowCause(machine, 'empty-directory');
      }
      await act.failToStart(own, /but missing from|has different number of URLs/u);
      const handWork = {
        description: 'gives each member its own name, and starts the other members',
        names: [sharedName],
        perform() {
          for (const [{ host }, right] of rightFiles) {
            host.write(path, right);
          }
          act.boot(...others);
        },
      };
      act.expect({ machine: own, causes: ['initial-cluster'], setting: 'name', hasNeverRun: true, handWork });
    },
  },
];
