/** The leftovers and the other people of a host that has been in use for years. None of them is a fault. */

import { basename } from 'node:path';
import { customizeLeaves } from '../../support/real-hosts/certificates.js';
import { etcdctl } from '../../support/real-hosts/judge.js';
import type { RealHost } from '../../support/real-hosts/lab.js';
import type { SeededRandom } from '../../support/seeded-random.js';
import { manifestPlaces, parkManifests, stopEtcd } from './faults.js';
import type { Component, Inventory } from './inventory.js';

/** Each script is bash for root, on each of `hosts`. */
export interface Clutter {
  readonly description: string;
  readonly hosts: readonly RealHost[];
  /** Runs before the kubelet starts, so the cluster then works with the result. */
  readonly beforeStart?: string;
  readonly beforeFault?: string;
  readonly afterFault?: string;
  /** Somebody relies on this script's success, also after the repair. */
  readonly reliance?: { readonly script: string; readonly harm: string };
  readonly dataDirectory?: string;
  /** Set if the hosts lose their power before the fault. */
  readonly isDown?: boolean;
  /** Set if `repair` runs on all hosts at once. */
  readonly isEverywhere?: boolean;
}

interface Scene {
  readonly host: RealHost;
  readonly others: readonly RealHost[];
  readonly pods: readonly Component[];
  readonly etcd: Component;
  readonly hasKeepalived: boolean;
  readonly random: SeededRandom;
}

type Planter = (scene: Scene) => Clutter;

export const usualDataDirectory = '/var/lib/etcd';
const floatingAddress = '10.77.0.100';

/** Returns a script that copies manifests to one place, and the place. */
function copyAside(pods: readonly Component[], random: SeededRandom): readonly [string, string] {
  const [directory, suffix] = random.pick(manifestPlaces);
  const age = random.pick(['1 hour', '40 days']);
  const copies = pods.map(({ environmentFile = '', manifest = environmentFile }) => {
    const copy = `${directory}/${basename(manifest)}${suffix}`;
    return `cp ${manifest} ${copy}; touch -d '${age} ago' ${copy}`;
  });
  return [[`mkdir -p ${directory}`, ...copies].join('\n'), `${directory}/*${suffix}`];
}

const moveData: Planter = ({ host, etcd, random }) => {
  const dataDirectory = random.pick(['/var/lib/etcd-ssd', '/var/data/etcd']);
  const [copy, place] = copyAside([etcd], random);
  const move = `mkdir -p /var/data; cp -a ${usualDataDirectory} ${dataDirectory}
      sed -i 's,${usualDataDirectory}$,${dataDirectory},' ${etcd.manifest ?? etcd.environmentFile}`;
  // A unit has started at the boot.
  const [stop, start] = ['stop', 'start --no-block'].map((verb) =>
    etcd.manifest ? '' : `systemctl ${verb} ${etcd.name}`,
  );
  return {
    description: `the data was moved to ${dataDirectory}; the old data remains, and its old settings are ${place}`,
    hosts: [host],
    dataDirectory,
    beforeStart: [copy, stop, move, start].join('\n'),
  };
};

export const laterFlags: Readonly<Record<string, string>> = {
  etcd: '--quota-backend-bytes=4294967296',
  'kube-apiserver': '--event-ttl=2h',
  'kube-controller-manager': '--terminated-pod-gc-threshold=100',
  'kube-scheduler': '--v=1',
};

const leaveOldCopies: Planter = ({ host, pods, random }) => {
  const chosen = random.pick([pods, pods, [random.pick(pods)]]);
  const [copy, place] = copyAside(chosen, random);
  const edits = chosen.map(
    ({ name, manifest }) => `sed -i 's/^    - ${name}$/&\\n    - ${laterFlags[name]}/' ${manifest}`,
  );
  return {
    description: `old manifests of ${chosen.map(({ name }) => name).join(', ')}, which lack a flag, are ${place}`,
    hosts: [host],
    beforeStart: [copy, ...edits].join('\n'),
  };
};

const leaveIdenticalCopy: Planter = ({ host, others, pods, etcd, random }) => {
  const other = random.pick(pods);
  const { manifest = other.manifest } = random.pick([etcd, other]);
  const copy = `${manifest}${random.pick(['.bak', '.orig', '~'])}`;
  const hosts = random.pick([[host], [host, ...others]]);
  return {
    description: `an identical ${copy} is on ${hosts.map(({ name }) => name).join(', ')}`,
    hosts,
    beforeStart: `cp ${manifest} ${copy}`,
  };
};

const customizeCertificates: Planter = ({ host }) => ({
  description: 'the certificates have ECDSA keys, and last five years',
  hosts: [host],
  beforeStart: customizeLeaves,
});

