import { EtcdError } from '../../etcd/client/errors.js';
import { RequestTextError } from '../../etcd/txn-text/text-error.js';
import type { Cluster } from './cluster/cluster.js';
import { describeError, isLoginFailure } from './cluster/describe-error.js';
import { readSettings } from './cluster/settings.js';
import type { Call } from './command-line/command-table.js';
import { badArguments, ExitError, exitCodes } from './exit-error.js';
import { loadPrinter } from './printers/load-printer.js';
import { type Output, writeOutput, writeText } from './printers/output.js';
import type { Printer } from './printers/printer.js';

/** The means of a running command. */
export interface Context extends Call {
  readonly printer: Printer;
  /** True for the simple format, in which some commands print more than their response. */
  readonly isSimple: boolean;
  print(output: Output): Promise<void>;
  /** Prints a line that is the same in all formats. */
  say(text: string): Promise<void>;
  /** Prints a line on stderr. */
  warn(text: string): Promise<void>;
  /** Finds the cluster, once. It may ask for a password, and sends no request. */
  connect(): Promise<Cluster>;
}

export type Handler = (context: Context) => Promise<number | undefined> | Promise<void>;

export async function runHandler(handler: Handler, call: Call): Promise<number | undefined> {
  const { flags, io, path } = call;
  const format = flags.string('write-out');
  const isValueOnly = path[0] === 'get' && flags.bool('print-value-only');
  let cluster: Cluster | undefined;
  try {
    const exitCode = await handler({
      ...call,
      printer: addMask(await loadPrinter(format, { isHex: flags.bool('hex'), isValueOnly }), call),
      isSimple: format === 'simple',
      print: (output) => writeOutput(io.stdout, output),
      say: (text) => writeText(io.stdout, `${text}\n`),
      warn: (text) => writeText(io.stderr, `${text}\n`),
      connect: async () =>
        (cluster ??= new (await import('./cluster/cluster.js')).Cluster(await readSettings(call), call)),
    });
    return exitCode ?? undefined;
  } catch (error) {
    if (error instanceof EtcdError) {
      throw new ExitError(
        isLoginFailure(error) ? exitCodes.badConnection : exitCodes.error,
        describeError(error),
      );
    }
    throw error instanceof RequestTextError ? new ExitError(error.exitCode, error.message) : error;
  } finally {
    cluster?.close();
  }
}

/** `watch`, `lock` and `elect` print values with these two methods. */
function addMask(printer: Printer, { mask }: Call): Printer {
  return mask === undefined
    ? printer
    : {
        ...printer,
        get: (response) => printer.get({ ...response, kvs: response.kvs.map(mask) }),
        watch: ({ events, ...response }) =>
          printer.watch({
            ...response,
            events: events.map(({ type, kv, prevKv }) => ({
              type,
              kv: kv && mask(kv),
              prevKv: prevKv && mask(prevKv),
            })),
          }),
      };
}

/** Returns the first two operands. @throws ExitError with this message unless there are exactly `count` */
export function requireOperands(
  { operands }: Call,
  count: number,
  message: string,
): readonly [string, string] {
  if (operands.length !== count) {
    throw badArguments(message);
  }
  return [operands[0] ?? '', operands[1] ?? ''];
}
