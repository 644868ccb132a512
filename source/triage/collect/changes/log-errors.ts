/**
 * Reads the logged errors of a static pod, the kubelet or the runtime, and finds the line of a file that an error is
 * about.
 */

import { posix } from 'node:path';
import type { HostFiles } from '../../../host/host-files.js';
import { readComponentLog } from '../../../host/logs/component-log.js';
import type { Entry } from '../../../host/logs/entry.js';
import { readUnitJournal } from '../../../host/logs/journal.js';
import { quoteLine } from '../../../host/logs/quote.js';
import { findFailedRun, findRuns, type Run } from '../../../host/logs/runs.js';
import { readUnitActivity } from '../../../host/units.js';
import type { YamlDifference } from '../../../host/yaml/differences.js';
import { findYamlValue, textOf } from '../../../host/yaml/yaml-value.js';
import { isStaticPod, type Part } from '../../evidence/changes/evidence.js';
import { findRuntimeUnit } from '../services/kubelet-files.js';
import { findStartError } from '../start/supervisor/pod-errors.js';
import type { Comparison, PodFile } from './context.js';

export interface Errors {
  /** The last error of a part that is down, and systemd's errors about its unit. */
  readonly fatal: readonly Entry[];
  readonly others: readonly Entry[];
}

/**
 * True for an error of systemd that says why a unit cannot start. systemd's final line about the failure has only an
 * exit code.
 */
export const isOfSystemd = (message: string): boolean =>
  /Failed to (?:locate|load|parse|execute)|Failed at step|\.(?:service|conf):\d+: |Refusing/u.test(message);

/** containerd keeps running without the CRI if the plugin rejects its configuration. */
export const isOfCriPlugin = (message: string): boolean => /^failed to load plugin.*\bcri\b/u.test(message);

const entriesMax = 50;

/** @param componentUnit the unit that runs a program of the control plane, if it is no static pod */
export async function readErrors(host: HostFiles, part: Part, componentUnit?: string): Promise<Errors> {
  const unit = part === 'runtime' ? ((await findRuntimeUnit(host)) ?? 'containerd') : part;
  const runs = isStaticPod(part)
    ? (await readComponentLog(host, part, componentUnit)).runs
    : findRuns(await readUnitJournal(host, unit));
  const failed = findFailedRun(runs);
  // The errors of a program that has recovered since say nothing about the present failure.
  const isDown =
    failed !== undefined || (!isStaticPod(part) && (await readUnitActivity(host, unit))?.isActive === false);
  const entries = runs.flatMap((run) => run.entries).toReversed();
  const ofSystemd = entries
    .filter(({ message }) => !isStaticPod(part) && isOfSystemd(message))
    .slice(0, entriesMax);
  const others = (runs.at(-1)?.entries ?? [])
    .filter(({ isError }) => isError === true)
    .slice(-entriesMax)
    .toReversed();
  const ofPlugin = others.filter(({ message }) => part === 'runtime' && isOfCriPlugin(message));
  return isDown
    ? { fatal: [...ofSystemd, ...listFatal(failed)], others }
    : { fatal: ofPlugin, others: [...ofSystemd, ...others] };
}

const badKubeconfig = 'unable to read existing bootstrap client config from ';

/** The last line of the kubelet and of containerd 2 may lack the file that an earlier line names. */
function listFatal(failed: Run | undefined): readonly Entry[] {
  const { entries = [], fatal } = failed ?? {};
  if (fatal === undefined) {
    return [];
  }
  if (fatal.message.includes('unable to load bootstrap kubeconfig')) {
    // A kubeconfig is not at fault for a certificate that is gone.
    const isReason = ({ message }: Entry): boolean =>
      message.includes(badKubeconfig) && !/unable to read (?:client-|certificate-)/u.test(message);
    return [entries.findLast(isReason) ?? fatal];
  }
  const file = entries.findLast(({ message }) => message.startsWith('Failure unmarshaling TOML'))?.fields?.[
    'file'
  ];
  return [typeof file === 'string' ? { ...fatal, message: `${file}: ${fatal.message}` } : fatal];
}

/** True if the message says that another of these files cannot be parsed. It then says nothing about `path`. */
export const isAboutOther = (message: string, path: string, paths: readonly string[]): boolean =>
  (/yaml: |TOML/u.test(message) || message.includes(badKubeconfig)) &&
  !message.includes(path) &&
  paths.some((each) => message.includes(each));

