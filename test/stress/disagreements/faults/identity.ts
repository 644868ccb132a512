/** The settings from which a member derives its ids. etcd reads them only at the first start. */

import { type Disagreement, formatCluster, vacantAddress } from './disagreement.js';

const otherCluster = /(?:other|different|second|own|two|separate) clusters?|cluster id/iu;
const clusterList = new RegExp(`${otherCluster.source}|initial.cluster|member list`, 'iu');

/** `repair --join` and `rejoin` write the list themselves. */
const listCorrection = /initial.cluster(?!.(?:state|token))|--join|rejoin/iu;

export const identityFaults: readonly Disagreement[] = [
  {
    name: 'other-token',
    cause: (stage) => stage.set(stage.odd, { 'initial-cluster-token': 'other-token' }),
    ignoredAt: ['later'],
    foundsOtherCluster: true,
    kind: otherCluster,
    correction: /initial.cluster.token|--join|rejoin/iu,
  },
  {
    name: 'other-name',
    cause: (stage) => stage.set(stage.odd, { name: 'renamed' }),
    ignoredAt: ['later'],
    kind: /\bname\b/iu,
    correction: /--name|ETCD_NAME|\bname\b/u,
  },
  {
    name: 'other-advertised-address',
    cause: (stage) =>
      stage.set(stage.odd, {
        'initial-advertise-peer-urls': `${stage.layout.scheme}://${vacantAddress}:2380`,
      }),
    ignoredAt: ['join', 'later'],
    kind: new RegExp(`advertise|${vacantAddress}`, 'iu'),
    correction: /initial.advertise.peer.urls/iu,
  },
  {
    name: 'other-address-in-initial-cluster',
    cause: (stage) =>
      stage.set(stage.odd, {
        'initial-cluster': formatCluster(stage.hosts, (host) =>
          stage.formatPeerUrl(host === stage.partner.host ? { name: '', address: vacantAddress } : host),
        ),
      }),
    ignoredAt: ['later'],
    foundsOtherCluster: true,
    kind: clusterList,
    correction: listCorrection,
  },
  {
    name: 'alone-in-initial-cluster',
    cause: (stage) =>
      stage.set(stage.odd, {
        'initial-cluster': formatCluster([stage.odd.host], (host) => stage.formatPeerUrl(host)),
      }),
    ignoredAt: ['later'],
    foundsOtherCluster: true,
    kind: clusterList,
    correction: listCorrection,
  },
];
