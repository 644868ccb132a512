import { join } from 'node:path';
import type { EtcdVersion } from '../../../support/etcd/etcd-binaries.js';
import { eventually, eventuallySucceeds } from '../../../support/eventually.js';
import { startApiServer } from '../../../support/kubernetes/api-server.js';
import { startComponent, startControllers } from '../../../support/kubernetes/component.js';
import { testKey, writeConfiguration } from '../../../support/kubernetes/encryption.js';
import { RestClient } from '../../../support/kubernetes/rest-client.js';
import { type SeededRandom, seededRandom } from '../../../support/seeded-random.js';
import { bytes } from '../../../support/wire/requests.js';
import { listLogFiles, Members } from './members.js';
import { Workload } from './workload.js';

export interface PlayOptions {
  readonly version: EtcdVersion;
  readonly seed: number;
  /** The short form restarts fewer members, and fills one file of the log in place of two. */
  readonly isShort: boolean;
}

export const bypassKey = '/registry/configmaps/billing/bypass';
export const backupName = 'backup.db';

/** The index of the member that purges its log. */
const purging = 1;

/** The components keep their leadership through an alarm, and on a busy machine. */
const electionFlags = [
  '--leader-elect-lease-duration=600s',
  '--leader-elect-renew-deadline=500s',
  '--leader-elect-retry-period=1s',
];

/** A real control plane, and what happens to it. */
export class Play {
  readonly members: Members;
  readonly #workload: Workload;
  readonly #random: SeededRandom;
  readonly #isShort: boolean;
  /** Ends Kubernetes. The members continue. */
  readonly stopKubernetes: () => Promise<void>;

  private constructor(members: Members, api: RestClient, options: PlayOptions, stack: AsyncDisposableStack) {
    this.members = members;
    this.#random = seededRandom(options.seed);
    this.#workload = new Workload(api, this.#random);
    this.#isShort = options.isShort;
    this.stopKubernetes = () => stack.disposeAsync();
  }

