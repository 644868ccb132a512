import { ExpectedError } from '../../../../node-core/shared/expected-error.js';
import type { KeyValue } from '../../../../proto/generated/mvccpb.js';
import { toBytes } from '../../../base/bytes/byte-string.js';
import { formatNumber } from '../../../base/text/quantities.js';
import { safeText } from '../../../base/text/safe-text.js';
import { toKeyRanges } from '../../../keyspace/history/replay-revisions.js';
import { maskObject } from '../../../keyspace/watch/mask-value.js';
import { findStoredForm } from '../../../kubernetes/codec/decryption-record.js';
import { describeValue, type KubeObject } from '../../../kubernetes/codec/describe.js';
import { explainUnreadable } from '../../../kubernetes/codec/explain-unreadable.js';
import { maskSecrets } from '../../../kubernetes/codec/mask.js';
import { describeProblems } from '../../../kubernetes/codec/object-text.js';
import { toRollbackForm } from '../../../kubernetes/objects/rollback-form.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { describeKubectlTarget } from '../../../messages/kubectl.js';
import { requireSameCluster } from '../../change/undelete/same-cluster.js';
import type { Invocation } from '../../shared/command.js';
import { withClient } from '../../shared/connection.js';
import { fileFlag } from '../../shared/file-flag.js';
import { tokenFlag } from '../../shared/keyring-flags.js';
import { findRevision, parseMomentFlags } from '../../shared/moment-flags.js';
import { writeHint } from '../../shared/output/hint.js';
import { maskedHint, printValue } from '../../shared/output/stored-value.js';
import { linesText, write } from '../../shared/output/write.js';
import { describeMissing } from '../get.js';
import {
  type FoundObject,
  findObject,
  parseObjectName,
  suggestNamespace,
  toKeyInvocation,
} from './find-object.js';
import { findLastChange } from './last-change.js';
import { describeMirrorPod } from './mirror-pod.js';
import {
  addKubeFlags,
  formatObjectCommand,
  formatRollback,
  formatUndelete,
  type OneObject,
} from './object-command.js';

/** The object and its earlier state, from the history of the cluster or from a file. */
interface EarlierState {
  readonly object: OneObject;
  readonly kv: KeyValue;
  /** The revision that was read. */
  readonly revision: number;
  /** The flags that lead to this state again. */
  readonly commandFlags: CommandFlags;
}

/** `kube rollback`: prints an earlier state of an object for `kubectl replace`. It changes nothing. */
export function runRollback(typed: Invocation): Promise<number> {
  const invocation = toKeyInvocation(typed, ['yaml', 'json']);
  const { operands, flags, io } = invocation;
  const name = parseObjectName(operands);
  const moment = parseMomentFlags(flags, io.now());
  const without = (...names: readonly string[]): Invocation => ({
    ...invocation,
    flags: new Map([...flags].filter(([flag]) => !names.includes(flag))),
  });
  // Only the earlier state comes from a file, and a token opens the keys of that file.
  const hasFile = flags.has(fileFlag.name);
  return withClient(hasFile ? without(fileFlag.name, tokenFlag.name) : invocation, async (client, target) => {
    const found = await findObject(name, client, target, invocation);
    const present = await readKey(found, 0, io.signal);
    if (present === undefined) {
      const undelete = formatUndelete(found.object, addKubeFlags(target.commandFlags, invocation));
      const advice =
        (await suggestNamespace(found, io.signal)) ??
        `if it was deleted, point kubectl to this cluster and run: ${undelete}`;
      throw new ExpectedError(`${describeMissing(found.object)}; ${advice}`);
    }
    const scope = { ranges: toKeyRanges(found.key) };
    const earlier = hasFile
      ? await withClient(without('endpoints', 'context'), async (file, fileTarget) => {
          await requireSameCluster({ client: file, target: fileTarget }, { client, target }, invocation);
          const revision =
            (await findRevision(moment, file, io, fileTarget, scope)) || fileTarget.file?.revision;
          const commandFlags = [...target.commandFlags.etcdscope, ...fileTarget.commandFlags.etcdscope];
          const inFile = await findObject(name, file, fileTarget, invocation);
          return readEarlier(
            inFile,
            revision,
            { ...target.commandFlags, etcdscope: commandFlags },
            invocation,
          );
        })
      : await readEarlier(
          found,
          await findRevision(moment, client, io, target, scope),
          target.commandFlags,
          invocation,
        );
    await printRollback(earlier, present, invocation);
    return 0;
  });
}

