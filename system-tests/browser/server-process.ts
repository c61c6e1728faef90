import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** MESHPAY_LAUNCHER runs the tests against an installed package instead of this checkout. */
export const LAUNCHER =
  process.env.MESHPAY_LAUNCHER ?? fileURLToPath(new URL('../../meshpay', import.meta.url));

const POLL_MILLIS = 50;
const TIMEOUT_MILLIS = 120_000;

/** These servers live for minutes and do little, so they should start fast and stay small. */
const SERVER_JVM = '-XX:-UseZGC -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx256m';

/** The authorities' class archive fits only a JVM without compressed pointers. */
const AUTHORITY_JVM = `${SERVER_JVM} -XX:-UseCompressedOops`;

/** Runs a `meshpay` command with `--json`, and returns its result. */
export async function meshpay<T = Record<string, unknown>>(...words: string[]): Promise<T> {
  const { stdout } = await promisify(execFile)(LAUNCHER, [...words, '--json']);
  return JSON.parse(stdout) as T;
}

/** Polls a condition, and fails after two minutes. */
export async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MILLIS;
  while (!(await holds())) {
    if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`);
    await delay(POLL_MILLIS);
  }
}

/** An authority, gateway or web node, which a test can kill and start again. */
export class ServerProcess {
  private child: ChildProcess | undefined;

  /** The launcher for the next start. */
  launcher = LAUNCHER;

  /** @param statusUrl the base URL of its /ready, /status and /metrics */
  constructor(
    private readonly command: string,
    readonly config: string,
    readonly statusUrl: string,
  ) {}

  get isRunning(): boolean {
    return this.child?.exitCode === null && this.child.signalCode === null;
  }

  /** Starts the process unless it is running, and waits until this status page answers with 200. */
  async start(probe: '/ready' | '/health' = '/ready'): Promise<void> {
    const log = `${this.config}.log`;
    if (!this.isRunning) {
      const output = openSync(log, 'a');
      const jvm = this.command === 'authority' ? AUTHORITY_JVM : SERVER_JVM;
      this.child = spawn(this.launcher, [this.command, 'run', '--config', this.config], {
        stdio: ['ignore', output, output],
        env: { ...process.env, MESHPAY_OPTS: jvm },
      });
      closeSync(output);
    }
    await until(`${this.config} to be ready`, async () => {
      if (!this.isRunning) throw new Error(`${this.command} ended:\n${readFileSync(log, 'utf8')}`);
      const response = await fetch(`${this.statusUrl}${probe}`).catch(() => undefined);
      await response?.arrayBuffer();
      return response?.ok === true;
    });
  }

  /** A stopped process keeps its connections open, and answers nothing until it is continued. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.child?.kill(name);
  }

  /** Sends the signal, and waits until the process has ended. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    if (this.child && this.isRunning) {
      const ended = once(this.child, 'exit');
      this.child.kill(signal);
      await ended;
    }
  }
}