  static async start(options: PlayOptions, cleanup: AsyncDisposableStack): Promise<Play> {
    const members = await Members.start(options.version, cleanup);
    const { directory, endpoints } = members.etcd;
    const encryptionFlag = await writeConfiguration(join(directory, 'encryption.yaml'), {
      secrets: [testKey('aescbc'), 'identity'],
    });
    const stack = cleanup.use(new AsyncDisposableStack());
    const api = await startApiServer(endpoints.join(','), [
      ...members.apiServerFlags,
      encryptionFlag,
      '--etcd-compaction-interval=3s',
      `--event-ttl=${options.isShort ? 3 : 12}s`,
      '--lease-reuse-duration-seconds=1',
    ]);
    stack.defer(() => api.stop());
    const startFlags = [...electionFlags, '--kube-api-qps=200', '--kube-api-burst=200'];
    stack.defer(startControllers(api, startFlags));
    stack.defer(startComponent(api, 'kube-scheduler', electionFlags));
    const rest = stack.adopt(new RestClient(api), (client) => client.close());
    const play = new Play(members, rest, options, stack);
    stack.defer(await play.#workload.startKubelet());
    return play;
  }

  drawSteps(): readonly (() => Promise<unknown>)[] {
    const deleteShop = () => this.#workload.deleteNamespace('shop');
    const addMember = () => this.#duringChurn(() => this.members.add());
    const incidents = this.#drawIncidents();
    const playIncidents = async () => {
      for (const incident of incidents) {
        await incident();
      }
    };
    // A namespace and a new member each wait for some seconds. The short form uses that time.
    const middle = this.#isShort
      ? [deleteShop, () => this.#purge(), () => Promise.all([addMember(), playIncidents()])]
      : [() => this.#purge(), ...incidents, deleteShop, addMember];
    return [() => this.#begin(), ...middle, () => this.#end()];
  }

  /** Writes what the purged log will lack, and then fills the first file. */
  async #begin(): Promise<void> {
    await this.#workload.createApplication('shop');
    await this.#workload.createApplication('billing');
    await this.#churn();
    await this.#workload.awaitRollout('shop');
    await this.#duringChurn(() => this.members.fillFile());
    await this.#workload.createSettings('shop', 'late');
    await this.#workload.beginRollout('billing');
    await this.#churn();
    await this.members.saveBackup(join(this.members.etcd.directory, backupName));
  }

  /** Lets a member purge its log. etcd does that at its start, for the files before its last Raft snapshot. */
  async #purge(): Promise<void> {
    if (!this.#isShort) {
      await this.#duringChurn(() => this.members.fillFile());
    }
    const member = this.members.at(purging);
    const { raftIndex } = await eventuallySucceeds('a status', () => member.client.maintenance.status());
    await eventually('a Raft snapshot', async () => {
      await this.#workload.churn(10);
      return (await member.client.maintenance.status()).raftAppliedIndex > raftIndex + 110;
    });
    const kept = this.#isShort ? 1 : 2;
    await this.members.restart(purging, 'kill', () => this.#workload.churn(5), [`--max-wals=${kept}`]);
    await eventually('etcd purges its log', () => listLogFiles(member).length <= kept);
  }

  /** Returns the incidents in the order of the seed. */
  #drawIncidents(): readonly (() => Promise<void>)[] {
    const { members } = this;
    const incidents = [
      () => this.#bypassApiServer(),
      () => this.#raiseAlarm(),
      () => this.#duringChurn(async () => members.moveLeader(((await members.findLeader()) + 1) % 3)),
    ];
    const longer = [
      () => this.#restartLeader('kill'),
      () => this.#restartLeader(this.#random.pick(['kill', 'terminate'])),
      () => this.#duringChurn(() => members.restart(2, 'terminate', () => this.#churn())),
      () => this.#rollOut('shop'),
      () => this.#rollOut('billing'),
    ];
    return [...incidents, ...(this.#isShort ? [] : longer)]
      .map((incident) => ({ incident, rank: this.#random.below(1_000_000) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ incident }) => incident);
  }

  /** Waits until the deleted namespace is gone and compacted away. */
  async #end(): Promise<void> {
    const { client } = this.members.at(0);
    const key = bytes('/registry/namespaces/shop');
    await eventually(
      'the namespace is gone',
      async () => (await client.kv.range({ key }).catch(() => undefined))?.count === 0,
    );
    const revision = await this.members.catchUp();
    await this.#churn();
    if (!this.#isShort) {
      await eventually('a compaction', () =>
        client.kv.range({ key, revision }).then(
          () => false,
          () => true,
        ),
      );
    }
  }

  async #bypassApiServer(): Promise<void> {
    const value = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'bypass', namespace: 'billing' } };
    await eventuallySucceeds('a put', () =>
      this.members.etcd.etcdctl('put', bypassKey, JSON.stringify(value)),
    );
  }

  async #raiseAlarm(): Promise<void> {
    await this.#duringChurn(() => this.members.setAlarm(true));
    await this.#churn();
    await this.#duringChurn(() => this.members.setAlarm(false));
  }

  async #restartLeader(end: 'kill' | 'terminate'): Promise<void> {
    // The first member stays, because the play reads from it.
    await this.members.moveLeader(2);
    await this.#duringChurn(() => this.members.restart(2, end, () => this.#churn()));
  }

  async #rollOut(namespace: string): Promise<void> {
    await this.#workload.beginRollout(namespace);
    await this.#duringChurn(() => this.#workload.awaitRollout(namespace));
  }

  #churn(): Promise<void> {
    return this.#workload.churn(this.#isShort ? 15 : 60);
  }

  async #duringChurn(act: () => Promise<void>): Promise<void> {
    await Promise.all([this.#churn(), act()]);
  }
}