async function readKey({ past, key }: FoundObject, revision: number, signal: AbortSignal) {
  return (await past.decrypt().kv.range({ key: toBytes(key), revision, serializable: true }, { signal }))
    .kvs[0];
}

/** @param chosen 0 or undefined for the state before the last change */
async function readEarlier(
  found: FoundObject,
  chosen: number | undefined,
  flags: CommandFlags,
  invocation: Invocation,
): Promise<EarlierState> {
  const { io } = invocation;
  const { object, past } = found;
  const commandFlags = addKubeFlags(flags, invocation);
  const last = chosen ? undefined : await findLastChange(found, io);
  const kv = chosen ? await readKey(found, chosen, io.signal) : last?.earlier?.kv;
  await past.announce();
  if (kv === undefined) {
    throw new ExpectedError(
      chosen
        ? `${describeMissing(object)} at rev ${formatNumber(chosen)}; ${formatObjectCommand('history', object, addKubeFlags(past.commandFlags, invocation))} lists its revisions`
        : `no earlier state was found that differs in more than the status; ${last?.end}. To take the state from a backup, add --file SNAPSHOT`,
    );
  }
  return { object, kv, revision: chosen || kv.modRevision, commandFlags };
}

/** `kubectl replace` removes each field that the object lacks, so only a whole object will do. */
function decodeWhole({ value, modRevision }: KeyValue): KubeObject {
  const decoded = describeValue(value);
  const [problem] = decoded.kind === 'object' ? describeProblems(decoded) : [explainUnreadable(decoded)];
  if (decoded.kind !== 'object' || problem !== undefined) {
    throw new ExpectedError(
      safeText(`the value of rev ${formatNumber(modRevision)} cannot be used: ${problem}`),
    );
  }
  return decoded;
}

const namedPathsMax = 8;

function listPaths(paths: readonly string[]): string {
  const more = paths.length > namedPathsMax ? `, and ${formatNumber(paths.length - namedPathsMax)} more` : '';
  return safeText(paths.slice(0, namedPathsMax).join(', ')) + more;
}

async function printRollback(
  { object, kv, revision, commandFlags }: EarlierState,
  present: KeyValue,
  { flags, io }: Invocation,
): Promise<void> {
  const mirror = describeMirrorPod(kv);
  if (mirror !== undefined) {
    throw new ExpectedError(mirror);
  }
  const past = decodeWhole(kv);
  const { tree, changedPaths, immutablePaths, remarks } = toRollbackForm(
    object.kind,
    past,
    decodeWhole(present),
  );
  if (immutablePaths.length > 0) {
    const undelete = formatUndelete(object, commandFlags, '--rev', String(revision));
    throw new ExpectedError(
      `Kubernetes does not allow an update of ${listPaths(immutablePaths)}. ${describeKubectlTarget(commandFlags)} To get that state, delete the object with kubectl, then run: ${undelete}`,
    );
  }
  const manifest = { ...past, tree };
  const isTerminal = io.stdout.isTTY === true;
  const isAsked = flags.has('show-secrets');
  if (
    !isAsked &&
    !isTerminal &&
    findStoredForm(kv.value) !== undefined &&
    maskSecrets(manifest) !== manifest
  ) {
    throw new ExpectedError('etcd has this object encrypted, and it contains secrets; add --show-secrets');
  }
  // A pipe gets no mask, because kubectl would refuse it or store it.
  const shown = isAsked || !isTerminal ? manifest : maskObject(manifest);
  const { text, sentences } = printValue(shown, {
    form: flags.get('write-out') === 'json' ? 'json' : 'yaml',
    showsSecrets: true,
    showsManagedFields: false,
  });
  await write(io.stdout, text);
  const effect = changedPaths.length === 0 ? 'is the present state' : `changes ${listPaths(changedPaths)}`;
  const next = isTerminal
    ? [
        describeKubectlTarget(commandFlags),
        'Nothing was changed. To roll back, run:',
        `  ${formatRollback(object, revision, commandFlags)}`,
      ]
    : [];
  const lines = [
    `The state of rev ${formatNumber(revision)} ${effect}.`,
    ...remarks.map((each) => safeText(each)),
  ];
  await writeHint(
    io,
    linesText([...lines, ...sentences, ...(shown === manifest ? [] : [maskedHint]), ...next]),
  );
}
