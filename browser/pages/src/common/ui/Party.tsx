import { formatAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useAwaitedStallName } from '../stall-name.js';
import { useText } from '../text.js';
import { Icon } from './Icon.js';

export function Address({ address, short }: { address: Uint8Array; short?: boolean }): VNode {
  const text = formatAddress(address);
  return <span class="address mono">{short ? `${text.slice(0, 9)}…${text.slice(-6)}` : text}</span>;
}

/**
 * The other side of a payment: a stall's name if the operator has signed it, and otherwise the
 * address with a warning, so that a swapped sticker is noticed. `plain` omits the warning.
 */
export function Party({ address, plain }: { address: Uint8Array; plain?: boolean }): VNode {
  const t = useText();
  const name = useAwaitedStallName(address, !plain);
  return (
    <div class="party">
      {name !== undefined && <bdi class="party-name">{name}</bdi>}
      {(name !== undefined || !plain) && (
        <span class={name === undefined ? 'badge tone-warning' : 'badge tone-success'}>
          <Icon name={name === undefined ? 'alert' : 'shield'} />
          {name === undefined ? t.unverified : t.verified}
        </span>
      )}
      <Address address={address} short={name !== undefined} />
    </div>
  );
}
