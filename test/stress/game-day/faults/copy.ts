/** A copy to a second cluster, whose source loses its data. */

import { encode, Gateway } from '../checks/gateway.js';
import { gameAddress } from '../hosts/network.js';
import { Terminal } from '../operator/terminal.js';
import { startOtherCluster } from './etcd-programs.js';
import type { Fault } from './fault.js';
import { insist } from './sabotage.js';

/** Apart from the keys of the game's clients, which never stop changing. */
const prefix = '/copied/';
const markKey = encode(`${prefix}etcdscope-copy`);
const copyLine = `etcdscope copy ${prefix} --to http://${gameAddress}:2379`;

const listKeys = (count: number) =>
  Array.from({ length: count }, (_, at) => ({ key: encode(`${prefix}k${at}`), value: encode(`v${at}`) }));

async function fill(gateway: Gateway, count: number): Promise<void> {
  for (const put of listKeys(count)) {
    await insist(
      'the source takes no writes',
      async () => (await gateway.call('kv/txn', { success: [{ request_put: put }] })) !== undefined,
    );
  }
}

/** Returns the values by key, or undefined without a response. */
async function readKeys(gateway: Gateway) {
  const response = await gateway.call('kv/range', { key: encode(prefix), range_end: encode(`${prefix}~`) });
  return response && new Map(response.kvs?.map(({ key, value }) => [key, value]));
}

export const copyFaults: readonly Fault[] = [
  {
    name: 'copy-source-went-back',
    shapes: [1],
    // The source loses its users with its data.
    needs: { hasLearner: false, login: 'none' },
    async cause({ own, act, scenario, dice }) {
      const keys = listKeys(60);
      const target = new Gateway(gameAddress, undefined);
      startOtherCluster(scenario.version, own.host.locate('/tmp/target'), gameAddress);
      await insist('the target does not start', async () => (await readKeys(target)) !== undefined);
      await fill(own.gateway, keys.length);
      await act.change(own, 'runs a copy, which is killed', async () => {
        const copy = new Terminal(own.host, `${copyLine} --yes`, () => undefined);
        await insist('the copy does not follow', () => copy.output.includes('following'));
        copy.kill();
        await insist('the copy does not end', () => copy.code !== undefined);
      });
      await act.startEmpty(own);
      await fill(own.gateway, 3);
      const isRepaired = async () => {
        const [onSource, onTarget] = await Promise.all([own.gateway, target].map(readKeys));
        return (
          keys.every(({ key, value }) => onSource?.get(key) === value && onTarget?.get(key) === value) &&
          onTarget?.has(markKey) === false
        );
      };
      act.expect({ machine: own, job: `${copyLine} --once${dice.pick(['', ' --replace'])}`, isRepaired });
    },
  },
];
