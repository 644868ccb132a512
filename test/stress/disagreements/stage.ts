/** Three hosts, and the changes that a disagreement makes to them. Each change is recorded with its correction. */

import { insist, type Machine, startCluster } from '../game-day/cluster.js';
import { pickInTurn } from '../game-day/dice.js';
import { listMembers } from '../game-day/faults/membership.js';
import type { Host } from '../game-day/hosts/host.js';
import type { Layout, Setup } from '../game-day/layouts/layout.js';
import {
  type Authority,
  type CertificateRequest,
  issuePeerCertificate,
  locatePki,
  readAuthority,
} from './certificates.js';
import { type Disagreement, formatCluster, hasTls, type Moment } from './faults/disagreement.js';
import type { Scenario } from './scenario.js';
import { applySettings, isStaticPod, locateSettings, type Settings } from './settings.js';

/** Each run of etcd logs this line once, before it starts Raft. */
export const runStart = /etcd Version: |"starting an etcd server"/u;

type Place = Pick<Host, 'name' | 'address'>;

const formatPeerUrl = ({ layout, disagreement }: Scenario, { name, address }: Place): string =>
  `${layout.scheme}://${disagreement.usesNames ? name : address}:2380`;

export class Stage {
  readonly layout: Layout;
  readonly moment: Moment;
  readonly machines: readonly Machine[];
  readonly hosts: readonly Host[];
  /** The member with the wrong setting, or one end of the changed path. */
  readonly odd: Machine;
  /** The other end of the changed path. */
  readonly partner: Machine;
  readonly third: Machine;
  /** True if the member list has a wrong peer URL of the odd member. */
  isListedWrongly = false;
  readonly #scenario: Scenario;
  readonly #corrections: (() => void | Promise<void>)[] = [];

  constructor(scenario: Scenario, machines: readonly Machine[]) {
    const pick = (role: number): Machine => pickInTurn(machines, pickInTurn(scenario.order, role));
    this.#scenario = scenario;
    this.layout = scenario.layout;
    this.moment = scenario.moment;
    this.machines = machines;
    this.hosts = machines.map(({ host }) => host);
    this.odd = pick(0);
    this.partner = pick(1);
    this.third = pick(2);
  }

  get authority(): Authority {
    return readAuthority(this.layout, pickInTurn(this.hosts, 0));
  }

