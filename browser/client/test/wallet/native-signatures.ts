// Makes the wallet's simulations sign and verify with OpenSSL, because Ed25519 in JavaScript takes
// most of their time. The tests in ../protocol, and all tests with MESHPAY_ROUNDS=full, use the
// client's own code.
import { type KeyObject, createPrivateKey, createPublicKey, sign, verify } from 'node:crypto';
import { vi } from 'vitest';

vi.mock(import('../../src/protocol/signature.js'), async (importOriginal) => {
  const original = await importOriginal();
  const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url');
  const jwk = (key: Uint8Array) => ({ kty: 'OKP', crv: 'Ed25519', x: base64(key) });

  const privateKeys = new WeakMap<object, KeyObject>();
  original.SigningKey.prototype.sign = function (message) {
    const key =
      privateKeys.get(this) ??
      createPrivateKey({ format: 'jwk', key: { ...jwk(this.publicKey), d: base64(this.seed) } });
    privateKeys.set(this, key);
    return new Uint8Array(sign(null, message, key));
  };

  const results = new Map<string, boolean>();
  const verifyNatively: typeof original.verify = (key, message, signature) => {
    const entry = [key, message, signature].map(base64).join();
    const isValid =
      results.get(entry) ??
      verify(null, message, createPublicKey({ format: 'jwk', key: jwk(key) }), signature);
    results.set(entry, isValid);
    return isValid;
  };
  return { ...original, verify: verifyNatively, verifyCached: verifyNatively };
});
