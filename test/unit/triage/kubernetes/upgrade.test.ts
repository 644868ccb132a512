import assert from 'node:assert/strict';
import { chmod, mkdir, stat, utimes, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { chooseRemedy, prepareRepair } from '../../../../source/actions/repair/choose-remedy.js';
import { machineHostFiles } from '../../../../source/host/host-files.js';
import { buildProbeFailure } from '../../../../source/host/probe-result.js';
import { initialOverview } from '../../../../source/inspector/overview/state.js';
import { diagnoseOverview, listJudged } from '../../../../source/inspector/overview/view/verdicts.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { readKubernetesHost } from '../../../../source/triage/collect/kubernetes/host/read-host.js';
import { readHostUpgrade } from '../../../../source/triage/collect/kubernetes/upgrade/read-host.js';
import { buildKubernetesJudgement, diagnose } from '../../../../source/triage/diagnose.js';
import type { ClusterEvidence } from '../../../../source/triage/evidence/cluster/evidence.js';
import { type Facts, formatFacts, quoteOwnLog } from '../../../../source/triage/evidence/facts.js';
import type { HostUpgrade } from '../../../../source/triage/evidence/kubernetes/upgrade/evidence.js';
import { findKubernetes } from '../../../../source/triage/evidence/observations.js';
import { judge } from '../../../../source/triage/judge.js';
import { type Finding, nextText } from '../../../../source/triage/result/finding.js';
import { isProblem } from '../../../../source/triage/result/severity.js';
import { emptyFolder } from '../../../support/empty-folder.js';
import { apiServerLog, manifests, masterFiles, refused } from '../../../support/kubernetes/example-faults.js';
import {
  type FakeKubernetes,
  type FakeObject,
  judgeFake,
  lookAtFake,
} from '../../../support/kubernetes/fake-kubernetes.js';
import { kubernetesWith, minuteMs, nowMs, timeBefore } from '../../../support/kubernetes/objects.js';
import {
  configurationOf,
  controlPlaneOf,
  mirrorPod,
  newVersion,
  nodeOf,
  oldVersion,
  upgradedBy,
} from '../../../support/kubernetes/upgrades.js';
import {
  causeOf,
  filesOf,
  healthy,
  healthyAlone,
  masterOf,
  quorumLost,
} from '../../../support/repair/diagnoses.js';
import {
  clusterOf,
  hostOf,
  memberId,
  memberOf,
  membersOf,
  observed,
  silentMember,
} from '../../../support/triage/cluster-evidence.js';
import { rowOf } from '../../../support/triage/peer-table.js';
import { aloneAndDown, staleDatabase, withStartCause } from '../../../support/triage/start-causes.js';
import { test } from '../../../support/untimed-test.js';

const adviceOf = (finding: Finding | undefined): string => (finding ? nextText(finding, noCommandFlags) : '');

const findSkew = async (...objects: readonly (readonly FakeObject[])[]) =>
  (await judgeFake(kubernetesWith(objects.flat()), nowMs)).filter(
    ({ rule, severity }) => rule === 'upgrade' && isProblem(severity),
  );

async function diagnoseWith(
  etcd: ClusterEvidence,
  hostUpgrade: HostUpgrade | undefined,
  more: Partial<FakeKubernetes> = {},
) {
  const { objects = configurationOf(oldVersion), ...rest } = more;
  const fake = kubernetesWith(objects, { files: masterFiles, etcd, observed: { hostUpgrade }, ...rest });
  return diagnose({ etcd, kubernetes: { known: true, value: await lookAtFake(fake, nowMs) }, gaps: [] }, []);
}

const newKubelet: HostUpgrade = {
  manifests: {},
  kubeadm: undefined,
  newKubelet: { path: '/usr/bin/kubelet', startedAtMs: nowMs - 5_000 },
};

const rejectedGate = (extraArgs: string): Partial<FakeKubernetes> => ({
  objects: configurationOf(oldVersion, `apiServer:\n  extraArgs: ${extraArgs}\n`),
  files: { ...masterFiles, ...apiServerLog('Error: unrecognized feature gate: PodDisruptionConditions') },
  readiness: refused,
});

test('kubelets are judged by the version skew policy', async () => {
  const cases = [
    ['v1.34.3', 'v1.34.9', undefined],
    ['v1.34.3', 'v1.31.0', undefined],
    ['v1.34.3', 'v1.30.9', /too old/u],
    ['v1.33.4', 'v1.34.3', /newer/u],
    ['v1.26.0', 'v1.24.0', undefined],
    ['v1.27.0', 'v1.24.0', /too old/u],
    ['v1.34.3', 'v1.19.10-vk-azure-aci-1.4.16', undefined],
  ] as const;
  for (const [server, kubelet, expected] of cases) {
    const [found] = await findSkew(
      configurationOf(server),
      controlPlaneOf('master-1', server),
      nodeOf('worker-1', kubelet),
    );
    assert.match(found?.title ?? '', expected ?? /^$/u, `${server} ${kubelet}`);
  }
});

test('versions that prove no unfinished upgrade raise no alarm', async () => {
  const first = [...configurationOf(newVersion), ...controlPlaneOf('master-1', newVersion)];
  for (const tag of [
    'v1.34.1',
    'latest',
    'v1.2.0',
    `v1.30.0@sha256:${'a'.repeat(64)}`,
    'v1.34.3-eks-1-34-9',
  ]) {
    assert.deepEqual(await findSkew(first, controlPlaneOf('master-2', tag)), [], tag);
  }
  const typo = mirrorPod('kube-scheduler', 'master-2', 'v1.43.3', minuteMs, 'False');
  assert.deepEqual(await findSkew(first, [typo]), []);
  assert.deepEqual(await findSkew(first, nodeOf('worker-1', 'v1.28.0', 'Unknown')), []);
  // The images were changed by hand.
  assert.deepEqual(await findSkew(configurationOf(oldVersion), controlPlaneOf('master-1', newVersion)), []);
  // Another installer than kubeadm.
  assert.deepEqual(
    await findSkew(controlPlaneOf('master-1', newVersion), controlPlaneOf('master-2', oldVersion)),
    [],
  );
});

test('masters that lag are waited for at first, and later named with the command that continues', async () => {
  const after = (ageMs: number) =>
    findSkew(
      configurationOf(newVersion),
      controlPlaneOf('master-1', newVersion, ageMs),
      controlPlaneOf('master-2', oldVersion),
      controlPlaneOf('master-3', oldVersion),
    );
  const [soon, later] = [await after(minuteMs), await after(60 * minuteMs)];
  assert.deepEqual(
    [...soon, ...later].map(({ code }) => code),
    ['upgrade-under-way', 'kube-version-skew'],
  );
  assert.deepEqual(soon[0]?.commands ?? [], []);
  assert.match(adviceOf(later[0]), /master-2 and master-3, one at a time.*: kubeadm upgrade node$/u);
});

test('restarts are consequences of the upgrade, and neither triage nor repair changes anything', async () => {
  const etcd = withStartCause(aloneAndDown, causeOf('port-in-use'));
  for (const upgrade of [upgradedBy('running'), upgradedBy('ended'), upgradedBy('rolled-back'), newKubelet]) {
    const examined = await diagnoseWith(etcd, upgrade, { readiness: refused });
    const { headline, findings, consequences } = examined;
    assert.deepEqual([headline?.code, headline?.severity], ['upgrade-under-way', 'critical']);
    const outage = findings.filter(({ severity }) => severity === 'critical');
    assert.deepEqual(outage, [headline, ...consequences]);
    for (const finding of outage) {
      assert.match(adviceOf(finding), /^wait[^:]*$/u);
      assert.notEqual(finding.code, 'port-in-use');
    }
    const given = { choices: noChoices, directory: '/repair', host: filesOf(), environment: {} };
    assert.match(Object((await chooseRemedy(prepareRepair(examined, given))).proposal).reason, /upgrade/u);
  }
});

test('a member that the upgrade stops between two probes is a consequence too', async () => {
  const own = { url: 'https://10.0.0.1:2380', closure: 'not-listening' } as const;
  const etcd = clusterOf(membersOf(3), {
    host: hostOf(),
    hostChecks: {
      services: observed({ running: [], causes: [] }),
      peers: { own, rows: [rowOf(2), rowOf(3)] },
    },
    memberReads: [{ id: memberId(1), result: buildProbeFailure('timeout', '') }],
  });
  const { headline, consequences } = await diagnoseWith(etcd, newKubelet);
  assert.deepEqual(
    [headline, ...consequences].map((each) => each?.code),
    ['upgrade-under-way', 'own-peer-port-closed', 'member-cannot-read'],
  );
  assert.equal((await diagnoseWith(etcd, undefined)).headline?.code, 'own-peer-port-closed');
});

test('a diagnosis of etcd alone knows the upgrade too', async () => {
  const upgradingHost = masterOf({ etcd: aloneAndDown, hostUpgrade: upgradedBy('running') });
  const kubernetes = buildProbeFailure('not-asked', 'only etcd was checked');
  const { headline, ofKubernetes } = diagnose(
    { etcd: aloneAndDown, kubernetes, upgradingHost, gaps: [] },
    [],
  );
  assert.deepEqual([headline?.code, ofKubernetes], ['upgrade-under-way', undefined]);
});

test('a finished upgrade leaves a healthy cluster healthy', async () => {
  for (const upgrade of [upgradedBy('ended'), newKubelet]) {
    assert.equal((await diagnoseWith(healthyAlone, upgrade)).headline, undefined);
  }
  assert.equal((await diagnoseWith(healthy, upgradedBy('running'))).headline?.code, 'upgrade-under-way');
});

test('an upgrade excuses no fault that it cannot cause', async () => {
  const damaged = await diagnoseWith(withStartCause(aloneAndDown, staleDatabase), upgradedBy('running'));
  assert.equal(damaged.headline?.code, 'stale-database');

  const otherDown = clusterOf([memberOf(1), memberOf(2), silentMember(3)], { host: hostOf() });
  assert.deepEqual((await diagnoseWith(otherDown, upgradedBy('running'))).consequences, []);

  const objects = [
    ...configurationOf(newVersion),
    ...controlPlaneOf('master-2', newVersion, minuteMs),
    ...controlPlaneOf('master-3', oldVersion),
  ];
  assert.equal((await diagnoseWith(otherDown, undefined, { objects })).headline?.code, 'upgrade-under-way');
  assert.equal((await diagnoseWith(quorumLost, undefined, { objects })).headline?.code, 'quorum-lost');

  const { headline } = await diagnoseWith(healthyAlone, newKubelet, rejectedGate('{}'));
  assert.equal(headline?.code, 'api-server-bad-flag');
});

test('a master that fails is not excused unless the control plane changes its version', async () => {
  const otherDown = clusterOf([memberOf(1), memberOf(2), silentMember(3)], { host: hostOf() });
  const metadata = {
    name: 'upgrade-health-check-1798737450679.18a2',
    namespace: 'kube-system',
    creationTimestamp: timeBefore(minuteMs),
  };
  const edited = mirrorPod('kube-apiserver', 'master-3', newVersion, 3 * minuteMs, 'False');
  const olderKubelet = [
    ...controlPlaneOf('master-3', newVersion, 3 * minuteMs),
    ...nodeOf('master-1', 'v1.34.1'),
  ];
  const isExcused = async (more: readonly FakeObject[], upgrade?: HostUpgrade) => {
    const masters = ['master-1', 'master-3'].flatMap((each) => controlPlaneOf(each, newVersion));
    const objects = [...configurationOf(newVersion), ...masters, ...more];
    const { findings } = await diagnoseWith(otherDown, upgrade, { objects });
    return findings.some(({ code }) => code === 'upgrade-under-way');
  };
  assert.equal(await isExcused([{ apiVersion: 'v1', kind: 'Event', metadata }]), false, 'upgrade plan');
  assert.equal(await isExcused([edited, ...controlPlaneOf('master-2', 'v1.34.1')]), false, 'an old skew');
  assert.equal(await isExcused(olderKubelet), false);
  const upgraded = { ...newKubelet, newKubelet: undefined, upgradedAtMs: nowMs - 20 * minuteMs };
  assert.equal(await isExcused(olderKubelet, upgraded), true);
});

test('an API server that has just started on another master may forbid requests', async () => {
  const objects = [
    ...configurationOf(newVersion),
    ...controlPlaneOf('master-1', oldVersion),
    mirrorPod('kube-apiserver', 'master-2', newVersion, minuteMs, 'False'),
  ];
  const admin = {
    user: 'admin',
    path: '/etc/kubernetes/admin.conf',
    server: 'https://10.0.0.2:6443',
    identity: 'kubernetes-admin',
    outcome: 'forbidden',
    detail: 'HTTP 403',
  } as const;
  const { headline, consequences } = await diagnoseWith(healthy, undefined, {
    objects,
    observed: { kubeconfigs: [admin] },
  });
  assert.equal(headline?.code, 'upgrade-under-way');
  assert.deepEqual(
    consequences.map(({ commands }) => commands),
    [[]],
  );
});

test('the last kubelet restarts its pods when no versions differ any more', async () => {
  const otherDown = clusterOf([memberOf(1), memberOf(2), silentMember(3)], { host: hostOf() });
  const objects = [
    ...configurationOf(newVersion),
    ...controlPlaneOf('master-1', newVersion),
    mirrorPod('kube-apiserver', 'master-3', newVersion, 10_000, 'False'),
  ];
  const countConsequences = async (upgrade: HostUpgrade, ageMs: number) => {
    const { findings } = await diagnoseWith(
      otherDown,
      { ...upgrade, upgradedAtMs: nowMs - ageMs },
      { objects },
    );
    return findings.filter(({ followsUpgrade }) => followsUpgrade).length;
  };
  for (const upgrade of [newKubelet, { ...newKubelet, newKubelet: undefined }]) {
    assert.equal(await countConsequences(upgrade, 20 * minuteMs), 1);
    assert.equal(await countConsequences(upgrade, 600 * minuteMs), 0);
  }
});

test('Overview folds the restarts of an upgrade, and withholds their steps, as triage does', async () => {
  const etcd = clusterOf([memberOf(1), memberOf(2), silentMember(3)], { host: hostOf() });
  const objects = [
    ...configurationOf(newVersion),
    ...controlPlaneOf('master-1', newVersion),
    mirrorPod('kube-apiserver', 'master-3', newVersion, 10_000, 'False'),
  ];
  const { observations } = await diagnoseWith(
    etcd,
    { ...newKubelet, upgradedAtMs: nowMs - minuteMs },
    { objects },
  );
  const ofKubernetes = buildKubernetesJudgement(findKubernetes(observations) ?? assert.fail(), []);
  const uncounted = { root: undefined, nodes: undefined, pods: undefined, isReading: false };
  const kubernetes = { kind: 'judged', ...ofKubernetes, ...uncounted, gaps: [] } as const;
  const state = {
    ...initialOverview,
    ...judge.buildEtcdJudgement(etcd, []),
    judge,
    evidence: etcd,
    kubernetes,
  };
  const judged = listJudged(state, diagnoseOverview(state));
  const problems = judged.flatMap(({ findings }) => findings).filter(({ severity }) => isProblem(severity));
  assert.deepEqual(
    problems.map(({ code }) => code),
    ['upgrade-under-way'],
  );
  assert.deepEqual(
    judged.flatMap(({ consequences = [] }) => consequences.map(({ commands }) => commands)),
    [[]],
  );
});

test('etcd’s rejected flag is named, also if its name sounds like a transient error', async () => {
  const cause = {
    id: 'invalid-flag',
    concerns: 'configuration',
    title: 'a value is invalid',
  } as const;
  const readTitle = async (parts: { evidence: Facts; flags?: string[] }) => {
    const etcd = withStartCause(aloneAndDown, { ...cause, ...parts });
    return (await diagnoseWith(etcd, upgradedBy('running'))).headline?.title ?? '';
  };
  const rejected = /kubeadm.*etcd rejects --election-timeout/u;
  assert.match(await readTitle({ flags: ['election-timeout'], evidence: 'the timeout is "1s"' }), rejected);
  assert.match(
    await readTitle({ evidence: quoteOwnLog('--election-timeout[100ms] should be at least 5 times') }),
    rejected,
  );
  assert.doesNotMatch(
    await readTitle({ evidence: quoteOwnLog('dial tcp: i/o timeout') }),
    /etcd (?:rejects|fails)/u,
  );
});

test('a pod that fails while kubeadm waits is named, and so is the origin of its flag', async () => {
  for (const extraArgs of ['{feature-gates: A=true}', '[{name: feature-gates, value: A=true}]']) {
    const { headline } = await diagnoseWith(healthyAlone, upgradedBy('running'), rejectedGate(extraArgs));
    assert.match(headline?.title ?? '', /kubeadm.*kube-apiserver rejects --feature-gates/u);
    assert.match(formatFacts(headline?.evidence), /unrecognized feature gate: PodDisruptionConditions/u);
    assert.match(adviceOf(headline), /^wait until kubeadm has rolled back.*apiServer\.extraArgs/u);
  }
  for (const extraArgs of ['{v: "2"}', '{']) {
    const { headline } = await diagnoseWith(healthyAlone, upgradedBy('running'), rejectedGate(extraArgs));
    assert.doesNotMatch(adviceOf(headline), /extraArgs/u);
  }
});

test('an interrupted upgrade leaves the outage its own headline, and is half done', async () => {
  const { headline, findings } = await diagnoseWith(
    healthyAlone,
    upgradedBy('interrupted'),
    rejectedGate('{feature-gates: A=true}'),
  );
  const halfDone = findings.find(({ code }) => code === 'kube-version-skew');
  assert.equal(headline?.code, 'api-server-bad-flag');
  assert.match(formatFacts(headline?.evidence), /kubeadm.*--feature-gates from the ClusterConfiguration/u);
  assert.match(formatFacts(halfDone?.evidence), /kube-controller-manager and kube-scheduler .*1\.33/u);
  assert.match(
    adviceOf(halfDone),
    /--feature-gates in apiServer\.extraArgs.*: kubeadm upgrade apply v1\.34\.3$/u,
  );
});

const staging = '/etc/kubernetes/tmp/kubeadm-upgraded-manifests801320522';
const backup = '/etc/kubernetes/tmp/kubeadm-backup-manifests-2026-11-21-10-40-00';
const manifestOf = (version: string): string =>
  `spec:\n  containers:\n  - command: [kube-apiserver]\n    image: registry.k8s.io/kube-apiserver:${version}\n`;

/** A master whose files are real, because their times are the evidence. Times count from the change of its manifest. */
async function createMaster(t: TestContext, files: Readonly<Record<string, string>>) {
  const root = await emptyFolder(t);
  const manifest = `${manifests}/kube-apiserver.yaml`;
  const all = { '/var/lib/kubelet/kubeadm-flags.env': '', ...files, [manifest]: manifestOf(oldVersion) };
  for (const [path, text] of Object.entries(all)) {
    await mkdir(dirname(root + path), { recursive: true });
    await writeFile(root + path, text, { mode: 0o755 });
  }
  const changedAtMs = (await stat(root + manifest)).ctimeMs;
  return {
    root,
    changedAtMs,
    async read(afterMs: number, times: Readonly<Record<string, number>>) {
      for (const [path, ms] of Object.entries(times)) {
        await utimes(root + path, 0, (changedAtMs + ms) / 1_000);
      }
      const host = machineHostFiles(root);
      // The kubeadm of these files is run, as on this machine.
      const actualPath = async (path: string) => (path === '/' ? path : host.actualPath(path));
      const own = (await readKubernetesHost({ ...host, actualPath })) ?? assert.fail();
      return readHostUpgrade(own, { nowMs: changedAtMs + afterMs, environment: { PATH: `${root}/usr/bin` } });
    },
  };
}

test('kubeadm’s directories and its process show how far it has come', async (t) => {
  const staged = { [`${staging}/kube-apiserver.yaml`]: manifestOf(newVersion), [`${backup}/etcd.yaml`]: '' };
  const withProcess = (args: string) => ({
    ...staged,
    '/proc/4194999/stat': '4194999 (kubeadm) S 4194998',
    '/proc/4194999/cmdline': `kubeadm\0upgrade\0${args}\0`,
  });
  const finished = { [`${backup}/kube-apiserver.yaml`]: '' };
  const rest = { [`${staging}/kube-scheduler.yaml`]: manifestOf(newVersion) };
  const undone = (version: string) => ({
    '/usr/bin/kubeadm': `#!/bin/sh\necho ${version}\n`,
    [`${backup}/etcd.yaml`]: '',
  });
  const hourMs = 60 * minuteMs;
  const cases = [
    ['running', withProcess('apply'), 1_000, { [staging]: 0, [backup]: 0 }],
    ['interrupted', withProcess('plan'), 1_000, { [staging]: 0, [backup]: 0 }],
    ['interrupted', staged, hourMs, { [staging]: 0, [backup]: 0 }],
    ['ended', finished, 10_000, { [backup]: 0 }],
    [undefined, finished, hourMs, { [backup]: 0 }],
    // Somebody has edited the manifest after the upgrade.
    [undefined, finished, 10_000, { [backup]: -20_000 }],
    // A second run has succeeded.
    [undefined, { ...staged, ...finished }, hourMs, { [staging]: -hourMs, [backup]: 0 }],
    ['rolled-back', undone(newVersion), hourMs, { [backup]: 100 }],
    // A run that fails at once leaves its staging directory, without the manifest that it has tried.
    ['rolled-back', { ...undone(newVersion), ...rest }, hourMs, { [staging]: 0, [backup]: 100 }],
    ['interrupted', { ...undone(newVersion), ...rest, ...finished }, hourMs, { [staging]: 0, [backup]: 100 }],
    [undefined, undone('v1.33.9'), hourMs, { [backup]: 100 }],
    // This kubeadm was installed after the last run.
    [undefined, undone(newVersion), hourMs, { [backup]: -hourMs }],
  ] as const;
  for (const [index, [state, files, afterMs, times]] of cases.entries()) {
    const { kubeadm } = await (await createMaster(t, files)).read(afterMs, times);
    assert.equal(kubeadm?.state, state, `case ${index}`);
    assert.equal(kubeadm?.target?.minor, state && (state === 'ended' ? 33 : 34), `case ${index}`);
  }
});

test('a kubelet is new if it has just started from a file that came after the manifests', async (t) => {
  const started = '/run/systemd/units/invocation:kubelet.service';
  const files = { '/usr/bin/kubelet': '', '/etc/systemd/system/kubelet.service': '', [started]: '' };
  const { root, changedAtMs, read } = await createMaster(t, files);
  const isNew = async (startMs: number, ageMs: number) =>
    (await read(startMs + ageMs, { [started]: startMs })).newKubelet !== undefined;
  assert.equal(await isNew(5 * minuteMs, 10_000), false);
  while ((await stat(`${root}/usr/bin/kubelet`)).ctimeMs <= changedAtMs) {
    await chmod(`${root}/usr/bin/kubelet`, 0o755);
  }
  assert.equal(await isNew(5 * minuteMs, 10_000), true);
  assert.equal(await isNew(5 * minuteMs, 10 * minuteMs), false);
  assert.equal(await isNew(600 * minuteMs, 10_000), false);
});
