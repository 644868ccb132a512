/** Converts the journals of earlier releases when they are read, so that their repairs still resume and can be undone. */

import { controlPlane, endProgramCommand } from '../../etcd/distributions/steps/pods.js';
import {
  type Operation,
  onOtherHost,
  type TypedCommand,
  type UnitVerb,
} from '../../messages/typed-command.js';
import type { Finding } from '../../triage/result/finding.js';

/** The journals of 0.2.0 have no traits. The verification of a repair needs only the trait `about-kubelet`. */
export function addMissingTraits<Journal extends { readonly finding: Finding | undefined }>(
  journal: Journal,
): Journal {
  const { finding } = journal;
  return finding?.code === 'host-kubelet-down' || finding?.code === 'host-kubelet-failing'
    ? { ...journal, finding: { traits: ['about-kubelet'], ...finding } }
    : journal;
}

/**
 * A reviver for `JSON.parse`. Before 0.4.0, a command had no target, and a command for another host was stored like any
 * other program. Before 0.7.0, a command had no operation.
 */
export function convertCommand(_name: string, value: Partial<TypedCommand> | null): unknown {
  if (value?.program === 'etcdscope') {
    return { target: 'examined', ...value };
  }
  if (value?.program !== 'host' || value.words === undefined) {
    return value;
  }
  const operation = value.operation ?? deduceOperation(value.words);
  return value.words[0] === 'etcdscope'
    ? onOtherHost(...value.words.slice(1))
    : { ...value, ...(operation && { operation }) };
}

function deduceOperation(words: readonly string[]): Operation | undefined {
  const [program, verb, ...rest] = words;
  switch (program) {
    case 'mv': {
      const [from = '', to = ''] = words.slice(-2);
      return { kind: 'move', from, to };
    }
    case 'pkill': {
      const ended = controlPlane.find((each) => endProgramCommand(each).words.at(-1) === words.at(-1));
      return { kind: 'end-process', program: ended ?? 'etcd' };
    }
    case 'systemctl': {
      const units = rest.filter((word) => !word.startsWith('-'));
      return { kind: 'control-units', verb: verb as UnitVerb, units, isQueued: rest.includes('--no-block') };
    }
    default:
      return undefined;
  }
}
