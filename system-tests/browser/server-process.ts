import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** MESHPAY_LAUNCHER runs the tests against an installed package instead of this checkout. */
export const LAUNCHER =
  process.env.MESHPAY_LAUNCHER ?? fileURLToPath(new URL('../../meshpay', import.meta.url));

const POLL_MILLIS = 50;
/** Six processes start at once, and each probe takes CPU time from them. */
const START_POLL_MILLIS = 250;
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
export async function until(
  what: string,
  holds: () => Promise<boolean>,
  pollMillis = POLL_MILLIS,
): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MILLIS;
  while (!(await holds())) {
    if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`);
    await delay(pollMillis);
  }
}

/** TOML settings by names such as `privacy.reads`. `undefined` removes one. */
export type Settings = Record<string, string | number | boolean | undefined>;

/** Splits a TOML file into the text before a setting's line, that line, and the rest. */
function locate(toml: string, name: string): [string, string, string] {
  const [key, table] = name.split('.').reverse();
  if (table && !toml.includes(`\n[${table}]`)) toml += `\n[${table}]\n`;
  const start = table ? toml.indexOf('\n', toml.indexOf(`\n[${table}]`) + 1) + 1 : 0;
  const [, before = '', line = ''] =
    new RegExp(`^((?:(?!\\[).*\\n)*?)(${key} = .*\\n)`).exec(toml.slice(start)) ?? [];
  const at = start + before.length;
  return [toml.slice(0, at), line, toml.slice(at + line.length)];
}

/** An authority, gateway or web node, which a test can kill and start again. */
export class ServerProcess {
  private child: ChildProcess | undefined;

  /** The base URL of its /ready, /status and /metrics. */
  readonly statusUrl: string;

  /** @param launcher for the next start */
  constructor(
    private readonly command: string,
    readonly config: string,
    public launcher = LAUNCHER,
  ) {
    this.statusUrl = `http://127.0.0.1:${this.setting(command === 'web' ? 'status.port' : 'http.port')}`;
    // Vector code is slow without the optimizing compiler, and a small map is created faster.
    if (command === 'authority')
      this.edit({ 'verifier.name': 'accp', 'limits.accountsMax': 20_000 });
  }

  /** Reads a setting whose value has no spaces. */
  setting(name: string): string {
    const value = / = "?([^"\s]+)/.exec(locate(readFileSync(this.config, 'utf8'), name)[1])?.[1];
    if (value === undefined) throw new Error(`${this.config} has no ${name}`);
    return value;
  }

  /** Changes settings for the next start. */
  edit(settings: Settings): void {
    for (const [name, value] of Object.entries(settings)) {
      const [before, , after] = locate(readFileSync(this.config, 'utf8'), name);
      const line = `${name.split('.').pop()} = ${JSON.stringify(value)}\n`;
      writeFileSync(this.config, before + (value === undefined ? '' : line) + after);
    }
  }

  /** The launcher of the last start. Two builds can report the same version. */
  get startedWith(): string | undefined {
    return this.child?.spawnfile;
  }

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
    await until(
      `${this.config} to be ready`,
      async () => {
        if (!this.isRunning)
          throw new Error(`${this.command} ended:\n${readFileSync(log, 'utf8')}`);
        const response = await fetch(`${this.statusUrl}${probe}`).catch(() => undefined);
        await response?.arrayBuffer();
        return response?.ok === true;
      },
      START_POLL_MILLIS,
    );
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
