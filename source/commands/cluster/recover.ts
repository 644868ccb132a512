/** `etcdscope recover`: prints the guide for a lost quorum. */

import { collectEvidence } from '../../cluster/evidence.js';
import { addHostReport } from '../../cluster/host-report.js';
import { MetricsReader } from '../../cluster/metrics-reader.js';
import { describeRecovery, type RecoveryGuide, recoveryLines } from '../../maintenance/recovery-guide.js';
import type { Command } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { formatFlag, parseOutputFormat } from '../shared/output/format.js';
import { type Json, jsonText } from '../shared/output/json.js';
import { write } from '../shared/output/write.js';

export const recoverCommand: Command = {
  name: 'recover',
  summary:
    'when the quorum is lost: ask all members, say what is left, and print each command of the recovery',
  operands: '',
  minOperands: 0,
  maxOperands: 0,
  connects: true,
  flags: [formatFlag],
  examples: [
    {
      line: 'etcdscope recover',
      does: 'show which member has the newest data, and how to bring the cluster back with it; changes nothing',
    },
  ],
  run: (invocation) =>
    withClient(invocation, async (client, { readHost, commandFlags }) => {
      const { io, flags } = invocation;
      const look = await collectEvidence(client, undefined, io.now, io.signal);
      const metrics = new MetricsReader({ client, signal: io.signal, nowMs: io.now });
      const evidence = await metrics.addMetrics(await addHostReport(look, undefined, readHost));
      const guide = describeRecovery(evidence, commandFlags);
      const isJson = parseOutputFormat(flags, 'simple') === 'json';
      await write(
        io.stdout,
        isJson ? `${jsonText(guideJson(guide))}\n` : `${recoveryLines(guide).join('\n')}\n`,
      );
      return 0;
    }),
};

const guideJson = ({ ways, ...guide }: RecoveryGuide): Json => ({
  ...guide,
  best: guide.best ?? null,
  ways: ways.map(({ title, steps }) => ({
    title,
    steps: steps.map(({ text, lines }) => ({ text, commands: lines.join('\n') })),
  })),
});
