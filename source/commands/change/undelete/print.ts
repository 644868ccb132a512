import { resolve } from 'node:path';
import {
  applyCommand,
  applyWords,
  countKinds,
  hasMasks,
  listTrees,
  printObjects,
} from '../../../actions/undelete/apply-file.js';
import {
  findDeletionTime,
  formatDeletionTime,
  labelObjects,
} from '../../../actions/undelete/deletion-times.js';
import {
  describeGap,
  describeLeftOut,
  describeRemarks,
} from '../../../actions/undelete/describe-restoration.js';
import {
  describeLacks,
  describeSources,
  isHistoryCut,
  isWhole,
} from '../../../actions/undelete/describe-sources.js';
import type { ValueSource } from '../../../actions/undelete/log/value-sources.js';
import { hasEndingDefinition } from '../../../actions/undelete/pending-deletions.js';
import type { Restoration, RestoredObject } from '../../../actions/undelete/restore-objects.js';
import type { FoundDeletion } from '../../../actions/undelete/search-result.js';
import { type ByteString, toBytes } from '../../../base/bytes/byte-string.js';
import { bytesField } from '../../../base/text/json-output.js';
import { formatCount, formatNumber } from '../../../base/text/quantities.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import { writeCallerFile } from '../../../etcd/files/caller-file.js';
import { maskSecrets } from '../../../kubernetes/codec/mask.js';
import { kubectlJson } from '../../../kubernetes/codec/print-json.js';
import type { KubeTree } from '../../../kubernetes/codec/tree.js';
import { findSudo } from '../../../local/find-sudo.js';
import { readCallerFlags, renderForCaller } from '../../../messages/caller.js';
import { describeKubectlTarget } from '../../../messages/kubectl.js';
import { boundsJson } from '../../read/timeline/json.js';
import type { ExitCode, Invocation } from '../../shared/command.js';
import { formatFlag } from '../../shared/output/format.js';
import { writeHint } from '../../shared/output/hint.js';
import { createPrinter } from '../../shared/output/printer.js';
import { maskedHint } from '../../shared/output/stored-value.js';
import { linesText, write } from '../../shared/output/write.js';
import { incompletePast } from '../../shared/past.js';

/** Prints the objects for `kubectl apply`, or saves them in a file. The remarks go to stderr. */
export async function printRestoration(deletion: FoundDeletion, { flags, io }: Invocation): Promise<number> {
  const { restoration } = deletion;
  const file = flags.get('save');
  const isAsked = file !== undefined || flags.has('show-secrets');
  const isMasked = !isAsked && io.stdout.isTTY === true;
  // A pipe gets no mask, because kubectl would refuse it or store it.
  const isWithheld = ({ isDecrypted, object }: RestoredObject): boolean =>
    !isAsked && !isMasked && isDecrypted && maskSecrets(object) !== object;
  const objects = restoration.objects.filter((each) => !isWithheld(each));
  const withheld = restoration.objects.length - objects.length;
  const documents = createPrinter({ flags, io }).formatManifests({
    json: () => [listText(objects, isMasked)],
    yaml: () => [...printObjects(objects, { showsSecrets: !isMasked, labels: labelObjects(deletion) })],
  });
  const sudo = findSudo(io.env);
  let isReadable = true;
  if (restoration.objects.length === 0) {
    await writeHint(io, `${describeSearch(deletion)}\n`);
  } else if (typeof file === 'string') {
    isReadable = await writeCallerFile(resolve(file), 'new', documents, sudo);
  } else if (objects.length > 0) {
    for (const document of documents) {
      await write(io.stdout, document);
    }
  }
  const isJson = flags.get(formatFlag.name) === 'json';
  const command =
    typeof file === 'string'
      ? safeText(applyCommand(objects, { path: file, isReadable, isJson }))
      : `${applyWords(objects)} -`;
  const next =
    file === undefined && io.stdout.isTTY === true
      ? 'add --save FILE to get the file and its kubectl command'
      : describeApplying(restoration, command);
  const lines = [
    ...(objects.length === 0
      ? []
      : [
          `${countKinds(objects.map(({ kind }) => kind))}; ${next}`,
          describeKubectlTarget(readCallerFlags()),
        ]),
    ...(withheld === 0
      ? []
      : [
          `Not printed: ${formatCount(withheld, 'Secret')} that etcd had encrypted. Add --save FILE or --show-secrets.`,
        ]),
    ...describeNotes(deletion, file !== undefined),
    ...(isMasked && hasMasks(objects) ? [maskedHint] : []),
  ];
  await writeHint(io, linesText(lines));
  return withheld > 0 ? 1 : chooseExitCode(deletion);
}

/** A CRD that is being deleted is not in the YAML, so its objects need another search when it is gone. */
function describeApplying({ objects, terminating }: Restoration, command: string): string {
  if (objects.some(({ kind }) => hasEndingDefinition(kind))) {
    return 'do not apply them yet, because a CRD is still being deleted';
  }
  return `${terminating.length === 0 ? '' : 'wait until the namespace is gone, then '}create them again with: ${command}`;
}

const chooseExitCode = (deletion: FoundDeletion): number =>
  deletion.restoration.unreadable.length === 0 ? chooseSearchCode(deletion) : 1;

