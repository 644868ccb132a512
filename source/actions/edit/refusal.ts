import { fromBytes } from '../../base/bytes/byte-string.js';
import { plainText } from '../../base/text/plain-text.js';
import { describeValue } from '../../kubernetes/codec/describe.js';
import { isEncrypted, isKubernetesProtobuf, readTypeMeta } from '../../kubernetes/codec/envelope.js';
import { recognizeValue } from '../../kubernetes/codec/formats/recognize.js';
import { kubectlLine, type ObjectType } from '../../kubernetes/codec/kubectl.js';
import { isApiServerKey, registryKey } from '../../kubernetes/codec/registry-key.js';
import { isSecretValue } from '../../kubernetes/codec/secret-value.js';
import { message, type Text } from '../../messages/message.js';
import { onExamined, shellCommand } from '../../messages/typed-command.js';

/** Decides which changes of a key are refused, and names a better way. */

/** The kind of change to a key. `restore` puts back an earlier value. */
export type Change = 'edit' | 'put' | 'delete' | 'restore';

export interface Subject {
  readonly key: Uint8Array;
  /** The current value. Undefined when the key does not exist. */
  readonly value: Uint8Array | undefined;
  /** True when other keys show that an API server manages this key. The plan of a write reads them. */
  readonly isKept?: boolean | undefined;
}

/** Larger JSON is not parsed, because a key press would wait for it. In bytes. */
const readMax = 200_000;

function typeOf(value: Uint8Array | undefined): ObjectType | undefined {
  if (value === undefined) {
    return undefined;
  }
  if (isKubernetesProtobuf(value)) {
    const type = readTypeMeta(value);
    return type && { apiVersion: type.apiVersion, objectKind: type.kind };
  }
  const object = value.length <= readMax ? describeValue(value) : undefined;
  return object?.kind === 'object' ? object : undefined;
}

/** True when a Kubernetes API server is known to keep this key. */
export function isKubernetes({ key, value, isKept = false }: Subject): boolean {
  return isKept || isApiServerKey(fromBytes(key), value);
}

/** True when the value may be secret, so that its diff is shown only on request. */
export function isSecretSubject({ key, value }: Subject): boolean {
  return isSecretValue(fromBytes(key), value);
}

/** Returns the kubectl command that makes the same change. Undefined when there is none. */
function suggestKubectl(change: Change, { key, value }: Subject): string | undefined {
  const object = registryKey(Buffer.from(key).toString(), value);
  return object && kubectlLine(change === 'delete' ? 'delete' : 'edit', object, typeOf(value));
}

export interface Refusal {
  /** The reason, and what to do instead. */
  readonly reason: Text;
  /** True when the operator can insist on the change. */
  readonly mayBypass: boolean;
}

const buildRefusal = (reason: Text, mayBypass = false): Refusal => ({ reason, mayBypass });

/**
 * Returns the reason to refuse a change, or undefined when it may be planned. Kubernetes' own keys are left
 * to the API server unless `bypasses` is true: it validates and converts objects, and informs its watchers.
 */
export function findRefusal(change: Change, subject: Subject, bypasses: boolean): Refusal | undefined {
  if (isKubernetes(subject)) {
    const way = suggestKubectl(change, subject);
    const instead =
      way === undefined ? 'leave it to the API server' : message`in this cluster, use ${shellCommand(way)}`;
    if (change === 'edit' && subject.value !== undefined && isKubernetesProtobuf(subject.value)) {
      return buildRefusal(
        message`Kubernetes stores this key as protobuf, which cannot be written from text: ${instead}.`,
      );
    }
    if (change === 'edit' && subject.value !== undefined && isEncrypted(subject.value)) {
      return buildRefusal(
        message`Kubernetes stores this key encrypted, and etcdscope does not encrypt: ${instead}.`,
      );
    }
    if (!bypasses) {
      return buildRefusal(message`Kubernetes manages this key: ${instead}.`, true);
    }
  }
  if (change === 'edit' && subject.value !== undefined && plainText(subject.value) === undefined) {
    const format = recognizeValue(subject.value)?.format;
    const reason = format === undefined ? 'not plain text' : `stored as ${format}`;
    return buildRefusal(
      message`An editor would damage this value, because it is ${reason}. Write it from a file: ${onExamined('put', 'KEY', '--file', 'FILE')}.`,
    );
  }
  return undefined;
}
