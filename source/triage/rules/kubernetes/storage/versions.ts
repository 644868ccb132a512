import { type ByteString, toBytes } from '../../../../base/bytes/byte-string.js';
import { formatCount } from '../../../../base/text/quantities.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import { sumCounts } from '../../../../keyspace/storage/kind-storage.js';
import type { TypeFault } from '../../../../kubernetes/objects/versions/readable-types.js';
import { changeWithKubectl } from '../../../../messages/kubectl.js';
import { message } from '../../../../messages/message.js';
import { type EtcdscopeCommand, onExamined } from '../../../../messages/typed-command.js';
import type { KubernetesEvidence } from '../../../evidence/kubernetes/evidence.js';
import { formatKeys, formatResource, listLiveKinds } from '../../../evidence/kubernetes/storage.js';
import type { Advice } from '../../../result/finding.js';
import { addNote, buildStep, joinAdvice } from '../../advice.js';
import { type Codes, defineRule, reportOk, type Verdict } from '../../rule.js';
import { showDamaged, showObjects } from '../../steps/view-commands.js';
import { promoteWhenListsFail } from './failing-lists.js';
import { formatAtLeast, wholeListFails } from './kinds.js';

const codes = {
  'stored-type-unreadable': {
    severities: ['warning', 'critical'],
    when: 'Objects are stored in an API version that this Kubernetes has removed, or as another kind. It is a warning if triage cannot be sure, for example because the exact version of Kubernetes is unknown.',
  },
  'crd-version-removed': {
    severities: ['critical'],
    when: 'Objects are stored in a version that their CRD no longer has.',
  },
} satisfies Codes;
type Code = keyof typeof codes;

export const storedVersionsRule = defineRule({
  id: 'stored-versions',
  link: 'api-server',
  subject: 'objects',
  section: 'objects',
  codes,
  judge: promoteWhenListsFail(judgeStoredVersions, 'api-server'),
});

/** Reports objects that are stored in a version that their API server cannot decode. */
export function judgeStoredVersions({ storage }: KubernetesEvidence): readonly Verdict<Code>[] {
  const { survey } = storage;
  const kinds = listLiveKinds(storage);
  const verdicts = kinds.flatMap((kind) =>
    kind.types.flatMap(({ count, keys, ...type }): Verdict<Code> | [] => {
      const fault = survey?.types.findFault(kind.directory, type);
      if (survey === undefined || fault === undefined) {
        return [];
      }
      const [key = ''] = keys;
      const path = key.slice(survey.root.length + kind.directory.length);
      const advice = adviseOnType(fault, { resource: kind.resource, key, path }, survey.revision);
      const code = fault.cause === 'custom-version' ? 'crd-version-removed' : 'stored-type-unreadable';
      const stored = fault.cause === 'other-kind' ? `${type.apiVersion} ${type.kind}` : type.apiVersion;
      return {
        code,
        severity: fault.isCertain ? 'critical' : 'warning',
        title: `${formatResource(kind)} are stored as ${safeText(stored)}, which the API server ${fault.isCertain ? 'cannot' : 'may not'} read`,
        why: wholeListFails,
        evidence: [
          `${formatAtLeast([kind])}${formatCount(count, 'object')}: ${formatKeys(keys, count)}`,
          safeText(fault.problem),
        ],
        ...advice,
        ...(count > 1 &&
          code === 'stored-type-unreadable' && {
            next: addNote(advice.next, message`${showDamaged} lists the other affected objects`),
            commands: [...advice.commands, onExamined('damaged', survey.root + kind.directory)],
          }),
      };
    }),
  );
  const checked = formatCount(sumCounts(kinds.flatMap(({ types }) => types)), 'object');
  return verdicts.length > 0 || kinds.length === 0
    ? verdicts
    : [reportOk(`no removed API version among ${checked}`)];
}

interface ObjectPlace {
  readonly resource: string;
  readonly key: ByteString;
  /** `NAME` or `NAMESPACE/NAME`. */
  readonly path: string;
}

/** @param stamp a revision or a time, so that the command of a later run does not replace this snapshot */
export const saveBefore = (change: string, stamp: number): EtcdscopeCommand =>
  onExamined('snapshot', 'save', `before-${change}-${stamp}.db`);

/** Returns a remedy that keeps the object. */
export function adviseOnType(
  { cause, type }: TypeFault,
  { resource, key, path }: ObjectPlace,
  stamp: number,
): Required<Advice> {
  if (cause === 'custom-version') {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const name = type.apiVersion.slice(type.apiVersion.indexOf('/') + 1);
    const value = { name, served: false, storage: false, schema };
    const patch = JSON.stringify([{ op: 'add', path: '/spec/versions/-', value }]);
    return joinAdvice(
      buildStep(
        'save a snapshot and keep it, because rewriting these objects drops the fields that the new version lacks',
        saveBefore(resource, stamp),
      ),
      buildStep(
        'add the version back to the CRD. The version need not be served, but a conversion webhook must support it. Remove the version only after all objects have been rewritten',
        changeWithKubectl('patch', 'crd', resource, '--type=json', `-p=${patch}`),
      ),
    );
  }
  const bytes = toBytes(key);
  const isTyped = keyText(bytes) === key;
  const operand = isTyped ? [key] : [Buffer.from(bytes).toString('hex'), '--hex'];
  const [name = '', namespace] = path.split('/').toReversed();
  return joinAdvice(
    buildStep(
      'save a snapshot and the object’s YAML',
      saveBefore(resource, stamp),
      showObjects(resource, { name, namespace }),
    ),
    buildStep('delete the key', onExamined('del', ...operand, '--bypass-kubernetes')),
    cause === 'other-kind'
      ? 'create the object again'
      : 'kubectl apply the saved object with a current apiVersion to this cluster. If an upgrade caused this, you can instead start the previous API server version and rewrite all objects with it',
  );
}
