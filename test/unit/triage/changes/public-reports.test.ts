/** Outages from the trackers of Kubernetes and kubeadm. The errors are those of Kubernetes 1.34. */

import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { noChoices } from '../../../../source/actions/repair/choices.js';
import { explainNoRemedy } from '../../../../source/actions/repair/choose-remedy.js';
import { listDetails } from '../../../../source/commands/shared/output/findings.js';
import { findRuns } from '../../../../source/host/logs/runs.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import { findRelevantError } from '../../../../source/triage/collect/logs/repeated-error.js';
import { formatFacts } from '../../../../source/triage/evidence/facts.js';
import type { Readiness } from '../../../../source/triage/evidence/kubernetes/evidence.js';
import {
  addFlags,
  editObject,
  examine,
  type Master,
  manifestPath,
  minute,
  replace,
  run,
  textOf,
  without,
  workingPod,
  write,
} from '../../../support/hosts/changed-master.js';
import { pasteAdvice } from '../../../support/repair/paste.js';
import { test } from '../../../support/untimed-test.js';

const api = 'kube-apiserver';
const path = manifestPath(api);
const encryption = '--encryption-provider-config=/etc/kubernetes/enc/enc.yaml';
const mount = { name: 'enc', readOnly: true, mountPath: '/etc/kubernetes/enc' };
const volume = { name: 'enc', hostPath: { path: '/etc/kubernetes/enc', type: 'DirectoryOrCreate' } };
const notReady: Readiness = { kind: 'not-ready', status: 500, checks: ['informer-sync'], reason: '' };

const responding =
  (readiness: Readiness): NonNullable<Master['kubernetes']> =>
  ({ hostApiServer }) => ({ hostApiServer: { ...(hostApiServer ?? assert.fail()), readiness } });

/** Without it, an item of the mirror pod counts as added by admission. */
const toManagedField = (key: object): string => `${JSON.stringify(`k:${JSON.stringify(key)}`)}:{},`;

/** kubeadm#2867: the upgrade has written the manifest anew, and the API server responds without its keys. */
function upgraded(version: string, age: number, flags = [encryption, '--profiling=false']): Master {
  const additions = [
    [`["${api}",`, flags.map((each) => `${JSON.stringify(each)},`).join('')],
    ['"volumeMounts":[', `${JSON.stringify(mount)},`],
    ['"volumes":[', `${JSON.stringify(volume)},`],
    ['"f:volumeMounts":{', toManagedField({ mountPath: mount.mountPath })],
    ['"f:volumes":{', toManagedField({ name: volume.name })],
  ] as const;
  const pod = additions.reduce((each, [at, added]) => editObject(each, at, at + added), workingPod(api));
  return {
    outage: 'healthy',
    findings: [{ rule: 'encryption', code: 'encryption-config-missing' }],
    kubernetes: responding(notReady),
    objects: [...without(pod.key), pod],
    edits: [replace(path, 'v1.34.3', version, age), write('/etc/kubernetes/enc/enc.yaml', '', 600 * minute)],
    pods: { [api]: [run(`${api} starts`, age - 5)] },
  };
}

test('lines that an upgrade has dropped are put back first, and the new image stays', async () => {
  for (const version of ['v1.34.4', 'v1.35.0']) {
    for (const age of [75, 6 * minute]) {
      const { finding, steps } = await examine(upgraded(version, age));
      assert.match(steps, /^keep the new image.*kubeadm rewrites.*extraArgs and extraVolumes/u);
      const printed = `${listDetails(finding, noCommandFlags, 80).join('\n')}\n`;
      const { containers, volumes } = parse(pasteAdvice(printed, textOf(path))).spec;
      assert.deepEqual(containers[0].command.slice(0, 3), [api, encryption, '--profiling=false']);
      assert.deepEqual([containers[0].volumeMounts[0], volumes[0]], [mount, volume]);
    }
  }
});

test('a dropped secret or a hostile flag is not printed', async () => {
  for (const flag of ['--oidc-client-secret=hunter22', '--a=\u001b[2J']) {
    const { finding, steps } = await examine(upgraded('v1.35.0', 75, [flag]));
    assert.match(steps, /^keep the new image/u);
    const printed = listDetails(finding, noCommandFlags, 80).join('\n');
    assert.ok(!printed.includes('hunter22') && !printed.includes('\u001b'), printed);
  }
});

