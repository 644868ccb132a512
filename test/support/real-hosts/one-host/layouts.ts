/** The services of Compose files. A layout that names a project has the settings, paths and ports of that project's file. */

import { images } from './hosts.js';
import {
  describeOnLoopback,
  describeOnOwnNetwork,
  formatFlags,
  memberNumbers,
  type Variables,
} from './settings.js';

export interface Service {
  readonly image: string;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly command?: string;
  readonly environment?: Variables;
  readonly restart?: string;
  readonly network_mode?: string;
  readonly ports?: readonly string[];
  readonly volumes?: readonly [string];
  readonly depends_on?: readonly string[];
}

export interface EtcdService {
  readonly service: string;
  readonly definition: Service;
  readonly memberName: string;
  /** The client URL inside the container, if it is not the default. */
  readonly endpoint?: string;
}

export interface Layout {
  readonly members: readonly EtcdService[];
  readonly otherServices?: Readonly<Record<string, Service>>;
}

const layOutThree = (describe: (number: number) => Omit<EtcdService, 'service'>): Layout => ({
  members: memberNumbers.map((number) => ({ service: `etcd${number}`, ...describe(number) })),
});

/** Member N publishes its client port at N0000 plus `port`. The member, its service and its container have different names. */
export const withPublishedPorts = (port = 2379): Layout =>
  layOutThree((number) => ({
    memberName: `node${number}`,
    definition: {
      image: images.etcd,
      command: 'etcd',
      environment: { ...describeOnOwnNetwork(number), ETCD_DATA_DIR: '/etcd-data' },
      restart: 'unless-stopped',
      ports: [`${number * 10_000 + port}:2379`],
      volumes: [`data${number}:/etcd-data`],
    },
  }));

export const onHostNetwork = layOutThree((number) => ({
  memberName: `node${number}`,
  endpoint: describeOnLoopback(number).ETCD_ADVERTISE_CLIENT_URLS,
  definition: {
    image: images.etcd,
    command: `etcd --data-dir /etcd-data ${formatFlags(describeOnLoopback(number))}`,
    restart: 'always',
    network_mode: 'host',
    volumes: [`data${number}:/etcd-data`],
  },
}));

/** The file of etcd's Antithesis tests has bind mounts, no restart policy, and client URLs that nobody resolves. */
export const ofEtcd = layOutThree((number) => ({
  memberName: `etcd${number}`,
  definition: {
    image: images.etcd,
    command: 'etcd',
    container_name: `etcd${number}`,
    hostname: `etcd${number}`,
    environment: {
      ...describeOnOwnNetwork(number, 'etcd'),
      ETCD_ADVERTISE_CLIENT_URLS: `http://etcd${number}.etcd:2379`,
      ETCD_INITIAL_CLUSTER_TOKEN: 'etcd-cluster-1',
      ETCD_DATA_DIR: '/var/etcd/data',
    },
    ports: [`${number}2379:2379`],
    volumes: [`/tmp/etcddata${number}:/var/etcd/data`],
  },
}));

/** Bitnami's cluster publishes no port. Its file has no volumes, which its manual tells you to add. */
export const ofBitnami = (storage: 'volumes' | 'no-volumes'): Layout =>
  layOutThree((number) => ({
    memberName: `etcd${number}`,
    definition: {
      image: images.bitnami,
      environment: {
        ALLOW_NONE_AUTHENTICATION: 'yes',
        ...describeOnOwnNetwork(number, 'etcd'),
        ETCD_INITIAL_CLUSTER_TOKEN: 'etcd-cluster',
      },
      ...(storage === 'volumes' && { volumes: [`data${number}:/bitnami/etcd`] }),
    },
  }));

/** Milvus publishes no port of etcd, which advertises the loopback. Its flags have one or two dashes. */
export const ofMilvus: Layout = {
  members: [
    {
      service: 'etcd',
      memberName: 'default',
      definition: {
        image: images.etcd,
        container_name: 'milvus-etcd',
        command:
          'etcd -advertise-client-urls=http://127.0.0.1:2379 -listen-client-urls http://0.0.0.0:2379 --data-dir /etcd',
        environment: {
          ETCD_AUTO_COMPACTION_MODE: 'revision',
          ETCD_AUTO_COMPACTION_RETENTION: '1000',
          ETCD_QUOTA_BACKEND_BYTES: String(2 ** 32),
          ETCD_SNAPSHOT_COUNT: '50000',
        },
        volumes: ['./volumes/etcd:/etcd'],
      },
    },
  ],
  otherServices: {
    standalone: { image: images.app, environment: { ETCD_ENDPOINTS: 'etcd:2379' }, depends_on: ['etcd'] },
  },
};

export const ofApisix: Layout = {
  members: [
    {
      service: 'etcd',
      memberName: 'default',
      definition: {
        image: images.bitnami,
        environment: {
          ALLOW_NONE_AUTHENTICATION: 'yes',
          ETCD_ENABLE_V2: 'true',
          ETCD_ADVERTISE_CLIENT_URLS: 'http://etcd:2379',
          ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
        },
        restart: 'always',
        ports: ['2379:2379/tcp'],
        volumes: ['etcd_data:/bitnami/etcd'],
      },
    },
  ],
  otherServices: { apisix: { image: images.app, restart: 'always', depends_on: ['etcd'] } },
};
