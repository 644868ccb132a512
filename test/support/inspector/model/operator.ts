import assert from 'node:assert/strict';
import { setTimeout as pause, setImmediate as turn } from 'node:timers/promises';
import type { EtcdClient } from '../../../../source/etcd/client/api.js';
import { createEtcdClient } from '../../../../source/etcd/client/client.js';
import { effectRunners } from '../../../../source/inspector/app/effect-runners.js';
import { type OpenInspector, openInspector } from '../../../../source/inspector/app/run.js';
import type { Interruption } from '../../../../source/inspector/app/terminal/terminal.js';
import { afterTimeout } from '../../timeouts.js';
import { FakeClock } from '../fake-clock.js';
import { FakeTerminal } from '../fake-terminal.js';

const clusterName = 'prod-a';
/** The escape key has kitty's sequence, because Ink waits for more input after a lone escape byte. */
export const keys = { up: '\x1b[A', down: '\x1b[B', delete: '\x1b[3~', escape: '\x1b[27u', enter: '\r' };

const hourMs = 3_600_000;

/** The whole inspector with a real client. Their clock runs only while the operator waits, and then faster than real time. */
export class Operator {
  readonly client: EtcdClient;
  readonly #terminal = new FakeTerminal(120, 40);
  /** It starts in the future, because gRPC compares deadlines with the real time. */
  readonly #clock = new FakeClock(Date.now() + hourMs);
  readonly #inspector: OpenInspector;
  #interruption: Interruption | undefined;
  frame = '';

  constructor(endpoints: readonly string[], home: string) {
    const [clock, { stdin, stdout }] = [this.#clock, this.#terminal];
    const timeouts = { dialTimeoutMs: 60_000, commandTimeoutMs: 60_000 };
    const keepalive = { keepaliveTimeMs: hourMs, keepaliveTimeoutMs: hourMs };
    this.client = createEtcdClient(
      { endpoints, tls: undefined, user: undefined, ...timeouts, ...keepalive },
      clock,
    );
    const session = { client: this.client, contextName: clusterName, source: 'flags', writable: false };
    const environment = { XDG_STATE_HOME: home, XDG_CONFIG_HOME: home };
    this.#inspector = openInspector(
      { ...session, stdin, stdout, stderr: stdout, environment, clock, maxFps: 1 },
      (interruption) => {
        this.#interruption = interruption;
      },
    );
    this.#inspector.runtime.startEffects(effectRunners);
  }

  /** Sends the keys in one read, which costs one frame. */
  async press(...inputs: readonly string[]): Promise<void> {
    this.#terminal.stdin.write(inputs.join(''));
    await this.#draw();
  }

  command(line: string): Promise<void> {
    return this.press(`:${line}`, keys.enter);
  }

  /** Pastes the name, so that its letters cannot become shortcuts if the dialog has just closed. */
  confirm(): Promise<void> {
    return this.press(`\x1b[200~${clusterName}\x1b[201~`, keys.enter);
  }

  /** Lets time pass until `findFault` returns undefined. The clock slows down meanwhile, so that a busy machine keeps up. */
  async waitUntilRight(
    findFault: (frame: string) => string | undefined | Promise<string | undefined>,
    stepMaxMs = 1_000,
  ): Promise<void> {
    let isOverdue = false;
    const endWait = afterTimeout(() => {
      isOverdue = true;
    });
    try {
      for (let looks = 1; ; looks += 1) {
        const fault = await findFault(this.frame);
        if (fault === undefined) {
          return;
        }
        assert.ok(!isOverdue, fault);
        await this.advance(Math.min(stepMaxMs, 250 * looks), Math.min(1_000, 20 + 5 * looks ** 2));
      }
    } finally {
      endWait();
    }
  }

  see(pattern: RegExp): Promise<void> {
    return this.waitUntilRight((frame) => (pattern.test(frame) ? undefined : `the screen lacks ${pattern}`));
  }

  async advance(ms: number, realMs = 0): Promise<void> {
    const untilMs = this.#clock.nowMs() + ms;
    while (this.#clock.runNext(untilMs)) {
      await Promise.resolve();
    }
    await pause(realMs);
    await this.#draw();
  }

  async #draw(): Promise<void> {
    await turn();
    await this.#inspector.instance.waitUntilRenderFlush();
    await this.#terminal.flushed();
    assert.equal(this.#interruption, undefined);
    this.frame = this.#terminal.lines.join('\n');
  }

  async close(): Promise<void> {
    await this.#inspector.close();
    this.client.close();
    await this.#terminal.flushed();
    this.#terminal.dispose();
  }
}
