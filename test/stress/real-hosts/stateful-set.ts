/** A pod of a StatefulSet of etcd loses its data, and the printed commands bring it back. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventuallySucceeds } from '../../support/eventually.js';
import { createCluster } from '../../support/real-hosts/kubeadm.js';
import { hostTimeoutScale, type RealHost } from '../../support/real-hosts/lab.js';
import { startHosts } from '../../support/real-hosts/repair.js';
import {
  chartSet,
  createEtcdSet,
  deleteEtcdSet,
  type EtcdSet,
  manualSet,
  volumeRoot,
  waitUntilRolledOut,
} from '../../support/real-hosts/stateful-set.js';

const keyCount = 20;
const forHosts = /rescue|rejoin|etcdscope repair|systemctl|journalctl|crictl|sudo etcd |host of/u;

const waitFor = <T>(what: string, attempt: () => Promise<T>) =>
  eventuallySucceeds(what, attempt, hostTimeoutScale);

/** The operator of one StatefulSet. */
class Operator {
  readonly #host: RealHost;
  readonly #set: EtcdSet;
  /** Turns an etcdscope command into a line for the master's shell. */
  readonly #place: (command: string) => string;

  constructor(host: RealHost, set: EtcdSet, place = (command: string) => command) {
    this.#host = host;
    this.#set = set;
    this.#place = place;
  }

  kubectl(words: string): Promise<string> {
    return this.#host.run(`kubectl -n ${this.#set.namespace} ${words}`);
  }

  etcdctl(ordinal: number, words: string): Promise<string> {
    return this.kubectl(`exec ${this.#set.name}-${ordinal} -- etcdctl ${words}`);
  }

  async writeKeys(): Promise<void> {
    for (let key = 0; key < keyCount; key += 1) {
      await this.etcdctl(1, `put /key/${key} value-${key}`);
    }
  }

  findVolume(ordinal: number): Promise<string> {
    const { claim, name } = this.#set;
    return this.kubectl(`get pvc ${claim}-${name}-${ordinal} -o jsonpath={.spec.volumeName}`);
  }

  /** Empties the volume, and waits until etcd has failed on it. */
  async loseData(ordinal: number): Promise<void> {
    const pod = `${this.#set.name}-${ordinal}`;
    // A leader that is wiped may catch up by itself.
    await waitFor('the second pod leads', async () => {
      const status = await this.etcdctl(1, 'endpoint status -w fields');
      const id = BigInt(/"MemberID" : (\d+)/u.exec(status)?.[1] ?? 0).toString(16);
      await this.etcdctl(
        1,
        `move-leader ${id} --endpoints=${[0, 1, 2].map((each) => `${this.#set.name}-${each}.${this.#set.domain}:2379`)}`,
      );
    });
    await this.#host.run(`sudo rm -r ${volumeRoot}/${await this.findVolume(ordinal)}/etcd`);
    await this.kubectl(`delete pod ${pod}`);
    await waitFor(`${pod} crashes`, async () =>
      assert.match(await this.kubectl(`get pod ${pod}`), /CrashLoop|Error/u),
    );
  }

  /** Runs a command until its output matches. */
  read(command: string, expected: RegExp): Promise<string> {
    return waitFor(command, async () => {
      const { stdout, stderr } = await this.#host.ssh(this.#place(command));
      assert.match(stdout + stderr, expected);
      return stdout;
    });
  }

  /** Pastes lines into a shell. Its background jobs stay, and must not keep the connection open. */
  async paste(lines: string): Promise<string> {
    await this.#host.run('cat > pasted.sh', lines);
    return this.#host.run(
      'log=$(mktemp); bash pasted.sh >$log 2>&1 </dev/null; code=$?; cat $log; exit $code',
    );
  }

  async forward(command: string): Promise<void> {
    await this.paste(command);
    const port = /(\d+):2379/u.exec(command)?.[1];
    await waitFor(`port ${port} is forwarded`, () =>
      this.#host.run(`curl -sf http://127.0.0.1:${port}/version`),
    );
  }

