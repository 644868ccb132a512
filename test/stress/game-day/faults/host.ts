/** Faults of a host and its configuration. The member's data is sound. */

import { execFile } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { promisify } from 'node:util';
import type { EtcdVersion } from '../../../support/etcd/etcd-binaries.js';
import type { Machine } from '../cluster.js';
import { etcdPki } from '../layouts/kubeadm.js';
import { anyShape, type Fault, type Stage, severalVoters, type Trouble } from './fault.js';
import { startWithoutData } from './membership.js';

/** Flags that the version before had. */
const removedFlags: Readonly<Record<EtcdVersion, string>> = {
  '3.4': '--peer-ca-file=/etc/ssl/ca.crt',
  '3.5': '--log-package-levels=etcdserver=WARNING',
  '3.6': '--enable-v2=true',
  '3.7': '--experimental-initial-corrupt-check=true',
};

/** Shrinks the file system of the data directory. Returns the way back. */
async function fillDisk({ own, act, scenario }: Stage, freeBytes: number): Promise<Omit<Trouble, 'causes'>> {
  const path = scenario.layout.dataDirectory;
  const measure = () => statfsSync(own.host.locate(path));
  const resize = (bytes: number) =>
    own.host.run(`mount --options-source=disable -o remount,size=${bytes} ${path}`);
  const { blocks, bfree, bsize } = measure();
  await act.change(own, `has ${freeBytes} bytes free`, () => resize((blocks - bfree) * bsize + freeBytes));
  return {
    machine: own,
    handWork: {
      description: 'enlarges the file system',
      names: [path],
      perform: () => resize(blocks * bsize),
    },
    isRepaired: async () => measure().blocks === blocks,
  };
}

/** Issues the peer certificate again, with its old key and the cluster's authority, for another address. */
async function misissuePeerCertificate({ host }: Machine, authority: Machine): Promise<void> {
  const [peer, ca] = [host.locate(`${etcdPki}/peer`), authority.host.locate(`${etcdPki}/ca`)];
  await promisify(execFile)('openssl', [
    ...[
      'req',
      '-x509',
      '-days',
      '365',
      '-subj',
      `/CN=${host.name}`,
      '-key',
      `${peer}.key`,
      '-out',
      `${peer}.crt`,
    ],
    ...['-CA', `${ca}.crt`, '-CAkey', `${ca}.key`, '-addext', 'basicConstraints=CA:false'],
    ...['-addext', 'subjectAltName=IP:10.77.0.99,IP:127.0.0.1'],
  ]);
}

export const hostFaults: readonly Fault[] = [
  {
    name: 'wrong-owner',
    shapes: anyShape,
    // A static pod runs as root.
    fits: ({ scheme }) => scheme === 'http',
    async cause({ own, act, dice, scenario: { layout } }) {
      const member = `${layout.dataDirectory}/member`;
      const path = dice.pick([
        layout.dataDirectory,
        member,
        `${member}/snap/db`,
        layout.walDirectory ?? `${member}/wal`,
      ]);
      await act.kill(own);
      await act.change(own, `has ${path} owned by root`, () => own.host.run(`chown -R root: ${path}`));
      // etcd 3.4 gives no reason if it cannot list the data directory.
      await act.failToStart(own, /permission denied|error listing data dir/u);
      act.expect({ machine: own, causes: ['wrong-owner'] });
    },
  },
  {
    name: 'peer-wrong-san',
    shapes: severalVoters,
    fits: ({ scheme }) => scheme === 'https',
    async cause({ own, others, act, scenario: { layout } }) {
      const path = `${etcdPki}/peer.crt`;
      const right = own.host.read(path);
      const first = others.find(({ host }) => host.name === 'm1') ?? own;
      await act.kill(own);
      await act.change(own, 'has a peer certificate for 10.77.0.99', () =>
        misissuePeerCertificate(own, first),
      );
      await act.bootInto(own, /rejected connection/u);
      const handWork = {
        description: 'has the peer certificate issued again',
        names: [path, own.host.address],
        ...(layout.hasIdleApiServer !== true && { command: /^etcdscope repair/u }),
        perform: () => own.host.write(path, right),
      };
      act.expect({ machine: own, causes: ['certificate-names'], handWork });
    },
  },
  {
    name: 'unmounted-disk',
    shapes: anyShape,
    needs: { isDataMounted: true },
    async cause(stage) {
      const { own, act, scenario } = stage;
      const path = scenario.layout.dataDirectory;
      await act.powerOff(own);
      await act.change(own, `has not mounted ${path}`, () => own.host.run(`umount ${path}`));
      // The unit's user may not write to the bare mount point.
      if (own.supervisor.retriesForever) {
        await startWithoutData(stage);
      }
      act.expect({ machine: own, causes: ['unmounted-directory'] });
    },
  },
  {
    name: 'address-changed',
    shapes: anyShape,
    async cause({ own, act }) {
      const { address } = own.host;
      const other = address.replace(/\d+$/u, '1$&');
      const move = (from: string, to: string) =>
        own.host.run(`ip address delete ${from}/24 dev eth0; ip address add ${to}/24 dev eth0`);
      await act.kill(own);
      await act.change(own, `has the address ${other}`, () => move(address, other));
      await act.failToStart(own, /cannot assign requested address/u);
      const handWork = {
        description: `gets ${address} back`,
        names: [address],
        perform: () => move(other, address),
      };
      act.expect({ machine: own, causes: ['address-missing'], handWork });
    },
  },
  {
    name: 'removed-flag',
    shapes: anyShape,
    async cause({ own, act, scenario: { layout, version } }) {
      const { host } = own;
      const flag = removedFlags[version];
      const path = layout.flagsPath;
      const right = host.read(path);
      await act.kill(own);
      await act.change(own, `has ${flag} in ${path}`, () => host.write(path, layout.addFlag(right, flag)));
      await act.failToStart(own, /flag provided but not defined/u);
      const handWork = {
        description: `removes ${flag}`,
        names: [flag.replace(/=.*/u, ''), path],
        command: /^sed /u,
        perform: () => host.write(path, right),
      };
      act.expect({ machine: own, causes: ['unknown-flag'], handWork });
    },
  },
  {
    name: 'disk-almost-full',
    shapes: anyShape,
    needs: { isDataMounted: true },
    cause: async (stage) =>
      stage.act.expect({ ...(await fillDisk(stage, 1_000_000)), criticalRule: 'disk-space' }),
  },
];
