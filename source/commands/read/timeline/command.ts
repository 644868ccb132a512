import { drawsAsciiOnly } from '../../../base/text/ascii-text.js';
import { bypassRule, runRule } from '../../../triage/single-rules.js';
import type { Command } from '../../shared/command.js';
import { withClient } from '../../shared/connection.js';
import { withConsistency } from '../../shared/consistency.js';
import { fileFlag, identityFlag } from '../../shared/file-flag.js';
import { keyringFlags } from '../../shared/keyring-flags.js';
import { parseTimeFlag } from '../../shared/moment-flags.js';
import { parseCountFlag } from '../../shared/numbers.js';
import { formatFlag } from '../../shared/output/format.js';
import { createPrinter } from '../../shared/output/printer.js';
import { addPastFlags, pastBackupsFlag } from '../../shared/past.js';
import { readCommandTimeline } from '../../shared/timeline.js';
import { timelineJson } from './json.js';
import { formatStory, listStoryRows } from './story.js';

const marksMaxDefault = 40;

export const timelineCommand: Command = withConsistency({
  name: 'timeline',
  summary: 'show what happened in the cluster, and when',
  description:
    'Shows the changes per minute, elections, restarts, deletions, rollouts, and writes that bypassed the API server.',
  operands: '',
  isListing: () => true,
  flags: [
    {
      name: 'since',
      type: 'string',
      placeholder: 'TIME',
      description:
        'begin at this time or revision: 6h (ago), 02:30, 2026-11-21T10:32:00Z, 28900112 (default: as early as the history allows)',
    },
    {
      name: 'limit',
      type: 'string',
      placeholder: 'N',
      description: `show only the N most important events, or 0 for all events (default ${marksMaxDefault}); JSON always has all events`,
    },
    formatFlag,
    fileFlag,
    identityFlag,
    pastBackupsFlag,
    ...keyringFlags,
  ],
  examples: {
    'etcdscope timeline --since 6h': "show the last six hours, for a post-mortem; run it on a member's host",
    'etcdscope timeline --file ./etcd-data -w json':
      'print all that the WAL in a copied data directory shows, with the changes of each minute',
  },
  async run(invocation) {
    const { flags, io } = invocation;
    const since = parseTimeFlag(flags, 'since', io.now());
    const marksMax = parseCountFlag(flags, 'limit', marksMaxDefault) || Number.POSITIVE_INFINITY;
    const printer = createPrinter(invocation);
    return withClient({ ...invocation, canReadFile: true }, async (client, target) => {
      const timeline = await readCommandTimeline(since, client, target, io);
      const findings = runRule(bypassRule, timeline);
      const commandFlags = addPastFlags(target.commandFlags, flags);
      const { columns } = io.stdout;
      const view = { findings, commandFlags, marksMax, columns, isAscii: drawsAsciiOnly(io.env) };
      await printer.print({
        json: () => timelineJson(timeline, findings, commandFlags),
        text: () => formatStory(timeline, { ...view, hasSince: since !== undefined }),
        table: () => listStoryRows(timeline, view),
      });
      return 0;
    });
  },
});
