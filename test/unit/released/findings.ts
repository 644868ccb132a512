import assert from 'node:assert/strict';
import { etcdRules } from '../../../source/triage/rules/etcd-rules.js';
import { kubernetesRules } from '../../../source/triage/rules/kubernetes/kubernetes-rules.js';
import { listCodes } from '../../../source/triage/rules/rule.js';
import { upgradeRules } from '../../../source/triage/rules/upgrade/judge.js';
import type { Check } from './release.js';

const rules = [...etcdRules, ...kubernetesRules, ...upgradeRules];

/** The list was made from the manual, and has this heading. No release has reported such a code. */
const heading = 'kine';

export const checkFindingCodes: Check = (release, file) => {
  const known = new Set<string>(rules.flatMap(listCodes));
  const released = release.read(file).trim().split('\n');
  assert.deepEqual(
    released.filter((code) => !known.has(code) && code !== heading),
    [],
  );
};

/** Lists each place in a JSON value with its type, such as `.findings[].code: string`. */
function listFields(value: unknown, place = ''): readonly string[] {
  if (Array.isArray(value)) {
    return [`${place}: array`, ...value.flatMap((item) => listFields(item, `${place}[]`))];
  }
  if (typeof value === 'object' && value !== null) {
    return Object.entries(value).flatMap(([name, inner]) => listFields(inner, `${place}.${name}`));
  }
  return [`${place}: ${value === null ? 'null' : typeof value}`];
}

interface Triage {
  readonly chain: readonly { readonly link: string }[];
  readonly findings: readonly { readonly rule: string }[];
}

/** Lists the fields and the links. Findings are left out, because they depend on the load of the machine. */
const listNames = (triage: Triage): readonly string[] => [
  ...listFields(triage),
  ...triage.chain.map(({ link }) => `link ${link}`),
];

export const checkTriage: Check = async (release, file) => {
  const member = release.newMember;
  // A slow disk of the test machine is a warning or a critical finding.
  const present = await release.makeHome().run(['triage', '--all', '-w', 'json', ...member], [0, 1, 2]);
  const released: Triage = JSON.parse(release.read(file));
  const written = new Set(listNames(JSON.parse(present)));
  assert.deepEqual(
    [...new Set(listNames(released))].filter((name) => !written.has(name)),
    [],
  );
  assert.deepEqual(
    released.findings.map(({ rule }) => rule).filter((rule) => !rules.some(({ id }) => id === rule)),
    [],
  );
};
