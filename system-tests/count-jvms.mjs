// Appends a line to $MESHPAY_BUDGET_LOG for each JVM that starts below the parent of this process,
// until it is stopped. It polls /proc, because JVMs are also started by the product, by Maven and in
// a chroot. A MeshPay command lives for several intervals; a JVM that does nothing can be missed.
import { appendFileSync, readFileSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { env, ppid } from 'node:process';
import { setInterval } from 'node:timers';

const POLL_MILLIS = 100;
const JDK_TOOLS = new Set(['java', 'javac', 'jlink', 'keytool']);
const MAIN_CLASS = /^io\.meshpay\.|^org\.codehaus\.|\.java$|surefirebooter/;

/**
 * The processes that have been seen. A descendant is watched until it has a second thread: before
 * that, the launcher can still become a JVM by exec, and a JVM's child still has the JVM's name.
 * @type {Map<number, 'unrelated' | 'watched' | 'settled'>}
 */
const processes = new Map([[ppid, 'watched']]);

/**
 * Returns a file of a process, or an empty string if the process has ended.
 * @param {number} pid
 * @param {string} name
 * @returns {string}
 */
function read(pid, name) {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Classifies a process after its ancestors, and counts it if it has become a JVM.
 * @param {number} pid
 * @returns {void}
 */
function inspect(pid) {
  // These are the fields 2, 4 and 20 of proc_pid_stat(5).
  const [, name = '', parent = '0', threads = '0'] =
    /\((.*)\) \S (\d+)(?: \S+){15} (\d+)/s.exec(read(pid, 'stat')) ?? [];
  if (!processes.has(pid)) {
    if (Number(parent) > 0 && !processes.has(Number(parent))) inspect(Number(parent));
    const isRelated = (processes.get(Number(parent)) ?? 'unrelated') !== 'unrelated';
    processes.set(pid, isRelated ? 'watched' : 'unrelated');
  }
  if (processes.get(pid) !== 'watched' || Number(threads) < 2) return;
  processes.set(pid, 'settled');
  if (!JDK_TOOLS.has(name)) return;
  const words = read(pid, 'cmdline').split('\0');
  const main = words.findIndex((word) => MAIN_CLASS.test(word));
  const command = main < 0 ? [name] : words.slice(main, main + 3).map((word) => basename(word));
  appendFileSync(env.MESHPAY_BUDGET_LOG ?? '/dev/stdout', `jvm\t${command.join(' ')}\n`);
}

setInterval(() => {
  const alive = new Set(readdirSync('/proc').map(Number).filter(Boolean));
  for (const pid of processes.keys()) if (!alive.has(pid)) processes.delete(pid);
  for (const pid of alive) if ((processes.get(pid) ?? 'watched') === 'watched') inspect(pid);
}, POLL_MILLIS);
