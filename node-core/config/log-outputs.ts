import { closeSync, openSync, writeSync } from 'node:fs';
import { errorMessage } from '../shared/error-message.js';
import { ConfigError } from './errors.js';

/** The destinations of log lines. */
export interface LogOutputs {
  write(line: string): void;
  close(): void;
}

/** The output streams of this process. */
export interface LogStreams {
  readonly stdout: Pick<LogOutputs, 'write'>;
  readonly stderr: Pick<LogOutputs, 'write'>;
}

const journal = 'systemd/journal';

/**
 * Opens the destinations in `--log-outputs`: `default` or `stderr`, `stdout`, or files. Lines are appended to
 * files, which only their owner can read. systemd's journal reads stderr.
 * @throws ConfigError
 */
export function openLogOutputs(names: readonly string[], streams: LogStreams): LogOutputs {
  const files: number[] = [];
  const writers = names.map((name) => {
    switch (name) {
      case 'default':
      case 'stderr':
      case journal:
        return (line: string) => streams.stderr.write(line);
      case 'stdout':
        return (line: string) => streams.stdout.write(line);
      default: {
        const file = openFile(name);
        files.push(file);
        return (line: string) => appendLine(file, line);
      }
    }
  });
  return {
    write: (line) => {
      for (const write of writers) {
        write(line);
      }
    },
    close: () => files.splice(0).forEach(closeSync),
  };
}

function openFile(path: string): number {
  try {
    return openSync(path, 'a', 0o600);
  } catch (error) {
    const reason = errorMessage(error);
    throw new ConfigError(`--log-outputs: cannot open ${path}: ${reason}`);
  }
}

/** Ignores errors: a member must not stop because the disk of its log is full. */
function appendLine(file: number, line: string): void {
  try {
    writeSync(file, line);
  } catch {
    // There is no other place to report the error.
  }
}
