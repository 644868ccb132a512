import { type ByteString, toBytes } from '../../../../base/bytes/byte-string.js';
import { formatCount } from '../../../../base/text/quantities.js';
import { keyText, safeText } from '../../../../base/text/safe-text.js';
import { sumCounts } from '../../../../keyspace/storage/kind-storage.js';
import type { TypeFault } from '../../../../kubernetes/objects/versions/readable-types.js';
import { reportOk, type Verdict } from '../../../finding.js';
import { type EtcdscopeCommand, etcdscopeCommand, hostCommand } from '../../../typed-command.js';
import type { KubernetesEvidence } from '../../evidence.js';
import { listLiveKinds } from './live-kinds.js';
import { formatAtLeast, formatKeys, formatResource, wholeListFails } from './name-objects.js';

/** Reports objects that are stored in a version that their API server cannot decode. */
export function judgeStoredVersions({ storage }: KubernetesEvidence): readonly Verdict[] {
  const { survey } = storage;
  const kinds = listLiveKinds(storage);
  const verdicts = kinds.flatMap((kind) =>
    kind.types.flatMap(({ count, keys, ...type }): readonly Verdict[] => {
      const fault = survey?.types.findFault(kind.directory, type);
      if (survey === undefined || fault === undefined) {
        return [];
      }
      const [key = ''] = keys;
      const path = key.slice(survey.root.length + kind.directory.length);
      const { next, commands } = adviseOnType(fault, { resource: kind.resource, key, path }, survey.revision);
      const hasMore = count > 1 && fault.cause !== 'custom-version';
      const stored = fault.cause === 'other-kind' ? `${type.apiVersion} ${type.kind}` : type.apiVersion;
      return [
        {
          severity: fault.isCertain ? 'critical' : 'warning',
          subject: 'cluster',
          title: `${formatResource(kind)} are stored as ${safeText(stored)}, which the API server ${fault.isCertain ? 'cannot' : 'may not'} read`,
          why: wholeListFails,
          evidence: `${formatAtLeast([kind])}${formatCount(count, 'object')}: ${formatKeys(keys, count)}; ${safeText(fault.problem)}`,
          next: hasMore ? `${next}. The last command lists the others` : next,
          commands: hasMore
            ? [...commands, etcdscopeCommand('damaged', survey.root + kind.directory)]
            : commands,
        },
      ];
    }),
  );
  const checked = formatCount(sumCounts(kinds.flatMap(({ types }) => types)), 'object');
  return verdicts.length > 0 || kinds.length === 0
    ? verdicts
    : [reportOk(`no version that is gone among ${checked}`)];
}

interface ObjectPlace {
  readonly resource: string;
  readonly key: ByteString;
  /** `NAME` or `NAMESPACE/NAME`. */
  readonly path: string;
}

/** @param stamp a revision or a time, so that the command of a later run does not replace this snapshot */
export const saveBefore = (change: string, stamp: number): EtcdscopeCommand =>
  etcdscopeCommand('snapshot', 'save', `before-${change}-${stamp}.db`);

/** Returns a remedy that keeps the object. Safe text. */
export function adviseOnType(
  { cause, type }: TypeFault,
  { resource, key, path }: ObjectPlace,
  stamp: number,
): Required<Pick<Verdict, 'next' | 'commands'>> {
  if (cause === 'custom-version') {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const name = type.apiVersion.slice(type.apiVersion.indexOf('/') + 1);
    const value = { name, served: false, storage: false, schema };
    const patch = JSON.stringify([{ op: 'add', path: '/spec/versions/-', value }]);
    return {
      next: 'save a snapshot, and keep it: whoever writes these objects again drops the fields that the new version lacks. Then put the version back into the definition; it need not be served, but a conversion webhook has to know it. Remove it only when all objects were written again',
      commands: [
        saveBefore(resource, stamp),
        hostCommand('kubectl', 'patch', 'crd', resource, '--type=json', `-p=${patch}`),
      ],
    };
  }
  const bytes = toBytes(key);
  const isTyped = keyText(bytes) === key;
  const operand = isTyped ? [key] : [Buffer.from(bytes).toString('hex'), '--hex'];
  const [name = '', namespace] = path.split('/').toReversed();
  const place = namespace === undefined ? [] : ['-n', namespace];
  return {
    next:
      cause === 'other-kind'
        ? 'save a snapshot and the YAML that kube get prints, delete the key, and create the object again'
        : 'save a snapshot and the YAML that kube get prints, delete the key, and kubectl apply the saved object with a current apiVersion. After an upgrade you can instead start the previous API server, and write all objects again with it',
    commands: [
      saveBefore(resource, stamp),
      etcdscopeCommand('kube', 'get', resource, name, ...place, '-o', 'yaml'),
      etcdscopeCommand('del', ...operand, '--bypass-kubernetes'),
    ],
  };
}