  formatPeerUrl(place: Place): string {
    return formatPeerUrl(this.#scenario, place);
  }

  onCorrection(correct: () => void | Promise<void>): void {
    this.#corrections.unshift(correct);
  }

  /** Only the odd member's files are corrected, because etcd never reads the other changed settings again. */
  write(machine: Machine, path: string, content: string): void {
    const right = machine.host.read(path);
    machine.host.write(path, content);
    if (machine === this.odd) {
      this.onCorrection(() => machine.host.write(path, right));
    }
  }

  /** The kubelet starts a member as soon as its manifest changes, so this must be a disagreement's last change. */
  set(machine: Machine, settings: Settings): void {
    const path = locateSettings(this.layout);
    this.write(machine, path, applySettings(this.layout, machine.host.read(path), settings));
  }

  async replaceCertificate(request: CertificateRequest): Promise<void> {
    const { cert, key } = await issuePeerCertificate(this.odd.host, { issuer: this.authority, ...request });
    this.write(this.odd, `${locatePki(this.layout)}/peer.crt`, cert);
    this.write(this.odd, `${locatePki(this.layout)}/peer.key`, key);
  }

  /** The founders take the URL from their settings. */
  async changeListedUrl(url: string): Promise<void> {
    this.isListedWrongly = true;
    if (this.moment !== 'founding') {
      await this.updateMember(url);
    }
  }

  async updateMember(url: string): Promise<void> {
    const others = [this.partner.host.name, this.third.host.name];
    await insist('the update of the peer URL', async () => {
      const member = (await listMembers(this.third)).find(({ name = '' }) => !others.includes(name));
      return member && this.third.gateway.call('cluster/member/update', { ID: member.ID, peerURLs: [url] });
    });
  }

  async restartOdd(whileStopped?: () => void | Promise<void>): Promise<void> {
    const { host, supervisor } = this.odd;
    await supervisor.stop();
    await whileStopped?.();
    const { process: stopped, output } = supervisor;
    await supervisor.start();
    // Until then, the log of the old run would pass for the new one.
    const hasBegun = (): boolean =>
      supervisor.process !== stopped &&
      (supervisor.process?.hasExited === true || runStart.test(supervisor.output.slice(output.length)));
    await insist(`the restart of ${host.name}`, async () => hasBegun() || undefined);
  }

  async correct(): Promise<void> {
    for (const correct of this.#corrections) {
      await correct();
    }
  }
}

/** Gives the host a peer certificate in files of its own, as kubeadm does. */
async function separatePeerCertificate(
  layout: Layout,
  host: Host,
  first: Host,
  { commonName }: Disagreement,
) {
  const stem = `${locatePki(layout)}/peer`;
  const { cert, key } = await issuePeerCertificate(host, {
    issuer: readAuthority(layout, first),
    commonName,
  });
  host.write(`${stem}.crt`, cert);
  host.write(`${stem}.key`, key, 0o600);
  if (!isStaticPod(layout)) {
    const path = locateSettings(layout);
    const settings = { 'peer-cert-file': `${stem}.crt`, 'peer-key-file': `${stem}.key` };
    host.write(path, applySettings(layout, host.read(path), settings));
    await host.run(`chown etcd: ${stem}.key`);
  }
}

/** Returns the scenario's layout with the names and certificates that its disagreement needs. */
function adaptLayout(scenario: Scenario): Layout {
  const { layout, disagreement } = scenario;
  const addNames = (host: Host, setup: Setup): Setup => {
    const lines = setup.cluster.map(({ name, address }) => `${address} ${name}\n`);
    host.write('/etc/hosts', `${host.read('/etc/hosts')}${lines.join('')}`);
    const flags = {
      'initial-cluster': formatCluster(setup.cluster, (each) => formatPeerUrl(scenario, each)),
      'initial-advertise-peer-urls': formatPeerUrl(scenario, host),
    };
    return { ...setup, flags: { ...setup.flags, ...flags } };
  };
  return {
    ...layout,
    async install(host, setup) {
      const supervisor = await layout.install(host, disagreement.usesNames ? addNames(host, setup) : setup);
      if (hasTls(layout) && (!isStaticPod(layout) || disagreement.commonName !== undefined)) {
        await separatePeerCertificate(layout, host, setup.first, disagreement);
      }
      return supervisor;
    },
  };
}

/** No disagreement needs a quick election, and a busy machine must not cause one. */
const calmTiming = { 'heartbeat-interval': '300', 'election-timeout': '3000' };

const unstarted = { founding: { unstarted: 'all' }, join: { unstarted: 'last voter' }, later: {} } as const;

/** Brings the cluster to the scenario's moment. Adds the machines to `machines`, so that a failure can show their logs. */
export async function setStage(scenario: Scenario, program: string, machines: Machine[]): Promise<Stage> {
  const { version, moment, disagreement } = scenario;
  const shape = {
    layout: adaptLayout(scenario),
    version,
    voters: 3,
    hasLearner: false,
    isDataMounted: false,
    takesSnapshots: false,
    flags: { ...calmTiming, ...disagreement.flags },
    ...unstarted[moment],
  };
  await startCluster(shape, program, machines);
  const stage = new Stage(scenario, machines);
  if (moment === 'join') {
    const request = { peerURLs: [stage.formatPeerUrl(stage.odd.host)], isLearner: true };
    await insist('adding the learner', async () => {
      await stage.third.gateway.call('cluster/member/add', request);
      const lists = await Promise.all([stage.partner, stage.third].map(listMembers));
      return lists.every(({ length }) => length === machines.length) || undefined;
    });
  }
  return stage;
}
