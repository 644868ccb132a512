import { type Fault, severalVoters } from './fault.js';

const dropRules = ['sport', 'dport']
  .map((end) => `tcp ${end} 2380 numgen random mod 100 < 15 drop;`)
  .join(' ');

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
      const handWork = {
        description: 'repairs the network',
        names: ['network', 'packets'],
        async perform() {
          await Promise.all(voters.map(({ host }) => host.run('nft delete table ip loss')));
        },
      };
      act.expect({ machine: own, problemRule: 'packet-loss', handWork });
    },
  },
];
