/** The manifests and mirror pods are from a real master. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { parse } from 'yaml';
import { podSchema, toManifest } from '../../../source/host/last-run/mirror-pod.js';
import { listDifferences } from '../../../source/host/yaml/differences.js';
import { parseYaml } from '../../../source/host/yaml/read-yaml.js';
import { formatYaml, restoreText } from '../../../source/host/yaml/restore-text.js';
import { decodeObject } from '../../../source/triage/collect/start/prove-manifest.js';
import { listDiffLines, listSedArguments } from '../../../source/triage/evidence/changes/diff-lines.js';
import { manifestOf, mirrorOf, programs } from '../../support/hosts/mirror-pods.js';
import { lineEdits } from '../../support/line-edits.js';
import { seededRandom } from '../../support/seeded-random.js';

const load = (program: string) => ({
  text: manifestOf(program),
  wanted: toManifest(decodeObject(mirrorOf(program)) ?? assert.fail()),
});

/** Parses as the kubelet does, and removes what the API server would fill in or ignore. */
function readMeaning(text: string): unknown {
  const defaults =
    /^(?:imagePullPolicy IfNotPresent|periodSeconds 10|failureThreshold 3|protocol TCP|scheme HTTP)$/u;
  const isVoid = (key: string, value: unknown) =>
    ['status', 'priority', 'labels', 'annotations'].includes(key) || defaults.test(`${key} ${value}`);
  return JSON.parse(
    JSON.stringify(parse(text, { version: '1.1' }), (key, value) => (isVoid(key, value) ? undefined : value)),
  );
}

function isMapping(text: string): boolean {
  try {
    return parseYaml(text) instanceof Map;
  } catch {
    return false;
  }
}

for (const program of programs) {
  const { text, wanted } = load(program);

  test(`${program}: the manifest that runs has no difference, and its mirror pod gives it back`, () => {
    assert.equal(restoreText(text, wanted, podSchema), text);
    assert.deepEqual(readMeaning(formatYaml(wanted, podSchema)), readMeaning(text));
  });
}

// Only etcd has several volumes. Its other lines are like the scheduler's.
for (const [program, from] of [
  ['etcd', '    volumeMounts:'],
  ['kube-scheduler', 'apiVersion: v1'],
] as const) {
  test(`${program}: after any edit of any line, the restored file means the same as before, and keeps its comments`, () => {
    const { text, wanted } = load(program);
    const lines = text.replace('\nstatus: {}\n', '').split('\n');
    const meaning = readMeaning(text);
    const random = seededRandom(1);
    for (const [index, line] of [...lines.entries()].slice(lines.indexOf(from))) {
      for (const [name, edit] of Object.entries(lineEdits)) {
        const edited = ['# kept', ...lines.toSpliced(index, 1, ...(edit(line, random) ?? [line])), ''].join(
          '\n',
        );
        const context = `${name} line ${index + 2}: ${edited.split('\n')[index + 1]}`;
        const restored = restoreText(edited, wanted, podSchema);
        if (restored === undefined) {
          assert.ok(!isMapping(edited), context);
          continue;
        }
        assert.ok(restored.startsWith('# kept\n'), context);
        assert.deepEqual(readMeaning(restored), meaning, context);
        if (name !== 're-indent' && name !== 'delete' && restored !== edited) {
          assert.ok(
            listDiffLines(restored, edited).some(({ number }) => number === index + 2),
            context,
          );
        }
      }
    }
  });
}

test('only the differing fields change in a file that was written by hand', () => {
  const { text, wanted } = load('kube-scheduler');
  const byHand = text
    .replace(
      '    - --leader-elect=true',
      '    # for the second master\n    - "--leader-elect=true" # do not change',
    )
    .replace('      requests:\n        cpu: 100m', '      requests: {cpu: 0.1}')
    .replace('  hostNetwork: true\n', '')
    .replace('spec:\n', 'spec:\n  hostNetwork: yes\n');
  const broken = byHand
    .replace('127.0.0.1\n    - --kubeconfig', '127.0.0.2\n    - --kubeconfig')
    .replace('    image:', '    env:\n    - name: HTTPS_PROXY\n      value: http://proxy\n    image:');
  assert.equal(restoreText(broken, wanted, podSchema), byHand);
  const inBraces = restoreText(byHand.replace('0.1}', '100}'), wanted, podSchema) ?? '';
  assert.deepEqual(readMeaning(inBraces), readMeaning(text));
  assert.match(inBraces, /# for the second master\n.*# do not change/u);
});

test('a command whose program is no longer its first word differs, and flags in another order do not', () => {
  const { text, wanted } = load('kube-scheduler');
  const move = (line: string) => parseYaml(text.replace(line, '').replace('    image:', `${line}    image:`));
  assert.equal(listDifferences(move('    - --bind-address=127.0.0.1\n'), wanted, podSchema).length, 0);
  assert.equal(listDifferences(move('    - kube-scheduler\n'), wanted, podSchema).length, 1);
});

test('text that looks like a number or a boolean stays text', () => {
  const pod = parseYaml(
    'spec: {containers: [{env: [{name: A, value: "1"}, {name: B, value: "on"}], args: ["true"], ports: [{containerPort: 1}]}]}',
  );
  assert.deepEqual(parse(formatYaml(pod, podSchema), { version: '1.1' }).spec.containers, [
    {
      args: ['true'],
      env: [
        { name: 'A', value: '1' },
        { name: 'B', value: 'on' },
      ],
      ports: [{ containerPort: 1 }],
    },
  ]);
});

test('no line of a diff shows a value that may be a secret', () => {
  const { text } = load('kube-scheduler');
  const add = (lines: string) => text.replace('    image:', `${lines}\n    image:`);
  const flag = add('    - --oidc-client-secret=hunter2');
  for (const [before, after] of [
    [text, flag],
    [flag, flag.replace('secret=', 'scret=')],
    [text, add('    - --v=2 # hunter2')],
    [text, add('    - --password\n    - hunter2')],
    [text, add('    - --proxy=http://me:hunter2@proxy')],
    [text, add('    - sh -c "login hunter2"')],
    [text, add('    env:\n    - name: A\n      value: hunter2')],
    [text, add('    env:\n    - name: A\n      vlaue: |\n        hunter2')],
    [text, add('    env: [{name: A, value: hunter2}]')],
    [text, add('    env:\n    - {name: A, value: hunter2}')],
    [text, add('    env:\n    - name: A\n   value: hunter2')],
    ['', '  password = "hunter2"\nEnvironment="API_TOKEN=hunter2"'],
  ] as const) {
    const shown = listDiffLines(before, after).map((line) => line.text);
    assert.ok(shown.length > 0);
    assert.doesNotMatch(listSedArguments(before, after)?.join() ?? '', /hunter2/u);
    assert.doesNotMatch(shown.join('\n'), /hunter2/u);
  }
  assert.match(
    listDiffLines(text, add('    env:\n    - name: HTTPS_PROXY\n      value: x'))[1]?.text ?? '',
    /HTTPS_PROXY/u,
  );
});

test('sed makes the same file from the printed arguments', () => {
  const { text } = load('kube-scheduler');
  const lines = text.split('\n');
  for (const edited of [
    lines.slice(1),
    lines.toSpliced(0, 2, 'x'),
    lines.toSpliced(12, 2),
    lines.toSpliced(12, 1, 'a', 'b').toSpliced(30, 0, 'c'),
  ]) {
    const input = edited.join('\n');
    assert.equal(
      String(execFileSync('sed', listSedArguments(input, text) ?? assert.fail(), { input })),
      text,
    );
  }
});
