import { dropInDirectory, showSystemd } from '../hosts/unit-file.js';
import { anyShape, type Fault, severalVoters } from './fault.js';
import { insist } from './sabotage.js';

const dropRules = ['sport', 'dport']
  .map((end) => `tcp ${end} 2380 numgen random mod 100 < 15 drop;`)
  .join(' ');

/** The start timeout is longer than a seed, so that no later kill races with triage. */
const withoutNotification = '[Service]\nUnsetEnvironment=NOTIFY_SOCKET\nTimeoutStartSec=1800\n';

/** Most requests succeed during these faults. */
export const intermittentFaults: readonly Fault[] = [
  {
    name: 'lossy-peer-network',
    shapes: severalVoters,
    async cause({ own, others, act }) {
      const voters = [own, ...others];
      for (const machine of voters) {
        await act.change(machine, 'loses 15 % of its peer packets', () =>
          machine.host.run(
            `nft 'table ip loss { chain in { type filter hook input priority 0; ${dropRules} }; }'`,
          ),
        );
      }
      let isLossy = true;
      const handWork = {
        description: 'repairs the network',
        names: ['network', 'packets'],
        async perform() {
          await Promise.all(voters.map(({ host }) => host.run('nft delete table ip loss')));
          isLossy = false;
        },
      };
      act.expect({ machine: own, problemRule: 'packet-loss', handWork, isRepaired: async () => !isLossy });
    },
  },
  {
    name: 'unit-never-active',
    shapes: anyShape,
    // The checks by hand examine another root, and do not ask systemd. After a careless restart, systemd's record
    // shows the fault only once the member has served for some seconds.
    needs: { usesRepair: true, carelessRounds: 0 },
    fits: ({ scheme }) => scheme === 'http',
    async cause({ own, act }) {
      const { host, supervisor } = own;
      const systemctl = (verb: string) => supervisor.runTool('systemctl', [verb, 'etcd']);
      await act.change(
        own,
        'hides the notification socket from etcd, and meets a start timeout',
        async () => {
          await host.run(showSystemd);
          host.write(`${dropInDirectory}/environment.conf`, withoutNotification);
          await systemctl('daemon-reload');
          // A job that somebody waits for has a short timeout.
          await insist(`${host.name} does not serve before the timeout`, async () => {
            await systemctl('restart');
            return supervisor.process?.isReady === true;
          });
        },
      );
      await act.write(own);
      const isRepaired = async () => (await systemctl('is-active'))?.code === 0;
      act.expect({ machine: own, problemRule: 'unit-limit', isRepaired });
    },
  },
];
