/** Clients that fill the database. The remedies need no host, so a laptop gets advice to type, too. */

import { encode } from '../checks/gateway.js';
import type { Fault } from './fault.js';
import { insist } from './sabotage.js';

const leak = { leases: 2_400, clients: 40 };

export const spaceFaults: readonly Fault[] = [
  {
    name: 'no-space',
    shapes: [1, 3, 3],
    flags: { 'quota-backend-bytes': '8000000' },
    async cause({ own, act }) {
      const put = { key: encode('/large'), value: encode(Buffer.alloc(200_000)) };
      await act.change(own, 'has a history that fills the quota', () =>
        insist('no alarm is raised', async () => {
          await own.gateway.call('kv/put', put);
          return (await own.gateway.call('maintenance/alarm', {}))?.alarms !== undefined;
        }),
      );
      act.expect({ machine: own });
    },
  },
  {
    name: 'leaked-leases',
    shapes: [1, 1, 3],
    needs: { takesSnapshots: false },
    async cause({ own, act }) {
      const grantShare = async (): Promise<void> => {
        for (let count = 0; count < leak.leases / leak.clients; count++) {
          await own.gateway.call('lease/grant', { TTL: 86_400 });
        }
      };
      await act.change(own, 'has a pile of leases without keys', async () => {
        await Promise.all(Array.from({ length: leak.clients }, grantShare));
      });
      act.expect({ machine: own, errand: 'reclaim --keep 0 --snapshot before-reclaim.db' });
    },
  },
];