const describeNotes = (deletion: FoundDeletion, hasCommand = false): readonly string[] =>
  [
    ...describeSources(deletion),
    ...describeGap(deletion.found),
    ...describeRemarks(deletion.restoration, hasCommand),
    ...describeLeftOut(deletion.restoration),
    ...describeOtherKeys(deletion.restoration),
    ...describeLacks(deletion),
  ].map(renderForCaller);

/** Names the keys that are not in the YAML, and how to bring them back. */
function describeOtherKeys({ unreadable, plain }: Restoration): readonly string[] {
  const [first] = plain;
  return [
    ...(unreadable.length === 0 ? [] : ['--keys writes keys back as they were, bypassing the API server.']),
    ...(first === undefined
      ? []
      : [
          `Also deleted: ${formatCount(plain.length, 'key')} outside of Kubernetes, such as ${keyText(toBytes(first.key))}. Undelete them separately to write them back.`,
        ]),
  ];
}

/** Says why there is nothing to create. What is left out is named after it. */
function describeSearch(deletion: FoundDeletion): string {
  const { lost, again, revision, since } = deletion.found;
  if (chooseExitCode(deletion) === 1) {
    return 'nothing is brought back: not everything could be read';
  }
  if (deletion.restoration.pending?.length) {
    return 'nothing to create again yet: a deletion has not ended';
  }
  if (lost.length > 0) {
    return 'no object to create again';
  }
  if (again.length > 0) {
    return 'nothing to create again: what was deleted exists again';
  }
  if (deletion.log !== undefined && isHistoryCut(deletion.found)) {
    return `nothing to create again: no deletion was found since rev ${formatNumber(since)}; compare a backup with the cluster, by adding --file SNAPSHOT`;
  }
  return revision === undefined
    ? `nothing to create again: no deletion was found in the history, which is kept since rev ${formatNumber(since)}; a snapshot may have older keys`
    : `nothing to create again: all that existed at rev ${formatNumber(revision)} exists now`;
}

/** A list that `kubectl apply` also takes. */
function listText(objects: readonly RestoredObject[], isMasked: boolean): string {
  return kubectlJson(
    new Map<string, KubeTree>([
      ['apiVersion', 'v1'],
      ['kind', 'List'],
      ['items', listTrees(objects, !isMasked)],
    ]),
  );
}

const sourceJson = (source: ValueSource = { kind: 'etcd' }) => ({
  source: source.kind,
  ...(source.kind === 'backup' && { backup: source.path, freshness: source.freshness }),
  ...(source.kind === 'log' && source.isLater && { freshness: 'later' }),
});

function timeJson(deletion: FoundDeletion, key: ByteString) {
  const { revision, incident } = findDeletionTime(deletion, key) ?? {};
  return {
    deletedAt: revision,
    incident: incident?.fromRevision,
    ...(incident && boundsJson(incident.time)),
  };
}

/** Lists what was deleted, with what happens to each key. */
export async function listFound(deletion: FoundDeletion, invocation: Invocation): Promise<number> {
  const { found, restoration, log } = deletion;
  const { objects, again } = restoration;
  const restored = new Set(objects.map(({ key }) => key));
  const known = new Set([...found.lost, ...found.leaving].map(({ key }) => key));
  // A pipe gets only the keys, which a script may read.
  const formatKey = (key: ByteString): string => {
    const time = invocation.io.stdout.isTTY === true ? findDeletionTime(deletion, key) : undefined;
    return `${keyText(toBytes(key))}${time === undefined ? '' : `  (deleted at ${formatDeletionTime(time)})`}`;
  };
  const problems = new Map(restoration.unreadable.map(({ key, problem }) => [key, problem]));
  await createPrinter(invocation).print({
    json: () => ({
      revision: found.revision,
      complete: isWhole(deletion),
      deleted: found.lost.map(({ key, value, modRevision }) => ({
        ...bytesField('key', toBytes(key)),
        modRevision,
        expiring: deletion.expiring?.keys.has(key) || undefined,
        sizeBytes: value.length,
        restored: restored.has(key),
        problem: problems.get(key),
        ...timeJson(deletion, key),
        ...sourceJson(log?.sources.get(key)),
      })),
      related: objects.filter(({ key }) => !known.has(key)).map(({ key }) => bytesField('key', toBytes(key))),
      missing: log && [...log.missing, ...log.undecided].map((key) => bytesField('key', toBytes(key))),
      existsAgain: again.map(({ key, differs }) => ({ ...bytesField('key', toBytes(key)), differs })),
    }),
    text: () => linesText(objects.map(({ key }) => formatKey(key))),
    notes: () =>
      linesText([
        objects.length === 0
          ? describeSearch(deletion)
          : `${countKinds(objects.map(({ kind }) => kind))} would be in the YAML`,
        ...describeNotes(deletion),
      ]),
  });
  return chooseExitCode(deletion);
}

export const unsearchedPast: ExitCode = {
  code: incompletePast.code,
  meaning: 'older deletions were not searched, because they are compacted and no write-ahead log can be read',
};

/** A script must not take a part of what was deleted for all of it. */
export function chooseSearchCode(deletion: FoundDeletion): number {
  if (isWhole(deletion)) {
    return 0;
  }
  return deletion.noLog !== undefined && deletion.found.isComplete ? unsearchedPast.code : 1;
}
