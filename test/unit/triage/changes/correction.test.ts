/** If the failure shows how to finish an edit, that correction comes first, and the revert second. */

import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { recoveryLines } from '../../../../source/actions/recovery/render-guide.js';
import { listDetails } from '../../../../source/commands/shared/output/findings.js';
import { noCommandFlags } from '../../../../source/messages/command-flags.js';
import {
  addFlags,
  examine,
  type Master,
  manifestPath,
  minute,
  replace,
  replaceIn,
  run,
  textOf,
  write,
} from '../../../support/hosts/changed-master.js';
import { printGuide } from '../../../support/printed-plans.js';
import { pasteAdvice } from '../../../support/repair/paste.js';
import { test } from '../../../support/untimed-test.js';

const api = 'kube-apiserver';
const path = manifestPath(api);
const original = textOf(path);
const policy = '/etc/kubernetes/audit.yaml';
const addTo = (...flags: readonly string[]): string => addFlags(api, flags).text ?? '';
const audited = addTo(`--audit-policy-file=${policy}`, '--audit-log-path=-');

const failing = (text: string, error: string, files: readonly string[] = []): Master => ({
  outage: 'api-unknown-flag',
  edits: [write(path, text), ...files.map((file) => write(file, ''))],
  pods: { [api]: [{ lines: [`Error: ${error}`], age: 55 }] },
});

const unmounted = (text: string, file = policy): Master =>
  failing(text, `failed to read file path "${file}": open ${file}: no such file or directory`, [file]);

async function advise(master: Master) {
  const examined = await examine(master);
  const { finding, remedy } = examined;
  const advice = remedy && { ...remedy, finding, doubts: [] };
  return {
    ...examined,
    advice,
    printed: listDetails(finding, noCommandFlags, 80, { advice, isBrief: true }).join('\n'),
  };
}

function findHostPath(text: string, inside: string): string | undefined {
  const { containers, volumes } = parse(text).spec;
  const mount = containers[0].volumeMounts.find((each: { mountPath: string }) => each.mountPath === inside);
  const [volume, ...others] = volumes.filter((each: { name: string }) => each.name === mount?.name);
  return others.length === 0 ? volume?.hostPath.path : undefined;
}

test('the wrong line of a larger edit is corrected first, and --yes still reverts', async () => {
  const flags = ['--oidc-issuer-url=https://id.example', '--oidc-client-id=k', '--oidc-group-claim=groups'];
  const master = failing(addTo(...flags), 'unknown flag: --oidc-group-claim');
  const { steps, printed, written, remedy } = await advise(master);
  assert.match(steps, /^correct line 17 of \S+: .* --oidc-group-claim=groups\. Or .*etcdscope repair$/u);
  assert.match(printed, /Correct line 17.*Or put.*etcdscope repair$/su);
  assert.equal(written, original);
  assert.match(remedy?.steps[0]?.text ?? '', /^Remove 3 lines/u);
});

test('the revert stays first if the line is the whole edit, or if the error names no single line', async () => {
  for (const master of [
    failing(addTo('--no-such-flag'), 'unknown flag: --no-such-flag'),
    failing(addTo('--a-flag=1', '--b-flag=2'), '--a-flag and --b-flag exclude each other'),
    failing(addTo('--a-flag=1', '--b-flag=2'), 'yaml: line 1: did not find expected key'),
  ]) {
    assert.match((await examine(master)).steps, /^take th\w+ lines? out/u);
  }
});

test('a line that was spoiled is printed as it worked', async () => {
  const text = replaceIn(addTo('--v=2'), '--secure-port=6443', '--secure-port=644e');
  const { printed } = await advise(failing(text, 'invalid argument "644e" for "--secure-port" flag'));
  assert.match(printed, /^ {4}- --secure-port=6443$/mu);
});

test('a secret stays hidden in the correction', async () => {
  const master = failing(
    addTo('--v=2', '--oidc-client-secret=hunter22'),
    'unknown flag: --oidc-client-secret',
  );
  const { printed, steps } = await advise(master);
  assert.match(steps, /^correct line 16/u);
  assert.doesNotMatch(printed + steps, /hunter22/u);
});

