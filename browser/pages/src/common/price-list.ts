// A stall's price list, which the gateway signs for its tills (docs/spec/encoding.md, PRICE_LIST).
import { type Committee, concatBytes, fromHex, utf8ToBytes, verify } from '@meshpay/client';

export interface Product {
  readonly name: string;
  readonly price: bigint;
  /** Is charged on top of the price, for each piece. */
  readonly deposit: bigint;
}

/** The gateway's `ProductColours`, in the order in which categories without a colour get them. */
export const COLOURS = [
  'yellow',
  'red',
  'blue',
  'purple',
  'orange',
  'teal',
  'pink',
  'brown',
  'green',
  'grey',
] as const;
export type Colour = (typeof COLOURS)[number];

/** The category and the colour are not signed, and decide only how the button looks. */
export interface ListedProduct extends Product {
  readonly category?: string;
  readonly colour?: Colour;
}

export interface PriceList {
  readonly revision: number;
  readonly products: readonly ListedProduct[];
}

interface SignedPriceList {
  readonly revision: number;
  readonly products: readonly {
    name: string;
    priceUnits: string;
    depositUnits: string;
    category?: unknown;
    colour?: unknown;
  }[];
  readonly gateway: number;
  readonly signature: string;
}

const NAME_BYTES_MAX = 64;
const DEPOSIT_RETURN_ID = /^.{14}8.{6}63-757073.{4}00$/;

/** Returns the list, unless it is damaged, forged or signed for another stall. */
export function verifyPriceList(
  committee: Committee,
  stall: Uint8Array,
  json: unknown,
): PriceList | undefined {
  try {
    const signed = json as SignedPriceList;
    const gateway = committee.gateways[signed.gateway];
    // The thief of a revoked key could sign any price.
    if (!gateway || gateway.retired || !Number.isInteger(signed.revision)) return undefined;
    const products = signed.products.map(
      ({ name, priceUnits, depositUnits, category, colour }) => ({
        name,
        price: BigInt(priceUnits),
        deposit: BigInt(depositUnits),
        category: typeof category === 'string' ? category : undefined,
        colour: COLOURS.find((each) => each === colour),
      }),
    );
    const body = concatBytes(stall, i64(BigInt(signed.revision)), ...products.map(encode));
    return verify(gateway.key, committee.signedMessage('prices', body), fromHex(signed.signature))
      ? { revision: signed.revision, products }
      : undefined;
  } catch {
    // A field is missing, or has another type or range.
    return undefined;
  }
}

/** Whether a stall's transfer with this order id pays out returned deposits. */
export const isDepositReturn = (orderId: string): boolean => DEPOSIT_RETURN_ID.test(orderId);

function encode({ name, price, deposit }: Product): Uint8Array {
  const text = utf8ToBytes(name);
  if (text.length > NAME_BYTES_MAX) throw new RangeError('the name is too long');
  return concatBytes(i64(price), i64(deposit), Uint8Array.of(text.length), text);
}

function i64(value: bigint): Uint8Array {
  if (BigInt.asUintN(63, value) !== value) throw new RangeError('the number is out of range');
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigInt64(0, value, true);
  return bytes;
}
