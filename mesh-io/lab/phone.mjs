// The phone of scenarios/phone.sh: a wallet built on the TypeScript client.
//   node phone.mjs address                  creates the key and prints its address
//   node phone.mjs pay URL PAYEE AMOUNT     pays through the web node at URL
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  Committee,
  formatAddress,
  formatAmount,
  parseAmount,
  Relay,
  SigningKey,
  Wallet,
} from '@meshpay/client';
import { FileStore } from '@meshpay/client/node';
import WebSocket from 'ws';

// All of the lab's nodes share one core.
const TIMEOUT_MILLIS = 120_000;

const [command, url, payee, amount] = process.argv.slice(2);
const seedFile = `${import.meta.dirname}/seed`;

// A web node's first TLS handshake can take longer here than the 10 seconds for which fetch waits
// for a connection (connectTimeout in undici's Client), so the phone reloads, as its owner would.
async function loadSite() {
  const deadline = Date.now() + TIMEOUT_MILLIS;
  for (;;) {
    try {
      return await (await fetch(`${url}/site.json`)).json();
    } catch (error) {
      const isSlow = ['UND_ERR_CONNECT_TIMEOUT', 'ECONNRESET'].includes(error.cause?.code);
      if (!isSlow || Date.now() > deadline) throw error;
      console.error(`loading the page again after ${error.cause.code}`);
      await sleep(1000);
    }
  }
}

if (command === 'address') {
  const key = SigningKey.generate();
  writeFileSync(seedFile, key.seed, { flag: 'wx', mode: 0o600 });
  console.log(formatAddress(key.publicKey));
} else {
  const site = await loadSite();
  const committee = Committee.parse(site.committee);
  const relay = Relay.connect(`${url.replace('http', 'ws')}/relay`, { WebSocket });
  const store = new FileStore(`${import.meta.dirname}/wallet`);
  const wallet = new Wallet(committee, relay, store, SigningKey.fromSeed(readFileSync(seedFile)), {
    timeoutMillis: TIMEOUT_MILLIS,
  });
  const [token] = committee.tokens;
  const result = await wallet.pay({ to: payee, token, amount: parseAmount(amount, token) });
  const state = await wallet.state();
  const balance =
    state.status === 'known' ? formatAmount(state.balances[0].balance, token) : 'unknown';
  console.log(`${result.code ?? result.status}; the balance is ${balance}`);
  relay.close();
}