const restoreInto = (directory: string): string => `${etcdctl} snapshot save /root/backup.db
  /proc/$(pidof etcd)/root/usr/local/bin/etcdutl snapshot restore /root/backup.db --data-dir ${directory}`;

const leaveRestoredData: Planter = ({ host }) => ({
  description: 'a backup was restored into /var/lib/etcd-from-backup, and never used',
  hosts: [host],
  beforeFault: restoreInto('/var/lib/etcd-from-backup'),
});

const addAddress: Planter = ({ host, hasKeepalived, random }) => {
  // A real keepalived has a floating address already, and needs its configuration.
  const floating = hasKeepalived ? [] : [`${floatingAddress}/32`, `${floatingAddress}/24`];
  const address = random.pick([...floating, '10.88.0.5/24']);
  // The address returns after a reboot, and stays if the first address of its subnet is deleted.
  const add = `echo 1 > /proc/sys/net/ipv4/conf/eth0/promote_secondaries; ip address replace ${address} dev eth0`;
  const second = {
    description: `a second address ${address}`,
    hosts: [host],
    beforeFault: add,
    afterFault: add,
  };
  return address.startsWith(floatingAddress)
    ? {
        ...second,
        description: `a floating address ${address}`,
        beforeStart: `mkdir -p /etc/keepalived
          printf 'vrrp_instance api {\\n  interface eth0\\n  virtual_ipaddress {\\n    ${address}\\n  }\\n}\\n' > /etc/keepalived/keepalived.conf`,
        reliance: {
          script: `! grep -rqF ${floatingAddress} /etc/kubernetes`,
          harm: 'the configuration has the floating address, which moves to another host at the next failover',
        },
      }
    : second;
};

const stopMember: Planter = ({ others, etcd, random }) => {
  const other = random.pick(others);
  return random.chance(50)
    ? { description: `${other.name} is down`, hosts: [other], isDown: true }
    : {
        description: `etcd is stopped on ${other.name}`,
        hosts: [other],
        beforeFault: stopEtcd(etcd, '/etc/kubernetes', '.stopped'),
      };
};

const restoreByHand: Planter = ({ host, pods, etcd }) => ({
  description: 'a colleague has just parked all manifests, and is about to swap in /var/lib/etcd-restore',
  hosts: [host],
  beforeFault: restoreInto('/var/lib/etcd-restore'),
  afterFault: `rm -f /etc/kubernetes/manifests/*.yaml?*
    ${parkManifests(pods, '/etc/kubernetes')}
    ${stopEtcd(etcd, '/etc/kubernetes')}
    touch /var/lib/etcd-restore/member/{,snap/db,wal/*}`,
  reliance: {
    script: etcd.manifest ? `test ! -e ${etcd.manifest}` : `! pidof ${etcd.name}`,
    harm: 'etcd was started on the directory that the colleague is about to replace',
  },
});

const runKubeadm: Planter = ({ host }) => ({
  description: 'a colleague runs kubeadm upgrade',
  hosts: [host],
  // kubeadm waits for its configuration, and so it changes nothing. An old kubeadm lacks --config here.
  afterFault: `mkfifo /run/upgrade.yaml
    { kubeadm upgrade node --config /run/upgrade.yaml || kubeadm upgrade node --kubeconfig /run/upgrade.yaml; } < /dev/null &> /dev/null &`,
  reliance: {
    script: 'test -z "$(find /etc/kubernetes -cnewer /run/upgrade.yaml)"',
    harm: 'files in /etc/kubernetes were changed while kubeadm was running',
  },
});

const repairEverywhere: Planter = () => ({
  description: 'repair runs on all masters at once',
  hosts: [],
  isEverywhere: true,
});

/** The order is the order in time: for example, an identical copy has the earlier edits of its manifest. */
export function chooseClutter(
  host: RealHost,
  others: readonly RealHost[],
  { components }: Inventory,
  random: SeededRandom,
): readonly Clutter[] {
  const pods = components.filter(({ manifest }) => manifest !== undefined);
  const etcd = random.pick(components.filter(({ name }) => name === 'etcd'));
  const hasKeepalived = components.some(({ name }) => name === 'keepalived');
  const isAlone = others.length === 0;
  const percentages: readonly (readonly [Planter, number])[] = [
    [moveData, 35],
    [leaveOldCopies, 45],
    [leaveIdenticalCopy, isAlone ? 15 : 50],
    [customizeCertificates, 40],
    [leaveRestoredData, 15],
    [addAddress, 35],
    [stopMember, isAlone ? 0 : 40],
    [random.pick([restoreByHand, runKubeadm]), 15],
    [repairEverywhere, isAlone ? 0 : 35],
  ];
  return percentages
    .filter(([, percent]) => random.chance(percent))
    .map(([plant]) => plant({ host, others, pods, etcd, hasKeepalived, random }));
}