  /** Types the commands of a finding or a guide. The last one waits, and prints the lines for a second terminal. */
  async follow(advice: string): Promise<string> {
    assert.doesNotMatch(advice, forHosts);
    const commands = advice.match(/(?<=^ *)(?:kubectl|(?:sudo )?etcdscope) .*/gmu) ?? [];
    for (const command of commands.slice(0, -1)) {
      await (command.endsWith('&') ? this.forward(command) : this.paste(command));
    }
    // There is no terminal on which to confirm.
    const waiting = this.#place(`${commands.at(-1)} --yes`);
    await this.paste(`rm -f code; { ${waiting} >out 2>errors; echo $? >code; } &`);
    const output = await waitFor('the steps are printed', async () => {
      const text = await this.#host.run('cat out; cat errors >&2');
      assert.match(text, /^\)$/mu, text + (await this.#host.run('cat errors')));
      return text;
    });
    assert.doesNotMatch(output, forHosts);
    const steps = output.slice(output.indexOf('# In another terminal'));
    // The waiting command promotes the member.
    assert.doesNotMatch(steps, /etcdscope/u);
    await this.paste(steps);
    const code = await waitFor('the command has ended', () => this.#host.run('grep . code'));
    assert.equal(code, '0\n', await this.#host.run('cat errors'));
    return steps;
  }

  /** Asks the pod itself, so that no other member can answer for it. */
  async assertIsBack(ordinal: number): Promise<void> {
    const members = await this.etcdctl(ordinal, 'member list');
    assert.equal(members.match(/, started, .*, false$/gmu)?.length, 3, members);
    const values = await this.etcdctl(ordinal, 'get /key/ --prefix --print-value-only --consistency=s');
    const written = Array.from({ length: keyCount }, (_, key) => `value-${key}`);
    assert.deepEqual(values.trim().split('\n').toSorted(), written.toSorted());
  }

  /** Names each pod's instance, with its restarts. */
  listRuns(...ordinals: readonly number[]): Promise<string> {
    const pods = ordinals.map((each) => `${this.#set.name}-${each}`).join(' ');
    return this.kubectl(`get pods ${pods} -o custom-columns=:.metadata.uid,:..restartCount`);
  }
}

const findRollout = (steps: string): string =>
  /(?<=^# )kubectl .*RollingUpdate.*/mu.exec(steps)?.[0] ?? 'false';

test('etcd as a StatefulSet', async (t) => {
  const lab = await startHosts(t, 1);
  if (lab === undefined) {
    return;
  }
  const [host] = lab.hosts;
  await createCluster(lab);

  await t.test("the StatefulSet of etcd's manual, through one port forward", async (t) => {
    await createEtcdSet(host, manualSet);
    t.after(() => deleteEtcdSet(host, manualSet));
    const operator = new Operator(host, manualSet);
    await operator.writeKeys();
    await operator.forward('kubectl port-forward pod/etcd-1 12379:2379 &');
    // A rolling update would begin with a pod that the quorum needs.
    await operator.loseData(0);
    const [volume, runs] = [await operator.findVolume(0), await operator.listRuns(1, 2)];

    const advice = await operator.read('etcdscope triage --endpoints 127.0.0.1:12379', /member-down/u);
    const steps = await operator.follow(advice);
    await operator.assertIsBack(0);
    assert.equal(await operator.listRuns(1, 2), runs);
    assert.match(await operator.kubectl(`get pv ${volume}`), /Retain +Released/u);

    await operator.kubectl('wait pod/etcd-0 --for=condition=Ready --timeout=2m');
    const all = await operator.listRuns(0, 1, 2);
    assert.match(await operator.paste(steps), /etcd-0 is ready, so nothing was changed/u);
    assert.equal(await operator.listRuns(0, 1, 2), all);

    await operator.paste(findRollout(steps));
    await waitUntilRolledOut(host, manualSet);
    await operator.assertIsBack(2);
  });

  await t.test("the names and variables of Bitnami's chart, from inside a pod", async (t) => {
    await createEtcdSet(host, chartSet);
    const operator = new Operator(
      host,
      chartSet,
      (command) => `kubectl -n shop exec shop-etcd-1 -- ${command}`,
    );
    await operator.writeKeys();

    await t.test('recover', async () => {
      await operator.loseData(2);
      await operator.follow(await operator.read('etcdscope recover', /shop-etcd-2 is down/u));
      await operator.assertIsBack(2);
    });

    await t.test('member add, after the member was removed and its volume deleted', async () => {
      await operator.kubectl('wait pod/shop-etcd-2 --for=condition=Ready --timeout=2m');
      await operator.read('etcdscope member remove shop-etcd-0 --yes', /is removed/u);
      const volume = await operator.findVolume(0);
      await operator.kubectl(`delete pv ${volume} --wait=false`);
      await operator.kubectl(`patch pv ${volume} -p '{"metadata":{"finalizers":null}}'`);
      await operator.kubectl('delete pod shop-etcd-0');
      await operator.follow(
        `etcdscope member add shop-etcd-0 http://shop-etcd-0.${chartSet.domain}:2380 --wait`,
      );
      await operator.assertIsBack(0);
    });

    await t.test("without a quorum, the master's recover prints nothing for its own etcd", async () => {
      await operator.forward('kubectl -n shop port-forward pod/shop-etcd-0 22379:2379 &');
      await operator.kubectl('scale statefulset/shop-etcd --replicas=1');
      const onMaster = new Operator(host, chartSet);
      for (const command of ['triage', 'recover']) {
        const advice = await onMaster.read(
          `sudo etcdscope ${command} --endpoints 127.0.0.1:22379`,
          /has no steps for a new cluster/u,
        );
        assert.doesNotMatch(advice, forHosts);
        const save = /sudo etcdscope snapshot save .*/u.exec(advice)?.[0];
        const file = /\S+\.db/u.exec(save ?? '')?.[0];
        await host.run(`${save}`);
        assert.equal(await host.run(`sudo etcdscope get /key/7 --file ${file}`), '/key/7\nvalue-7\n');
      }
    });
  });
});
