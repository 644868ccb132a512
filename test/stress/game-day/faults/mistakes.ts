/** The operator's own mistakes, made with etcd's tools. None of them lets two clusters take writes yet. */

import { type Fault, severalVoters } from './fault.js';
import { formatPeerUrl, listIdentityFlags, listMembers, removeMember, restoreOwn } from './membership.js';
import { insist } from './sabotage.js';

export const mistakeFaults: readonly Fault[] = [
  {
    // The learner's host is the only one whose flags give another cluster id than the founders' flags.
    name: 'added-with-state-new',
    shapes: [2, 2, 3],
    needs: { hasLearner: true },
    async cause({ own, learner = own, act, scenario: { layout } }) {
      const { host, supervisor } = learner;
      const url = formatPeerUrl(layout, host);
      await act.wipe(learner);
      await removeMember(act, learner, own);
      await act.change(learner, 'is added as a voter', () =>
        insist(`${host.name} is not added`, async () => {
          await own.gateway.call('cluster/member/add', { peerURLs: [url] });
          return (await listMembers(own)).some(({ peerURLs }) => peerURLs.includes(url));
        }),
      );
      const path = layout.configPath ?? layout.flagsPath;
      await act.change(learner, 'has the cluster state "new"', () =>
        host.write(path, host.read(path).replaceAll(/(?<=cluster.state\W+)existing/giu, 'new')),
      );
      act.boot(learner);
      await insist(`${host.name} meets no other cluster`, () =>
        /cluster ID mismatch/u.test(supervisor.output),
      );
      act.expect({ machine: learner, causes: ['other-cluster'] });
    },
  },
  {
    name: 'restored-alone-beside-quorum',
    shapes: severalVoters,
    async cause(stage) {
      const { own, others, act, scenario } = stage;
      await act.stop(own);
      await restoreOwn(stage, listIdentityFlags(scenario.layout, own.host, [own.host]));
      await act.write(...others.slice(0, 1));
      act.noteSplit();
      act.expect({ machine: own });
    },
  },
  {
    name: 'old-members-come-back',
    shapes: severalVoters,
    needs: { hasLearner: false },
    async cause(stage) {
      const { own, others, majority, act, scenario, dice } = stage;
      const [back, gone] = [others.slice(0, majority - 1), others.slice(majority - 1)];
      await act.killAfterCommit(own, ...others);
      await act.destroy(...gone);
      await restoreOwn(stage, [
        ...listIdentityFlags(scenario.layout, own.host, [own.host]),
        '--initial-cluster-token=restored',
      ]);
      act.boot(own);
      await act.write(own);
      act.boot(...back);
      act.noteSplit();
      act.expect({ machine: dice.pick(back) });
      act.sendOperator(dice.pick([own, ...back]));
    },
  },
];
