// Stands in for the cameras: each of the two devices reads the code that the other one shows.
import type { Committee } from '@meshpay/client';
import { codeIn } from '../wallet/waiting-link.js';

const SCAN_MILLIS = 150;

/**
 * Opens each payment code of the till in the wallet, which still asks before it pays. Shows the
 * wallet's address to a till that waits for one, as it does to pay out a deposit.
 *
 * @returns the function that stops it
 */
export function startScanning(
  till: HTMLIFrameElement,
  wallet: HTMLIFrameElement,
  committee: Committee,
  onSale: () => void,
): () => void {
  function shown(frame: HTMLIFrameElement, kind: string): string | undefined {
    const text = frame.contentDocument?.querySelector<SVGElement>('.qr')?.dataset.text;
    return text && codeIn(text, committee)?.kind === kind ? text : undefined;
  }

  let lastRequest: string | undefined;
  let lastAddress: string | undefined;
  const timer = setInterval(() => {
    const request = shown(till, 'request');
    if (request && request !== lastRequest) {
      wallet.contentWindow?.location.replace(`/${new URL(request).hash}`);
      onSale();
    }
    lastRequest = request;

    const reader = till.contentDocument?.querySelector('.code-reader:not(.code-reader-compact)');
    const address = reader ? shown(wallet, 'address') : undefined;
    if (address && address !== lastAddress) {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', address);
      reader?.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
    }
    lastAddress = address;
  }, SCAN_MILLIS);
  return () => clearInterval(timer);
}
