import { describeSpeed } from '../../../actions/plans/load/describe-speed.js';
import { describeVerdict } from '../../../actions/prepare/load-verdict.js';
import type { JudgedLoad } from '../../../actions/prepare/measure-load.js';
import type { Row } from '../../../base/text/row.js';
import { capitalize } from '../../../base/text/sentence.js';
import { severitySign } from '../../../base/text/severity-sign.js';
import type { CommandFlags } from '../../../messages/command-flags.js';
import { message } from '../../../messages/message.js';
import { labelledMessages, labelledRows, paragraph } from '../../components/plan-rows.js';

/** Draws the result of a load test: the response and the advice first, then the figures behind them. */
export function loadRows(load: JudgedLoad, flags: CommandFlags, width: number): readonly Row[] {
  const { figures, isPassed, limit, checks, speeds } = load;
  const { text, tone } = severitySign(
    figures.failure === undefined ? (isPassed ? 'ok' : 'warning') : 'critical',
  );
  const measured = checks.map((check) => message`${check.result === 'passed' ? '✔' : '✖'} ${check.text}`);
  return [
    ...paragraph(`${text} ${capitalize(describeVerdict(load))}`, width, tone),
    [],
    ...labelledRows('Bottleneck', [limit.text], width),
    ...labelledMessages('Advice', limit.help, flags, width, 'accent'),
    ...labelledMessages('Measured', measured, flags, width),
    ...labelledRows(
      'p99 latency',
      speeds.map((speed) => `${speed.name}: ${describeSpeed(speed)}`),
      width,
    ),
  ];
}
