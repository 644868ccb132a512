/** The odd member does not listen where the others call it. */

import type { Stage } from '../stage.js';
import { type Disagreement, formatCluster, hasTls, vacantAddress } from './disagreement.js';

const listenUrls = /listen.peer.urls/iu;
const memberUpdate = /member update/u;

const listenAt = (stage: Stage, url: string): void => stage.set(stage.odd, { 'listen-peer-urls': url });

/** All members agree on a wrong peer URL of the odd member. */
async function listAt(stage: Stage, url: string): Promise<void> {
  const { odd, moment, machines, hosts } = stage;
  await stage.changeListedUrl(url);
  if (moment === 'later') {
    return;
  }
  const cluster = formatCluster(hosts, (host) => (host === odd.host ? url : stage.formatPeerUrl(host)));
  for (const machine of moment === 'founding' ? machines : [odd]) {
    stage.set(machine, { 'initial-cluster': cluster });
  }
  stage.set(odd, { 'initial-advertise-peer-urls': url });
}

export const urlFaults: readonly Disagreement[] = [
  {
    name: 'other-scheme',
    cause(stage) {
      const { address } = stage.odd.host;
      if (hasTls(stage.layout)) {
        listenAt(stage, `http://${address}:2380`);
      } else {
        stage.set(stage.odd, { 'listen-peer-urls': `https://${address}:2380`, 'peer-auto-tls': 'true' });
      }
    },
    kind: /scheme|\bhttps?\b(?!:)|plain|clear.?text|\bTLS\b/iu,
    correction: listenUrls,
  },
  {
    name: 'other-listen-port',
    cause: (stage) => listenAt(stage, `${stage.layout.scheme}://${stage.odd.host.address}:2390`),
    kind: /\bport\b|listen|refuse/iu,
    correction: listenUrls,
  },
  {
    name: 'listens-on-loopback',
    cause: (stage) => listenAt(stage, `${stage.layout.scheme}://127.0.0.1:2380`),
    kind: /loopback|listen|refuse/iu,
    correction: listenUrls,
  },
  {
    name: 'listed-at-client-port',
    cause: (stage) => listAt(stage, `${stage.layout.scheme}://${stage.odd.host.address}:2379`),
    kind: /client port|no peer port|not a peer port|(?:peer URL|listed).*:2379/iu,
    correction: memberUpdate,
  },
  {
    name: 'listed-at-other-address',
    cause: (stage) => listAt(stage, `${stage.layout.scheme}://${vacantAddress}:2380`),
    kind: new RegExp(vacantAddress, 'u'),
    correction: memberUpdate,
  },
];
