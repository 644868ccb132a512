import { toBytes } from '../../../base/bytes/byte-string.js';
import { byteSize, formatCount, formatNumber } from '../../../base/text/quantities.js';
import { keyText, safeText } from '../../../base/text/safe-text.js';
import {
  isPlain,
  type KindStorage,
  type Protection,
  sumCounts,
} from '../../../keyspace/storage/kind-storage.js';
import { describeRelease } from '../../../kubernetes/objects/versions/release.js';
import { formatKey, formatResource } from '../../../triage/evidence/kubernetes/storage.js';
import { indent } from '../../shared/output/indent.js';
import { type Row, rightAligned, tableText } from '../../shared/output/table.js';
import { type Answer, answerEncryption, answerKeys, answerUpgrade, listDamage } from './answers.js';
import { isMeantEncrypted, type StorageReport } from './report.js';

const largestShown = 5;

/** The answers come last, where they stay on the screen. */
export function storageText(report: StorageReport, columns = 80): string {
  const { root, revision, kinds, types } = report.survey;
  const bytes = kinds.reduce((sum, kind) => sum + kind.bytes, 0);
  const largest = kinds.flatMap((kind) => kind.largest).toSorted((one, other) => other.bytes - one.bytes);
  const formatLine = (line: Answer[number]): string =>
    typeof line === 'string' ? indent(line, 2, columns) : `    ${line.command}`;
  const section = (title: string, lines: Answer): string =>
    lines.length === 0 ? '' : `\n${title}\n${lines.map(formatLine).join('\n')}\n`;
  const heading = `${formatCount(sumCounts(kinds), 'object')}, ${byteSize(bytes)}, in ${keyText(toBytes(root))} at rev ${formatNumber(revision)}; ${describeRelease(types.release)}`;
  return [
    `${indent(heading, 0, columns)}\n\n`,
    tableText({
      columns: [...['COUNT', 'SIZE', 'LARGEST'].map(rightAligned), 'VERSION', 'KIND'],
      rows: kinds.toSorted((one, other) => other.bytes - one.bytes).flatMap(listRows),
    }),
    '\n',
    tableText({
      columns: [rightAligned('SIZE'), 'LARGEST OBJECTS'],
      rows: largest
        .slice(0, largestShown)
        .flatMap(({ key, bytes: size, writer }) => [
          [byteSize(size), keyText(toBytes(key.slice(root.length)))],
          ...(writer === '' ? [] : [['', `  written by ${safeText(writer)}`]]),
        ]),
    }),
    section('Problems', listDamage(report)),
    section('Is everything encrypted?', answerEncryption(report)),
    section('May I remove a key?', answerKeys(report)),
    section('What will the next Kubernetes not read?', answerUpgrade(report)),
  ].join('');
}

const formatVersion = (apiVersion: string): string => safeText(apiVersion.slice(apiVersion.indexOf('/') + 1));

/** A row for the kind, and below it one for each version and key, unless all its values are plain and alike. */
function listRows(kind: KindStorage): readonly Row[] {
  const { count, bytes, largest, types, protections } = kind;
  const [only, another] = types;
  const version = another === undefined ? formatVersion(only?.apiVersion ?? '?') : 'several';
  const name = formatResource(kind).replace(/\.api(?:extensions|registration)\.k8s\.io$/u, '');
  const detail = (objects: number, text: string): Row => [
    '',
    '',
    '',
    '',
    `  ${formatNumber(objects)} ${text}`,
  ];
  return [
    [formatNumber(count), byteSize(bytes), byteSize(largest[0]?.bytes ?? 0), version, name],
    ...(another === undefined ? [] : types).map((type) =>
      detail(type.count, `as ${formatVersion(type.apiVersion)}`),
    ),
    ...(isMeantEncrypted(kind) ? protections : []).map((each) =>
      detail(each.count, describeProtection(each)),
    ),
  ];
}

function describeProtection(protection: Protection): string {
  const keyId = protection.keyId === undefined ? '' : `, id ${safeText(protection.keyId)}`;
  return isPlain(protection) ? 'plain' : `with ${formatKey(protection)}${keyId}`;
}
