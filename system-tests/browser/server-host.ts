// The JVM in which a worker runs its sites' servers and commands. ServerHost.java describes the protocol.
import { execFile, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const inCheckout = (path: string): string =>
  fileURLToPath(new URL(`../../${path}`, import.meta.url));

export const CHECKOUT_LAUNCHER = inCheckout('meshpay');

/** MESHPAY_LAUNCHER runs the tests against an installed package instead of this checkout. */
export const LAUNCHER = process.env.MESHPAY_LAUNCHER ?? CHECKOUT_LAUNCHER;

const HOST_SOURCE = 'system-tests/src/test/java/io/meshpay/system/harness/ServerHost.java';

export type CommandResult = Readonly<{ exitCode: number; out: string; err: string }>;

export interface HostedCommand {
  readonly ended: Promise<CommandResult>;
  /** Asks a server to stop, as SIGTERM does. */
  stop(): void;
}

class ServerHost {
  private readonly running = new Map<number, (result: CommandResult) => void>();
  private readonly requests: Writable;
  private lastId = 0;
  private failure: CommandResult | undefined;

  constructor(javaHome: string) {
    const jvm = spawn(
      `${javaHome}/bin/java`,
      [
        `@${inCheckout('.mvn/meshpay.jvmargs')}`,
        `@${inCheckout('.mvn/short-tests.jvmargs')}`,
        '-Xmx1g',
        '-Dmeshpay.log.level=ERROR',
        `-Dmeshpay.home=${inCheckout('.')}`,
        `--class-path=${inCheckout('cli/target/lib')}/*`,
        inCheckout(HOST_SOURCE),
      ],
      { stdio: ['pipe', 'pipe', 'inherit'], env: { ...process.env, LC_ALL: 'C.UTF-8' } },
    );
    this.requests = jvm.stdin.on('error', () => undefined); // The exit handler reports it.
    createInterface(jvm.stdout).on('line', (line) => {
      const { id, ...result } = JSON.parse(line) as CommandResult & { id: number };
      this.running.get(id)?.(result);
      this.running.delete(id);
    });
    jvm.on('exit', (code, signal) => {
      const failure = { exitCode: 1, out: '', err: `ServerHost ended with ${code ?? signal}` };
      this.failure = failure;
      this.running.forEach((resolve) => resolve(failure));
    });
  }

  run(words: string[]): HostedCommand {
    const id = ++this.lastId;
    const send = (request: object): void =>
      void this.requests.write(`${JSON.stringify(request)}\n`);
    const ended = new Promise<CommandResult>((resolve) =>
      this.failure ? resolve(this.failure) : this.running.set(id, resolve),
    );
    send({ id, words });
    return { ended, stop: () => send({ id }) };
  }
}

/** Asks the launcher, which finds a JDK 25 and rebuilds a checkout whose sources have changed. */
async function findJavaHome(): Promise<string> {
  const env = { ...process.env, MESHPAY_OPTS: '-XshowSettings:properties -version' };
  const { stderr } = await promisify(execFile)(CHECKOUT_LAUNCHER, [], { env });
  const home = /^ *java\.home = (.+)$/m.exec(stderr)?.[1];
  if (!home) throw new Error(`the launcher's JVM did not print java.home:\n${stderr}`);
  return home;
}

let host: Promise<ServerHost> | undefined;

/** Starts a command of this checkout in the worker's JVM, which ends with the worker. */
export async function startHosted(words: string[]): Promise<HostedCommand> {
  host ??= findJavaHome().then((home) => new ServerHost(home));
  return (await host).run(words);
}

/** Runs a command that must succeed. Only another installation than this checkout needs a process. */
export async function runCommand(words: string[], launcher = LAUNCHER): Promise<string> {
  if (launcher !== CHECKOUT_LAUNCHER) return (await promisify(execFile)(launcher, words)).stdout;
  const { exitCode, out, err } = await (await startHosted(words)).ended;
  if (exitCode !== 0) throw new Error(`${words.join(' ')} ended with ${exitCode}:\n${out}${err}`);
  return out;
}

/** Runs a `meshpay` command with `--json`, and returns its result. */
export async function meshpay<T = Record<string, unknown>>(...words: string[]): Promise<T> {
  return JSON.parse(await runCommand([...words, '--json'])) as T;
}
