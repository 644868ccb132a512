import type { EtcdClient } from '../../etcd/client/api.js';
import { type ExamineOptions, examine } from '../../triage/examine.js';
import type { Examined } from '../../triage/result/diagnosis.js';
import type { Invocation } from '../shared/command.js';
import { type ConnectionTarget, openClient } from '../shared/connection.js';
import { withProgress } from '../shared/progress.js';
import { openRegistry } from './open-registry.js';
import { prepareRecall } from './recall.js';

export interface Examination extends ExamineOptions {
  readonly client: EtcdClient;
  readonly target: ConnectionTarget;
  readonly invocation: Invocation;
}

/** Runs `examine` with the connection, the flags and the terminal of a command. */
export function examineCluster({ client, target, invocation, ...options }: Examination): Promise<Examined> {
  const { io } = invocation;
  return examine(options, {
    ...target,
    client,
    environment: io.env,
    signal: io.signal,
    nowMs: io.now,
    openClient: (scale) =>
      openClient({
        ...target.options,
        commandTimeoutMs: scale * target.options.commandTimeoutMs,
        dialTimeoutMs: scale * target.options.dialTimeoutMs,
      }),
    openRegistry: (reader, depth, signal) =>
      openRegistry(reader, target, { ...invocation, io: { ...io, signal } }, depth),
    prepareRecall: (reader) => target.readHost && prepareRecall(reader, target, invocation),
    withProgress: (work) => withProgress(io, ({ onProgress }) => work(onProgress)),
  });
}
