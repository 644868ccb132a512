import type { ServerProcess } from './server-process.js';

export interface ToolResult {
  readonly code: number;
  readonly output: string;
}

/** The stand-in that runs etcd on one host: the kubelet or systemd. */
export interface Supervisor {
  readonly process: ServerProcess | undefined;
  /** The output of all runs of etcd. */
  readonly output: string;
  /** True if it starts a crashed etcd again by itself, after some minutes. */
  readonly retriesForever: boolean;
  /** True until a restart that the operator has asked for has ended the old process. */
  readonly isRestarting: boolean;
  /** Makes the next start fail. */
  willFailOnce: boolean;
  /** Starts etcd as after a boot, without waiting for it. */
  boot(): void;
  /** Starts etcd as an administrator would, without waiting for it. */
  start(): Promise<void>;
  /** Ends the pause before the next restart of a failed etcd. Returns false if no restart is due. */
  endBackOff(): boolean;
  /** Stops etcd as an administrator would. */
  stop(): Promise<void>;
  /** Kills etcd, which then stays down until somebody starts it. */
  crash(): Promise<void>;
  /** Runs `systemctl`, `journalctl` or `crictl`. Undefined if the stand-in does not have the command. */
  runTool(tool: string, args: readonly string[]): Promise<ToolResult | undefined>;
}

export const succeed = (output = ''): ToolResult => ({ code: 0, output });