test('an error in a file that the edit has added is corrected in that file', async () => {
  const file = '/etc/kubernetes/pki/audit.yaml';
  const master = failing(addTo(`--audit-policy-file=${file}`, '--v=2'), '', [file]);
  const { steps } = await examine({
    ...master,
    pods: { [api]: [run('kube-apiserver rejects its audit policy')] },
  });
  assert.match(steps, /^correct \/etc\/kubernetes\/pki\/audit\.yaml, which line 15/u);
});

test('the printed lines mount a file, in each layout and with each half that is there', async () => {
  const volume = `  - name: mine\n    hostPath:\n      path: ${policy}\n`;
  for (const text of [
    audited,
    audited.replace(/(?<= {2}volumes:\n).*(?=^status)/msu, (all) => all.replaceAll(/^ /gmu, '   ')),
    replaceIn(audited, '  volumes:\n', `  volumes: # a note\n\n# another\n${volume}`),
    replaceIn(audited, '    volumeMounts:\n', `$&    - name: mine\n      mountPath: ${policy}\n`),
    replaceIn(audited, /name: ca-certs/gu, 'name: audit-policy-file'),
  ]) {
    const { printed, written } = await advise(unmounted(text));
    const pasted = pasteAdvice(printed, text);
    assert.equal(findHostPath(pasted, policy), policy, printed);
    assert.deepEqual(parse(pasted).spec.containers[0].command, parse(text).spec.containers[0].command);
    assert.doesNotMatch(written ?? 'audit.yaml', /audit\.yaml/u);
  }
});

test('encryption without its mount gets the lines too, and its revert still needs a choice', async () => {
  const file = '/etc/kubernetes/enc.yaml';
  const text = addTo(`--encryption-provider-config=${file}`);
  const { printed, refusal } = await advise(unmounted(text, file));
  assert.equal(findHostPath(pasteAdvice(printed, text), file), file);
  assert.match(refusal ?? '', /encryption/u);
});

test('no lines are printed for a hostile path, or for a file that the host lacks', async () => {
  const hostile = '/etc/kubernetes/{a}\u001b[2J&b';
  const text = addTo(JSON.stringify(`--audit-policy-file=${hostile}`), '--v=2');
  const { printed } = await advise(unmounted(text, hostile));
  assert.match(printed, /Mount /u);
  assert.ok(!printed.includes('\u001b') && !printed.includes('mountPath'), printed);
  const lacking = failing(audited, `open ${policy}: no such file or directory`);
  assert.match((await examine(lacking)).steps, /^correct line 15/u);
});

test('a misspelled flag is corrected before its file is mounted', async () => {
  const master = failing(audited.replace('policy-file', 'polcy-file'), 'unknown flag: --audit-polcy-file', [
    policy,
  ]);
  assert.match((await examine(master)).steps, /^correct line 15/u);
});

test('recover has the correction as its first step, in comments', async () => {
  const { advice, examined } = await advise(unmounted(audited));
  const lines = recoveryLines(printGuide(examined.observations.etcd, noCommandFlags, advice));
  assert.match(lines.join('\n'), /# 1\. Here: mount audit\.yaml.*\n# {6}mountPath: .*# 2\. /su);
  assert.deepEqual(
    lines.filter((line) => /^[^#]/u.test(line)),
    ['etcdscope repair'],
  );
});

test('after a move to another etcd that is down, the step is to bring that etcd back', async () => {
  for (const host of ['10.77.0.12', 'etcd.example']) {
    const { steps } = await examine({
      outage: 'api-etcd-port',
      failedAge: 10 * minute,
      edits: [replace(path, '127.0.0.1:2379', `${host}:2379`, 10 * minute)],
      pods: { [api]: [run('kube-apiserver cannot reach etcd')] },
    });
    assert.ok(steps.startsWith(`bring the etcd at ${host}:2379 back`), steps);
    assert.doesNotMatch(steps, /correct|compare/iu);
  }
});

test('a revert keeps line ends, the byte-order mark, and the lack of a last line end', async () => {
  for (const store of [
    (text: string) => text.replaceAll('\n', '\r\n'),
    (text: string) => `\uFEFF${text}`,
    (text: string) => text.trimEnd(),
    (text: string) => text.replace('spec:\n', 'spec:\r\n').replace('  volumes:\n', '  volumes:\r\n'),
  ]) {
    const text = replaceIn(addTo('--no-such-flag'), '    - --secure-port=6443\n', '');
    const { written = '' } = await examine(failing(store(text), 'unknown flag: --no-such-flag'));
    assert.equal(written, store(original));
  }
});
