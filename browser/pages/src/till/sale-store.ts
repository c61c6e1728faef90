import { type Account, PaymentRequest, toHex } from '@meshpay/client';
import { keyValues } from '../common/index.js';
import type { DayOf, WatchedDay } from './booking.js';
import type { Sale } from './ledger.js';

type SaleRecord = Omit<Sale, 'request'> & { readonly request: string };
type LastCard = Readonly<{ serial: string; orderId?: string }>;

/**
 * A stall's sales on this device. Whether a sale is paid is never stored: it follows from the
 * verified certificates. Closed sales are kept, because their codes can still be paid.
 */
export class SaleStore {
  private readonly prefix: string;
  private readonly watchedPrefix: string;
  private readonly lastCardKey: string;

  constructor(private readonly stall: Account) {
    const scope = `${toHex(stall.committee.genesis.id)}/${stall.address}`;
    this.prefix = `till/sales/${scope}/`;
    this.watchedPrefix = `till/watched/${scope}/`;
    this.lastCardKey = `till/last-card/${scope}`;
  }

  async list(): Promise<Sale[]> {
    return (await keyValues.entries(this.prefix)).map(([, value]) => {
      const record = value as SaleRecord;
      return { ...record, request: PaymentRequest.parse(record.request, this.stall.committee) };
    });
  }

  /** The days on which this device has checked the stall's history, oldest first. */
  async watchedDays(): Promise<WatchedDay[]> {
    return (await keyValues.entries(this.watchedPrefix)).map(([, day]) => day as WatchedDay);
  }

  /** Records a check that found the history complete. Another tab may have made the day's first. */
  async recordCheck(millis: number, dayOf: DayOf): Promise<void> {
    const key = this.watchedPrefix + dayOf(millis);
    const known = (await keyValues.get(key)) as WatchedDay | undefined;
    const day: WatchedDay = { firstMillis: known?.firstMillis ?? millis, lastMillis: millis };
    await keyValues.put(key, day);
  }

  async noteCard(serial: string, orderId: string | undefined): Promise<string | undefined> {
    const last = (await keyValues.get(this.lastCardKey)) as LastCard | undefined;
    if (last?.serial === serial) return last.orderId;
    await keyValues.put(this.lastCardKey, { serial, orderId });
    return orderId;
  }

  async save(sale: Sale): Promise<void> {
    const record: SaleRecord = { ...sale, request: sale.request.toString() };
    await keyValues.put(this.prefix + sale.request.orderId, record);
  }
}
