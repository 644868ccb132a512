import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { listV2Content } from '../../../node-core/formats/v2-store.js';
import { machineHostFiles } from '../../../source/host/host-files.js';
import { collectUpgradeEvidence, unread } from '../../../source/triage/collect/upgrade/collect.js';
import type { ClusterEvidence, MemberStatus } from '../../../source/triage/evidence/cluster/evidence.js';
import { formatFacts } from '../../../source/triage/evidence/facts.js';
import { parseTarget } from '../../../source/triage/evidence/upgrade/evidence.js';
import { findUpgradeVerdict, judgeUpgrade } from '../../../source/triage/rules/upgrade/judge.js';
import { tree } from '../../support/hosts/searching.js';
import { clusterOf, silentMember, withStatus } from '../../support/triage/cluster-evidence.js';
import { stepsText } from '../../support/triage/steps-text.js';
import { test } from '../../support/untimed-test.js';

async function check(
  t: TestContext,
  version: string,
  files: Readonly<Record<string, string>>,
  cluster?: ClusterEvidence,
) {
  const target = parseTarget(version);
  assert.ok(target);
  return judgeUpgrade(
    await collectUpgradeEvidence({
      host: machineHostFiles((await tree(t, files)).root),
      target,
      cluster: cluster === undefined ? unread('no connection') : { known: true, value: cluster },
      directories: {},
      nowMs: 0,
      signal: t.signal,
      onProgress: () => undefined,
    }),
  );
}

const unit = '/etc/systemd/system/etcd.service';
const listen = '--listen-client-urls=http://10.0.0.1:2379';

async function checkFlags(t: TestContext, version: string, files: Readonly<Record<string, string>>) {
  const findings = (await check(t, version, files)).filter(({ rule }) => rule === 'flags');
  return findings
    .map(({ severity, evidence, next }) => `${severity}: ${formatFacts(evidence)}: ${stepsText(next)}`)
    .join('\n');
}

test('a key of the configuration file is ignored, while a flag next to that file is still refused', async (t) => {
  const text = await checkFlags(t, '3.7', {
    [unit]:
      '[Service]\nEnvironment=ETCD_EXPERIMENTAL_MEMORY_MLOCK=true\nExecStart=/usr/bin/etcd --config-file /etc/e.yml -discovery https://secret\n',
    '/etc/e.yml':
      "listen-client-urls: http://10.0.0.1:2379\r\ndiscovery-proxy: ''\r\nexperimental-txn-mode-write-with-shared-buffer: false\r\n",
  });
  assert.match(
    text,
    /^critical: -discovery in \/etc\/systemd\/system\/etcd.service:3: remove --discovery$/mu,
  );
  assert.match(
    text,
    /^warning: experimental-txn[\w-]+ in \/etc\/e.yml:3: .* feature-gates: TxnModeWriteWithSharedBuffer=false/mu,
  );
  assert.doesNotMatch(text, /secret|MLOCK|discovery-proxy/u);
});

test('a patch release may lack a flag that its minor version has', async (t) => {
  const files = { [unit]: `[Service]\nExecStart=/usr/bin/etcd ${listen} --tls-min-version=TLS1.3\n` };
  assert.match(await checkFlags(t, 'v3.5.4-0', files), /^critical: .*3\.5\.8 or later/u);
  assert.match(await checkFlags(t, '3.5', files), /^ok/u);
});

test('flags that a variable from elsewhere may add, and data that was not read, are not called fine', async (t) => {
  const files = { [unit]: `[Service]\nExecStart=/bin/sh -c "etcd ${listen} $(cat /run/flags)"\n` };
  assert.match(await checkFlags(t, '3.6', files), /^unknown/u);
  const remote = clusterOf([1, 2, 3].map((ordinal) => withStatus(ordinal, { version: '3.5.21' })));
  assert.equal(findUpgradeVerdict(await check(t, '3.6', {}, remote)), 'unknown');
});

test("the versions of the members are judged as etcd's upgrade guides ask", async (t) => {
  const judge = async (target: string, ...statuses: readonly Partial<MemberStatus>[]) =>
    (await check(t, target, {}, clusterOf(statuses.map((status, index) => withStatus(index + 1, status)))))
      .filter(({ rule, severity }) => severity !== 'ok' && ['version-step', 'patch-release'].includes(rule))
      .map(({ severity, code, next }) => `${severity}: ${code}: ${stepsText(next)}`)
      .join();
  assert.equal(await judge('3.6', { version: '3.5.32' }), '');
  assert.match(await judge('3.7', { version: '3.6.10' }), /^warning: upgrade-patch-required: .*3\.6\.11/u);
  assert.match(
    await judge('3.7', { version: '3.6.14' }, { version: '3.5.33' }),
    /^critical: upgrade-skips-version: .*3\.6/u,
  );
  assert.match(
    await judge('3.7', { version: '3.6.14' }, { version: '3.7.1' }),
    /^warning: upgrade-in-progress:/u,
  );
  assert.match(
    await judge('3.7', { version: '3.6.14', downgradeTo: '3.5.0' }),
    /^critical: upgrade-during-downgrade:/u,
  );
  assert.match(await judge('3.5', { version: '3.6.14' }), /^critical: upgrade-target-older:/u);
});

test('an upgrade must wait while the next stop of a member would end the quorum', async (t) => {
  const cluster = clusterOf([withStatus(1, {}), withStatus(2, {}), silentMember(3)]);
  assert.equal(
    (await check(t, '3.7', {}, cluster)).find(({ rule }) => rule === 'health')?.severity,
    'critical',
  );
});

test("hidden keys and the empty directories of v2's authentication are no v2 data, as for etcd", () => {
  const directory = (children: object) => ({ Children: children });
  const auth = { enabled: { Value: 'false', Children: null }, users: directory({}) };
  const root = { 0: directory({ members: {} }), 1: directory({ _etcd: {} }), 2: directory(auth) };
  assert.deepEqual(listV2Content(directory(root)), { keys: [], hasAuth: false });
  const used = { ...root, 1: directory({ a: {} }), 2: directory({ users: directory({ root: {} }) }) };
  assert.deepEqual(listV2Content(directory(used)), { keys: ['/a'], hasAuth: true });
});
