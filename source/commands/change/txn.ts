import { addAbortSignal } from 'node:stream';
import { ExpectedError } from '../../../node-core/shared/expected-error.js';
import { EncodingError } from '../../../node-core/shared/text-file.js';
import type { TxnResponse } from '../../../proto/generated/etcdserverpb.js';
import { draftTxn, hasWrites, listDeletedRanges } from '../../actions/keys/txn-plan.js';
import { maskText } from '../../base/credentials/mask-text.js';
import { classifyKey } from '../../base/credentials/names.js';
import { formatNumber } from '../../base/text/quantities.js';
import { safeText } from '../../base/text/safe-text.js';
import type { EtcdClient } from '../../etcd/client/api.js';
import { probeOperations } from '../../etcd/client/probe-operations.js';
import { readTxn } from '../../etcd/txn-text/read-txn.js';
import { RequestTextError } from '../../etcd/txn-text/text-error.js';
import { isSecretKey } from '../../kubernetes/codec/registry-key.js';
import { renderForCaller } from '../../messages/caller.js';
import { message, setting } from '../../messages/message.js';
import { confirmAndRunDraft } from '../aliases/run-with-plan.js';
import { loadPrinter } from '../etcdctl/printers/load-printer.js';
import { writeOutput } from '../etcdctl/printers/output.js';
import { maskedValue } from '../read/get-printer.js';
import { type Command, type Invocation, parseTextFlag, UsageError } from '../shared/command.js';
import { withClient } from '../shared/connection.js';
import { etcdctlFormatFlag, etcdctlFormats } from '../shared/output/format.js';
import { write } from '../shared/output/write.js';
import { allKeysFlag, requireNamedKeys } from './all-keys.js';
import { bypassFlag, withKeysPorts } from './many-keys.js';
import { gateFlags } from './run-maintenance.js';
import { mayShowValues } from './value-gate.js';

export const txnCommand: Command = {
  name: 'txn',
  summary: "run a transaction written in etcdctl's syntax",
  description:
    "If the transaction can write, etcdscope shows a plan and asks for confirmation. The input can have up to 64 MiB, and as many operations as etcd's --max-txn-ops allows.",
  operands: '',
  flags: [
    {
      name: 'interactive',
      short: 'i',
      type: 'boolean',
      description:
        'prompt for comparisons, requests on success, and requests on failure; an empty line ends each part',
    },
    allKeysFlag,
    bypassFlag,
    {
      name: 'show-secrets',
      type: 'boolean',
      description: 'also print the contents of Secrets on a terminal',
    },
    ...gateFlags.filter(({ type }) => type === 'boolean'),
    { ...etcdctlFormatFlag, choices: ['simple', 'json', ...etcdctlFormats] },
  ],
  examples: {
    'etcdscope txn --yes < swap.txt':
      'run a file that has comparisons such as mod("k") = "7", an empty line, requests such as put k v, and two empty lines',
  },
  run: (invocation) =>
    withClient(invocation, async (client, target) => {
      const { flags, io } = invocation;
      const request = await readRequest(client, invocation);
      const send = async (): Promise<TxnResponse> => {
        response = await client.kv.txn(request);
        return response;
      };
      let response: TxnResponse | undefined;
      if (hasWrites(request)) {
        requireNamedKeys(
          listDeletedRanges(request).map(({ from }) => from),
          invocation,
        );
        const draft = await withKeysPorts(client, target, io, (ports) =>
          draftTxn(
            ports,
            request,
            { bypasses: flags.has('bypass-kubernetes'), isPrompted: !flags.has('yes') },
            send,
          ),
        );
        if ('reason' in draft) {
          throw new ExpectedError(
            `${renderForCaller(draft.reason)}${draft.mayBypass ? ' To change keys anyway, add --bypass-kubernetes.' : ''}`,
          );
        }
        await confirmAndRunDraft(client, target, draft, invocation);
      } else {
        await send();
      }
      if (response !== undefined) {
        const printer = await loadPrinter(parseTextFlag(flags, 'write-out') ?? 'simple', {
          isHex: flags.has('hex'),
        });
        const isMasked = io.stdout.isTTY === true && !flags.has('show-secrets');
        await writeOutput(io.stdout, printer.txn(isMasked ? maskSecrets(response) : response));
      }
      return 0;
    }),
};

async function readRequest(client: EtcdClient, invocation: Invocation) {
  const { flags, io } = invocation;
  const prompts = flags.has('interactive') || io.stdin.isTTY === true;
  const chunks = addAbortSignal(io.signal, io.stdin).iterator({ destroyOnReturn: false });
  try {
    return await readTxn(chunks, {
      prompt: (text) => prompts && write(io.stderr, `${text}\n`),
      requireOperations: (count) => requireOperations(client, count, io.signal),
    });
  } catch (error) {
    if (error instanceof EncodingError) {
      throw new UsageError(`the transaction cannot be read: ${error.message}`);
    }
    if (!(error instanceof RequestTextError)) {
      throw error;
    }
    throw new UsageError(explainWrongText(error, invocation));
  } finally {
    // The confirmation reads the same terminal.
    await chunks.return?.();
  }
}

async function requireOperations(client: EtcdClient, count: number, signal: AbortSignal): Promise<void> {
  const refusal = await probeOperations(client, count, { signal, unexplained: true });
  if (refusal === undefined) {
    return;
  }
  const limit = setting(refusal.kind === 'too-large' ? 'max-request-bytes' : 'max-txn-ops');
  throw new ExpectedError(
    renderForCaller(
      message`a transaction of ${formatNumber(count)} or more operations would exceed the member's ${limit}: send fewer at once, or raise that limit`,
    ),
  );
}

function explainWrongText({ message: text, lineNumber }: RequestTextError, invocation: Invocation): string {
  if (text === 'EOF') {
    return 'the transaction is incomplete: end each of its three parts with an empty line';
  }
  if (lineNumber === undefined || mayShowValues(invocation)) {
    return safeText(cutAfterSecretKey(text));
  }
  // etcdctl's messages quote the line after a colon, or in parentheses.
  const [problem = ''] = text.split(/:| \(/u);
  return `line ${formatNumber(lineNumber)} of the transaction: ${safeText(problem)}; --dry-run quotes the line`;
}

/** The message quotes the wrong line, in which the value follows the key. */
function cutAfterSecretKey(text: string): string {
  const key = [...text.matchAll(/[^\s"'`]+/g)].find(
    ([word]) => isSecretKey(word) || classifyKey(word) !== undefined,
  );
  return key === undefined ? maskText(text) : `${text.slice(0, key.index)}${key[0]} (the rest is masked)`;
}

function maskSecrets(response: TxnResponse): TxnResponse {
  const responses = response.responses.map(
    ({ responseRange: range, responsePut: put, responseDeleteRange: del }) => ({
      responseRange: range && { ...range, kvs: range.kvs.map(maskedValue) },
      responsePut: put && { ...put, prevKv: put.prevKv && maskedValue(put.prevKv) },
      responseDeleteRange: del && { ...del, prevKvs: del.prevKvs.map(maskedValue) },
      responseTxn: undefined,
    }),
  );
  return { ...response, responses };
}