test('no revert is offered from a minor version that responds, but it is from a patch release', async () => {
  for (const age of [75, 6 * minute]) {
    const { steps, refusal, remedy } = await examine(upgraded('v1.35.0', age));
    assert.doesNotMatch(steps, /repair/u);
    assert.deepEqual([refusal, remedy], [undefined, undefined]);
  }
  assert.match((await examine(upgraded('v1.34.4', 6 * minute))).refusal ?? '', /encryption/u);
});

test('a memory kill keeps its step while the edit that added the limit starts', async () => {
  const { steps } = await examine({
    ...upgraded('v1.34.4', 75),
    findings: [{ rule: 'api-server', code: 'api-server-unhealthy', traits: ['outlasts-start'] }],
    objects: [workingPod(api)],
    edits: [replace(path, /^ {4}resources:$/mu, '$&\n      limits: {memory: 400Mi}', 75)],
  });
  assert.equal(steps, 'the step of the rule');
});

test('a finding about encryption keeps its step while a harmless edit starts', async () => {
  const { steps, remedy } = await examine({
    ...upgraded('v1.34.4', 75),
    findings: [{ rule: 'encryption', code: 'encryption-key-missing' }],
    objects: [workingPod(api)],
    edits: [addFlags(api, ['--v=2'], 75)],
  });
  assert.deepEqual([steps, remedy], ['the step of the rule', undefined]);
});

test('an API server that is only not ready does not make kubectl down', async () => {
  const { finding } = await examine(upgraded('v1.34.4', 6 * minute));
  assert.match(finding.title, /^the API server is not ready since kube-apiserver\.yaml was changed/u);
});

test('with --anonymous-auth=false the pod is not called ready, and repair names --revert', async () => {
  const { finding, before, steps } = await examine({
    outage: 'healthy',
    findings: [{ code: 'api-server-denies-probes' }],
    kubernetes: responding({ kind: 'ready', needsCredentials: true }),
    edits: [addFlags(api, ['--anonymous-auth=false'])],
    pods: { [api]: [run(`${api} starts`)] },
  });
  assert.match(formatFacts(finding.evidence), /the new version serves requests/u);
  assert.match(steps, /repair --revert/u);
  assert.match(explainNoRemedy(finding, noChoices), /^only repair --revert/u);
  assert.match(explainNoRemedy(before, noChoices), /no remedy/u);
});

/** kubernetes#125763 */
const noCgroup = String.raw`E1231 18:02:48.661252     980 kubelet.go:1704] "Failed to start ContainerManager" err="Failed to enforce Kube Reserved Cgroup Limits on \"/kube.slice\": cgroup [\"kube\"] has some missing paths: /sys/fs/cgroup/pids/kube.slice"`;

test('a reserved cgroup that does not exist is corrected in its line', async () => {
  const config = '/var/lib/kubelet/config.yaml';
  const { steps } = await examine({
    outage: 'kubelet-program',
    findings: [{ rule: 'host-services', code: 'host-kubelet-down', cause: 'kubelet-cgroups' }],
    edits: [write(config, `kubeReservedCgroup: /kube.slice\n${textOf(config)}`)],
    journal: { kubelet: [{ lines: [noCgroup], age: 55 }] },
    stoppedUnits: ['kubelet'],
  });
  assert.ok(steps.startsWith(`correct ${config}, line 1.`), steps);
});

test('the fatal line of the previous run outranks the noise of a kubelet that is down', () => {
  const started = 'I1231 18:02:47.000000     980 server.go:1262] "Started kubelet"';
  const noise = String.raw`E1231 18:02:48.000000     980 kubelet_node_status.go:404] "Error getting the current node from lister" err="node \"m1\" not found"`;
  const parts = [
    [started, noise, noCgroup],
    [started, noise, noise, noise],
  ].map((lines) => ({
    source: 'the journal of kubelet',
    isCut: false,
    lines: lines.map((text) => ({ text, atMs: 0 })),
  }));
  const quote = (isDown: boolean) => findRelevantError(findRuns({ parts }), isDown, 10_000)?.line ?? '';
  assert.match(quote(true), /^Failed to start ContainerManager/u);
  assert.match(quote(false), /"m1" not found/u);
});
