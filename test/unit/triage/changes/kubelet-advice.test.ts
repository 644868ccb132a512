/** The printed `sed` runs on a copy of the kubelet's configuration. The kubelet 1.34.3 prints these errors. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import {
  day,
  examine,
  type Run,
  replaceIn,
  run,
  textOf,
  write,
} from '../../../support/hosts/changed-master.js';
import { inTemporaryDirectory } from '../../../support/node-core/databases.js';
import { test } from '../../../support/untimed-test.js';

const config = '/var/lib/kubelet/config.yaml';

/** The file of a node with settings of its own. Some are next to the lines that the tests break. */
const own = textOf(config)
  .replace('cgroupDriver: systemd', 'cgroupDriver: cgroupfs')
  .replace('fileCheckFrequency', 'failSwapOn: false\n$&')
  .replace('healthzPort: 10248\n', '$&maxPods: 250\n')
  .replace('rotateCertificates', 'resolvConf: /run/systemd/resolve/resolv.conf\n$&');

function failWith(error: string): Run {
  const { lines, age } = run('kubelet rejects a setting');
  return { age, lines: lines.map((line) => line.replace(/(?<=err=).*/u, JSON.stringify(error))) };
}

const failToDecode = (error: string): Run =>
  failWith(
    `failed to load kubelet config file, path: ${config}, error: failed to load Kubelet config file ${config}, error failed to decode: ${error}`,
  );

const failToValidate = (error: string): Run =>
  failWith(
    `failed to validate kubelet configuration, error: invalid configuration: ${error}, path: &TypeMeta{Kind:,APIVersion:,}`,
  );

/** `result` is undefined if no `sed` is printed. */
async function followAdvice(text: string, ...kubelet: readonly Run[]) {
  const { finding, named, steps } = await examine({
    outage: 'kubelet-program',
    edits: [write(config, text), write('/srv/pods/agent.yaml', 'kind: Pod\n', 40 * day)],
    journal: { kubelet },
    stoppedUnits: ['kubelet'],
  });
  const sed = finding.commands?.find(({ words }) => words[0] === 'sed')?.words;
  const result =
    sed &&
    (await inTemporaryDirectory(async (directory) => {
      const copy = `${directory}/config.yaml`;
      writeFileSync(copy, text);
      execFileSync('sed', [...sed.slice(1, -1), copy]);
      return readFileSync(copy, 'utf8');
    }));
  return { result, named, steps };
}

const findLine = (text: string, part: string): number => text.split(part, 1).join().split('\n').length;

test('the advice undoes the setting that the error names, and keeps the settings of the node', async () => {
  const notBoolean =
    'json: cannot unmarshal string into Go struct field KubeletAnonymousAuthentication.authentication.anonymous.enabled of type bool';
  const noPort = 'healthzPort (--healthz-port) 102480 must be between 1 and 65535, inclusive';
  for (const [from, to, error] of [
    ['pki/ca.crt', 'pki/CA.crt', run('kubelet lacks its client CA')],
    ['mode: Webhook', 'mode: Webhok', run('kubelet rejects a setting')],
    ['enabled: false', 'enabled: flase', failToDecode(notBoolean)],
    ['10248', '102480', failToValidate(noPort)],
    ['syncFrequency: 0s', 'syncFrequency: 10x', failToDecode('time: unknown unit "x" in duration "10x"')],
    ['syncFrequency: 0s', 'syncFrequency: "10"', failToDecode('time: missing unit in duration "10"')],
  ] as const) {
    assert.equal((await followAdvice(replaceIn(own, from, to), error)).result, own, to);
  }
});

test('an error that quotes the whole file names only the missing kind', async () => {
  const text = replaceIn(own, 'kind: KubeletConfiguration\n', '');
  const { lines, age } = failToDecode(`Object 'Kind' is missing in '${text}'`);
  // klog writes an error with line ends as a block.
  const toBlock = (quoted: string): string => `<\n\t${JSON.parse(quoted).replaceAll('\n', '\n\t')}\n >`;
  const error = { age, lines: lines.flatMap((line) => line.replace(/(?<=err=).*/u, toBlock).split('\n')) };
  const { result = '' } = await followAdvice(text, error);
  assert.deepEqual(result.split('\n').toSorted(), own.split('\n').toSorted());
});

test('a wrong setting that only this node has is to be corrected, not deleted', async () => {
  const notBoolean =
    'json: cannot unmarshal string into Go struct field KubeletConfiguration.failSwapOn of type bool';
  for (const [from, to, error] of [
    ['failSwapOn: false', 'failSwapOn: flase', failToDecode(notBoolean)],
    ['maxPods: 250', 'maxPods: -2', failToValidate('maxPods (--max-pods) -2 must not be a negative number')],
  ] as const) {
    const { result, steps } = await followAdvice(replaceIn(own, from, to), error);
    assert.equal(result, undefined);
    assert.ok(steps.startsWith(`correct ${config}, line ${findLine(own, from)}.`), steps);
  }
});

test('the settings of the node are no cause of an error that names none of them', async () => {
  const { result, named, steps } = await followAdvice(own, run('kubelet rejects a flag'));
  assert.equal(result, undefined);
  assert.match(named, /^correlation /u);
  assert.doesNotMatch(steps, /undo/u);
});

test('staticPodPath is put back only if it leads to no manifests', async () => {
  for (const [from, to] of [
    ['kubernetes/manifests', 'kubernetes/manifest'],
    ['staticPodPath', 'staticPodPth'],
    [/staticPodPath.*\n/u, ''],
  ] as const) {
    assert.equal((await followAdvice(replaceIn(own, from, to))).result, own, to);
  }
  for (const path of ['/srv/pods', '/srv/pods/agent.yaml']) {
    const elsewhere = replaceIn(own, '/etc/kubernetes/manifests', path);
    assert.equal((await followAdvice(elsewhere)).result, undefined, path);
  }
});

const rejectsYaml = run('kubelet rejects its YAML');

test('in a file that is no valid YAML, the advice corrects the syntax and keeps resolvConf', async () => {
  for (const [from, to] of [
    ['  webhook:', ' webhook:'],
    ['rotateCertificates', ' rotateCertificates'],
    ['healthzPort:', 'healthzPort'],
  ] as const) {
    const { result, named } = await followAdvice(replaceIn(own, from, to), rejectsYaml);
    assert.equal(result, own, to);
    assert.equal(named, `cause ${config} ${findLine(own, from)}- ${findLine(own, from)}+`);
  }
});

test('a syntax error in a setting of the node is left to the operator', async () => {
  for (const key of ['resolvConf', 'cgroupDriver']) {
    const { result, steps } = await followAdvice(replaceIn(own, key, ` ${key}`), rejectsYaml);
    assert.equal(result, undefined, key);
    assert.ok(steps.startsWith(`correct ${config}`), steps);
  }
});
