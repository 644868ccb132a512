import { isIP } from 'node:net';
import { parseGoDuration } from '../../../../../node-core/shared/duration.js';
import { parseGoBoolean } from '../../../../../node-core/shared/go-boolean.js';
import { findFlagProblem } from '../../../../etcd/distributions/etcd-flags.js';
import { isValidUrl, parseUrls } from '../../../../host/network/flag-urls.js';
import { describeSetting, findKeptComment } from '../../../../host/setting-sources.js';
import {
  isBooleanFlag,
  isInEveryVersion,
  parseCommandLine,
  stableName,
} from '../../../evidence/configuration/command-line.js';
import { configurationCause, type Member, type Result } from '../member.js';

interface Format {
  /** Matches the names of its flags, without `experimental-`. */
  readonly flags: { test(name: string): boolean };
  readonly isValid: (value: string, isInFile: boolean) => boolean;
  /** Follows "it must be". */
  readonly expected: string;
  /** Matches the versions that accept more. */
  readonly except?: RegExp;
}

const goInteger = /^(?:0x[\da-f_]+|0o?[0-7_]*|0b[01_]+|[1-9][\d_]*)$/iu;
const isYamlNumber = (value: string): boolean => !Number.isNaN(Number(value.replaceAll('_', '')));

/** A configuration file has YAML's booleans and numbers, and durations whose form depends on the version. */
const formats: readonly Format[] = [
  {
    flags: { test: isBooleanFlag },
    isValid: (value, isInFile) => isInFile || parseGoBoolean(value) !== undefined,
    expected: 'true or false',
  },
  {
    flags:
      /^(?:heartbeat-interval|election-timeout|snapshot-count|max-(?:snapshots|wals|txn-ops|request-bytes))$/u,
    isValid: (value, isInFile) => (isInFile ? isYamlNumber(value) : goInteger.test(value)),
    expected: 'a number without a unit',
  },
  {
    flags: /^(?:quota-backend-bytes|backend-batch-limit)$/u,
    isValid: (value, isInFile) =>
      isInFile ? isYamlNumber(value) : goInteger.test(value.replace(/^[+-]/u, '')),
    expected: 'a number without a unit',
  },
  {
    flags:
      /^(?:grpc-keepalive-.*|raft-.*-timeout|.*-check-time|warning-.*-duration|(?:backend-batch|compaction-sleep|watch-progress-notify)-interval)$/u,
    isValid: (value, isInFile) => isInFile || parseGoDuration(value) !== undefined,
    expected: 'a duration with a unit, such as 5s',
  },
  {
    flags: /^auto-compaction-retention$/u,
    isValid: (value) => /^\+?\d*$/u.test(value) || parseGoDuration(value) !== undefined,
    expected: 'a number, or a duration such as 30m or 24h',
  },
  {
    flags: /^auto-compaction-mode$/u,
    isValid: (value) => /^(?:periodic|revision|)$/u.test(value),
    expected: 'periodic or revision',
  },
  {
    flags: /^initial-cluster-state$/u,
    isValid: (value) => /^(?:new|existing)$/u.test(value),
    expected: 'new or existing',
  },
  {
    flags: /^tls-m(?:in|ax)-version$/u,
    isValid: (value) => /^(?:TLS1\.[23]|)$/u.test(value),
    expected: 'TLS1.2 or TLS1.3',
  },
  {
    flags: /^log-level$/u,
    // Only the newest releases accept `warning`.
    isValid: (value) => /^(?:debug|info|warn|warning|error|d?panic|fatal|)$/iu.test(value),
    expected: 'debug, info, warn or error',
  },
  { flags: /^logger$/u, isValid: (value) => value === 'zap', expected: 'zap', except: /^3\.4\b/u },
  {
    flags: /^feature-gates$/u,
    isValid: (value) =>
      value.split(',').every((gate) => /^(?:\s*\w+\s*=\s*(?:[01tf]|true|false)\s*)?$/iu.test(gate)),
    expected: 'a list of NAME=true or NAME=false',
  },
  {
    flags: /^cipher-suites$/u,
    isValid: (value) => value === '' || value.split(',').every((name) => /^TLS_\w+$/u.test(name)),
    expected: 'names such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, with commas and no blanks',
  },
  {
    flags: /^(?:listen-.*|advertise-client|initial-advertise-peer)-urls$/u,
    isValid: (value) => value === '' || value.split(',').every(isValidUrl),
    expected: 'URLs such as https://10.0.0.1:2379, with a port and no path',
  },
  {
    flags: /^listen-.*-urls$/u,
    isValid: (value) => parseUrls('', value).every(({ host }) => host === 'localhost' || isIP(host) !== 0),
    expected: 'URLs with IP addresses: etcd does not listen on a host name',
  },
  {
    flags: /^listen-.*-urls$/u,
    isValid: (value) => parseUrls('', value).every(({ port }) => port <= 65_535),
    expected: 'URLs with a port below 65536',
  },
  {
    flags: /^(?:advertise-client|initial-advertise-peer)-urls$/u,
    isValid: (value) => parseUrls('', value).every(({ host }) => host !== ''),
    expected: 'URLs with a host',
  },
];

/** False also when the version is not known. etcd ignores a variable or a key for a flag that it lacks. */
export async function isKnownFlag({ readVersion }: Member, flag: string): Promise<boolean> {
  if (isInEveryVersion(flag)) {
    return true;
  }
  const version = await readVersion();
  return version !== undefined && findFlagProblem(flag, version) === undefined;
}

async function isRequired({ readVersion }: Member, { except }: Format): Promise<boolean> {
  if (except === undefined) {
    return true;
  }
  const version = await readVersion();
  return version !== undefined && !except.test(version);
}

export async function checkValues(member: Member): Promise<readonly Result[]> {
  const { isLiteral, isManaged, settings, sources, launch, etcd } = member;
  if (!isLiteral) {
    const source = isManaged
      ? `${etcd.installation.kind} sets them at each start`
      : 'a script or a variable that no file has sets them';
    return [`values of flags, and certificates: ${source}`];
  }
  const isInFile = sources.configFile !== undefined;
  const given = isInFile ? [] : parseCommandLine(launch?.args ?? []).flags;
  const values = new Map([...settings, ...given.map(({ name, value }) => [name, value] as const)]);
  const results: Result[] = [];
  for (const [flag, value] of values) {
    const format = formats.find(
      ({ flags, isValid }) =>
        value !== undefined && flags.test(stableName(flag)) && !isValid(value, isInFile),
    );
    if (format !== undefined && (await isKnownFlag(member, flag)) && (await isRequired(member, format))) {
      const shown = etcd.settings?.get(flag)?.slice(0, 200);
      results.push(
        configurationCause('invalid-flag', {
          title: `--${flag} has an invalid value`,
          flags: [flag],
          evidence: `${describeSetting(sources, flag)}${shown === undefined ? '' : ` is "${shown}"`}`,
          details:
            findKeptComment(sources, value ?? '') === undefined
              ? { kind: 'invalid-value', expected: format.expected }
              : { kind: 'kept-comment' },
        }),
      );
    }
  }
  return results;
}
