/** Members whose data and whose cluster disagree about who they are. */

import { saveMemberBuckets } from '../../../support/etcd/old-member-buckets.js';
import type { ListedMember } from '../checks/gateway.js';
import type { Machine } from '../cluster.js';
import type { Host } from '../hosts/host.js';
import type { Layout } from '../layouts/layout.js';
import { installData, restore, runEtcd } from './etcd-programs.js';
import { type Fault, type Stage, severalVoters } from './fault.js';
import { insist, type Sabotage } from './sabotage.js';

const restored = '/tmp/restored';

export const formatPeerUrl = ({ scheme }: Layout, { address }: Pick<Host, 'address'>): string =>
  `${scheme}://${address}:2380`;

export function listIdentityFlags(
  layout: Layout,
  host: Host,
  cluster: readonly Pick<Host, 'name' | 'address'>[],
): string[] {
  return [
    `--name=${host.name}`,
    `--initial-advertise-peer-urls=${formatPeerUrl(layout, host)}`,
    `--initial-cluster=${cluster.map((each) => `${each.name}=${formatPeerUrl(layout, each)}`).join()}`,
  ];
}

export const listMembers = async ({ gateway }: Machine): Promise<readonly ListedMember[]> =>
  (await gateway.call('cluster/member/list', {}))?.members ?? [];

/** The member list tells the result, because a request that timed out may have been applied. */
export const removeMember = (act: Sabotage, machine: Machine, other: Machine): Promise<void> =>
  act.change(machine, 'is removed from the cluster', () =>
    insist(`${machine.host.name} is not removed`, async () => {
      const members = await listMembers(other);
      const member = members.find(({ name }) => name === machine.host.name);
      if (member !== undefined) {
        await other.gateway.call('cluster/member/remove', { ID: member.ID });
      }
      return members.length > 0 && member === undefined;
    }),
  );

/** Restores a stopped member from its own database. */
export async function restoreOwn(
  { own, act, scenario: { layout, version } }: Stage,
  flags: readonly string[],
): Promise<void> {
  await act.change(own, `is restored with the flags [${flags.join(' ')}]`, async () => {
    await restore(own.host, version, [layout.dataDirectory, restored], flags);
    await installData(own.host, layout, restored);
  });
}

/** A member whose flags name only itself would begin a second cluster, so it stays down. */
export async function startWithoutData({ own, act, scenario: { layout, voters } }: Stage): Promise<void> {
  if (voters > 1 && !(layout.growsFromOne && own.host.name === 'm1')) {
    await act.failToStart(
      own,
      /has already been bootstrapped|member count is unequal|is out of range \[lastIndex/u,
    );
  }
}

export const membershipFaults: readonly Fault[] = [
  {
    name: 'wiped-member',
    shapes: severalVoters,
    async cause(stage) {
      const { own, act } = stage;
      await act.wipe(own);
      await startWithoutData(stage);
      act.expect({ machine: own, causes: ['empty-directory'] });
    },
  },
  {
    name: 'removed-member',
    shapes: severalVoters,
    async cause({ own, others, act, dice }) {
      await act.kill(own);
      await removeMember(act, own, dice.pick(others));
      await act.failToStart(own, /permanently removed/u);
      act.expect({ machine: own, causes: ['removed-member'] });
    },
  },
  {
    name: 'other-cluster',
    shapes: severalVoters,
    async cause(stage) {
      const { own, others, act, scenario } = stage;
      const hosts = [own, ...others].map(({ host }) => host);
      await act.killAfterCommit(own);
      await restoreOwn(stage, [
        ...listIdentityFlags(scenario.layout, own.host, hosts),
        '--initial-cluster-token=other',
      ]);
      await act.bootInto(own, /cluster ID mismatch/u);
      act.expect({ machine: own, causes: ['other-cluster'] });
    },
  },
  {
    name: 'learner-on-this-host',
    shapes: [1, 3],
    needs: { hasLearner: true },
    cause: async ({ own, learner = own, act }) => act.expect({ machine: learner }),
  },
  {
    name: 'localhost-peer-url',
    shapes: [1],
    needs: { hasLearner: false },
    async cause(stage) {
      const { own, act, scenario } = stage;
      await act.killAfterCommit(own);
      await restoreOwn(stage, []);
      act.boot(own);
      await act.write(own);
      const url = formatPeerUrl(scenario.layout, own.host);
      const isRepaired = async () => (await listMembers(own)).some(({ peerURLs }) => peerURLs.join() === url);
      act.expect({ machine: own, isRepaired });
    },
  },
  {
    // A restore by 3.4 keeps the old members in the database. 3.5 before 3.5.26 hides them, and 3.6 counts them again.
    name: 'zombie-members',
    shapes: [1],
    // Without a Raft snapshot that 3.6 wrote, the remedy begins with an edit of etcd's settings, which no command does.
    needs: { hasLearner: false, takesSnapshots: true },
    fits: (_, version) => version === '3.6',
    // Only the snapshot of etcd's start proves that a removal is safe. The game's short interval would soon purge it.
    flags: { 'max-snapshots': '1000' },
    async prepare(host, { layout }) {
      const gone = [2, 3].map((number) => ({ name: `m${number}`, address: `10.77.0.${number}` }));
      const flags = listIdentityFlags(layout, host, [host]);
      const oldFlags = [...listIdentityFlags(layout, host, [host, ...gone]), '--initial-cluster-token=old'];
      await runEtcd(host, '3.4', '/tmp/old', oldFlags, /(?:is starting a new election.*){2}/su);
      await restore(host, '3.4', ['/tmp/old', restored], flags);
      await runEtcd(host, '3.4', restored, flags, /enabled capabilities for version 3\.4/u);
      const restoreLeftOver = await saveMemberBuckets(host.locate(`${restored}/member/snap/db`));
      await runEtcd(host, '3.5', restored, flags, /cluster version is updated/u);
      await restoreLeftOver();
      await installData(host, layout, restored);
      await host.run('rm -r /tmp/old');
    },
    async cause({ own, act }) {
      await insist('no member is left over', async () => (await listMembers(own)).length > 1);
      act.expect({
        machine: own,
        hasTwoStages: true,
        isRepaired: async () => (await listMembers(own)).length === 1,
      });
    },
  },
];