/** True if the error has the flag or the key of a difference, or its value in the file. */
export function isNamed({ names, own }: Pick<YamlDifference, 'names' | 'own'>, error: string): boolean {
  const words = error.split(/[\s"'=,\\()[\]]+|[:.](?=\s|$)/u);
  const [last = '', path] = [names.at(-1), names.join('.')];
  const isOfPod = /^(?:spec|metadata|--)/u.test(path);
  // The kubelet names a setting by its path. A key such as `address` alone is in too many messages.
  const isKeyNamed = isOfPod
    ? [last, last.replace(/^--?/u, '-'), last.replace(/^--/u, '')].some((each) => words.includes(each))
    : /[A-Z.]/u.test(path)
      ? words.some((word) => `.${word}`.endsWith(`.${path}`))
      : path === 'kind' && error.includes("'Kind'");
  // A value such as `true` or `10` is in too many messages as well.
  const isValueNamed = (textOf(own) ?? '')
    .split(/[=,]/u)
    .some((value) =>
      /^(?:true|false|-?\d{0,3}|.{0,2})$/u.test(value)
        ? error.includes(`duration "${value}"`)
        : words.includes(value),
    );
  return isKeyNamed || isValueNamed;
}

/** A path, a flag, an address, an image, or a quoted word. Other words are in too many messages. */
const distinctiveWord = /--[\w-]+|[\w.-]*[/:_][\w./:@-]*\w|(?<=["'])[\w.-]{4,}(?=\\*["'])/gu;

/** The kubelet's error when containerd's CRI plugin is disabled. It does not name the setting, `disabled_plugins`. */
const withoutCri = 'unknown service runtime.v1';

/** Returns the number of the line that a message names, or of the only line that has a word of the message. */
export function locateLine(path: string, text: string, messages: readonly string[]): number | undefined {
  const lines = text.split('\n').map((line) => (/^\s*[#;]/u.test(line) ? [] : line.split(/[\s"'=,[\]{}]+/u)));
  const ofPosition = messages
    .filter(
      (message) =>
        message.includes(posix.basename(path)) ||
        (path.endsWith('.toml') ? /toml/iu : /yaml:/iu).test(message),
    )
    .map((message) => /\.(?:service|conf):(\d+): |\b(?:line|row) (\d+)|: \((\d+), \d+\)/u.exec(message))
    .map((match) => Number(match?.slice(1).find(Boolean)));
  const ofWord = messages.flatMap((message) =>
    [...(message.match(distinctiveWord) ?? []), ...(message.includes(withoutCri) ? ['disabled_plugins'] : [])]
      .filter((word) => word !== path)
      .toSorted((one, other) => other.length - one.length)
      .map((word) =>
        lines.flatMap((words, index) =>
          words.some((each) => each.replace(/^unix:\/\/|:$/u, '') === word.replace(/^unix:\/\//u, ''))
            ? index + 1
            : [],
        ),
      )
      .flatMap((numbers) => (numbers.length === 1 ? numbers : [])),
  );
  return [...ofPosition, ...ofWord].find((number) => number >= 1 && number <= lines.length);
}

export interface KubeletError {
  readonly text: string;
  /** True if waiting does not help. False for a failed probe, because the probes of a starting program fail too. */
  readonly isFinal: boolean;
}

/** The kubelet repeats an error about a pod at least every five minutes. */
const podErrorAgeMaxMs = 10 * 60_000;

/** Finds the kubelet's own reason why a static pod does not run, in its journal or its Events. */
export async function findKubeletError(
  { host, history, node, nowMs }: Comparison,
  file: PodFile,
): Promise<KubeletError | undefined> {
  const { program, manifest, changedAtMs = 0 } = file;
  const sinceMs = Math.max(nowMs - podErrorAgeMaxMs, changedAtMs - 1_000);
  const run = findRuns(await readUnitJournal(host, 'kubelet')).at(-1);
  const entry = findStartError(run?.entries ?? [], { program, manifest: manifest.path, sinceMs });
  if (entry !== undefined) {
    return { text: quoteLine(entry), isFinal: true };
  }
  // The kubelet logs no failed probe unless it is verbose, but it writes an Event.
  const event = ((await history.list(`events/kube-system/${program}-${node}.`)) ?? [])
    .map((each) => (name: string) => String(findYamlValue(each, name) ?? ''))
    .filter(
      (read) =>
        read('type') === 'Warning' &&
        read('reason') !== 'BackOff' &&
        Date.parse(read('lastTimestamp')) >= sinceMs,
    )
    .toSorted((one, other) => one('lastTimestamp').localeCompare(other('lastTimestamp')))
    .at(-1);
  return (
    event && { text: quoteLine({ message: event('message') }), isFinal: event('reason').startsWith('OutOf') }
  );
}
