import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { describeSpeed } from '../../actions/plans/load/describe-speed.js';
import type { RunResult } from '../../actions/plans/run.js';
import { describeVerdict } from '../../actions/prepare/load-verdict.js';
import { type JudgedLoad, LoadMeter } from '../../actions/prepare/measure-load.js';
import type { Json } from '../../base/text/json-output.js';
import { severitySign } from '../../base/text/severity-sign.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { renderForCaller } from '../../messages/caller.js';
import type { Invocation } from '../shared/command.js';
import type { ConnectionTarget } from '../shared/connection.js';
import { createPrinter } from '../shared/output/printer.js';
import { linesText } from '../shared/output/write.js';
import type { RunFrame } from './run-maintenance.js';

/** Measures the members right before a load test and after it, and prints what the test found. */
export function createLoadReport(
  client: EtcdClient,
  { readHost }: Pick<ConnectionTarget, 'readHost'>,
  { flags, io }: Invocation,
): RunFrame {
  const meter = new LoadMeter({ client, signal: io.signal, readHost, nowMs: io.now });
  return {
    begin: () => meter.begin(),
    end: async (result, { steps: [step] }) => {
      const [done] = result.steps;
      if (done?.load === undefined || step?.kind !== 'load-test') {
        throw new ExpectedError(result.message);
      }
      const judged = await meter.judge(step, done.load);
      await createPrinter({ flags, io }).print({
        json: () => loadJson(judged, { ...result, message: done.message }),
        text: () => loadText(judged, result),
      });
      return judged.isPassed ? 0 : 1;
    },
  };
}

function loadText(judged: JudgedLoad, { auditPath }: RunResult): string {
  const { checks, limit, speeds, figures, isPassed } = judged;
  const sign = severitySign(figures.failure === undefined ? (isPassed ? 'ok' : 'warning') : 'critical');
  const lines = [
    `${sign.text} ${describeVerdict(judged)}`,
    ...checks.map(({ result, text }) => `    ${result === 'passed' ? '✔' : '✖'} ${renderForCaller(text)}`),
    '  p99 latency of each member',
    ...speeds.map((speed) => `    ${speed.name}: ${describeSpeed(speed)}`),
    '  Bottleneck',
    `    ${limit.text}`,
    ...(limit.help.length === 0
      ? []
      : ['  Advice', ...limit.help.map((text) => `    ${renderForCaller(text)}`)]),
    `  audit log: ${auditPath}`,
  ];
  return linesText(lines);
}

function loadJson(
  { step, figures, checks, isPassed, limit, speeds }: JudgedLoad,
  { message, auditPath }: RunResult,
): Json {
  const { writes, perSecond, medianMs, p99Ms, slowestMs, deviationMs, failure } = figures;
  return {
    passed: isPassed,
    load: step.load,
    message,
    writes,
    writesPerSecond: round(perSecond),
    medianMs: round(medianMs),
    p99Ms: round(p99Ms),
    slowestMs: round(slowestMs),
    deviationMs: round(deviationMs),
    ...(failure === undefined ? {} : { failure }),
    checks: checks.map((check) => ({ ...check, text: renderForCaller(check.text) })),
    members: speeds.map(({ name, logMs, logBeforeMs, databaseMs, roundTripMs, processors, elections }) => ({
      name,
      walFsyncP99Ms: logMs && round(logMs),
      walFsyncP99MsBefore: logBeforeMs && round(logBeforeMs),
      backendCommitP99Ms: databaseMs && round(databaseMs),
      roundTripP99Ms: roundTripMs && round(roundTripMs),
      processors: processors && round(processors),
      leaderChanges: elections,
    })),
    limit: { part: limit.part, text: limit.text, help: limit.help.map(renderForCaller) },
    auditLog: auditPath,
  };
}

const round = (value: number): number => Number(value.toFixed(2));
