import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { CHECKOUT_LAUNCHER, type HostedCommand, LAUNCHER, startHosted } from './server-host.js';

const POLL_MILLIS = 50;
/** Several servers start at once, and each probe takes CPU time from them. */
const START_POLL_MILLIS = 100;
const TIMEOUT_MILLIS = 120_000;

/** These servers live for minutes and do little, so they should start fast and stay small. */
const SERVER_JVM = '-XX:-UseZGC -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx256m';

/** The authorities' class archive fits only a JVM without compressed pointers. */
const AUTHORITY_JVM = `${SERVER_JVM} -XX:-UseCompressedOops`;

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

/**
 * An authority, gateway or web node, which a test can stop and start again. It runs in the worker's
 * JVM, unless it belongs to another installation or a test needs to send it a signal.
 */
export class Server {
  private hosted: HostedCommand | undefined;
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

  /** The launcher of the last process. Two builds can report the same version. */
  get startedWith(): string | undefined {
    return this.child?.spawnfile;
  }

  get isRunning(): boolean {
    return this.hosted !== undefined || this.isProcess;
  }

  private get isProcess(): boolean {
    return this.child?.exitCode === null && this.child.signalCode === null;
  }

  private get words(): string[] {
    return [this.command, 'run', '--config', this.config];
  }

  private get log(): string {
    return `${this.config}.log`;
  }

  /** Starts the server unless it is running, and waits until this status page answers with 200. */
  async start(probe: '/ready' | '/health' = '/ready'): Promise<void> {
    if (!this.isRunning) {
      if (this.launcher === CHECKOUT_LAUNCHER) await this.host();
      else this.spawn();
    }
    await until(
      `${this.config} to be ready`,
      async () => {
        if (!this.isRunning)
          throw new Error(`${this.command} ended:\n${readFileSync(this.log, 'utf8')}`);
        const response = await fetch(`${this.statusUrl}${probe}`).catch(() => undefined);
        await response?.arrayBuffer();
        return response?.ok === true;
      },
      START_POLL_MILLIS,
    );
  }

  /** Restarts the server as a process, unless it is one. It stays one until it ends. */
  async becomeProcess(): Promise<void> {
    if (this.isProcess) return;
    await this.stop();
    this.spawn();
  }

  private async host(): Promise<void> {
    this.hosted = await startHosted(this.words);
    void this.hosted.ended.then(({ out, err }) => {
      this.hosted = undefined;
      writeFileSync(this.log, out + err, { flag: 'a' });
    });
  }

  private spawn(): void {
    const output = openSync(this.log, 'a');
    const jvm = this.command === 'authority' ? AUTHORITY_JVM : SERVER_JVM;
    this.child = spawn(this.launcher, this.words, {
      stdio: ['ignore', output, output],
      env: { ...process.env, MESHPAY_OPTS: jvm },
    });
    closeSync(output);
  }

  /** A stopped process keeps its connections open, and answers nothing until it is continued. */
  signal(name: 'SIGSTOP' | 'SIGCONT'): void {
    this.requireProcess().kill(name);
  }

  /** Sends the signal to the process, and waits until it has ended. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const child = this.requireProcess();
    const ended = once(child, 'exit');
    child.kill(signal);
    await ended;
  }

  /** Ends the server in the quickest way, if it is running. */
  async stop(): Promise<void> {
    if (this.isProcess) await this.kill();
    this.hosted?.stop();
    await this.hosted?.ended;
  }

  private requireProcess(): ChildProcess {
    if (this.child && this.isProcess) return this.child;
    throw new Error(`${this.config} is not a running process: call site.runAsProcesses first`);
  }
}
