// Arranges a price list for the till's buttons. Pure functions without I/O.
import { COLOURS, type Colour, type ListedProduct } from '../common/price-list.js';
import { groupBy } from './ledger.js';

export interface Category {
  /** Identifies its tab when the price list changes. */
  readonly key: string;
  /** Absent for the products without a category. */
  readonly name?: string;
  readonly colour?: Colour;
  readonly products: readonly ListedProduct[];
}

/** Groups products in the order of the list. A category has its first colour, or an unused one. */
export function categoriesOf(listed: readonly ListedProduct[]): Category[] {
  const unused = COLOURS.filter((each) => !listed.some(({ colour }) => colour === each));
  return [...groupBy(listed, ({ category }) => category?.toLowerCase()).values()].map((group) => {
    const name = group[0]?.category;
    const colour = name ? (group.find((each) => each.colour)?.colour ?? unused.shift()) : undefined;
    return {
      key: `category ${name?.toLowerCase() ?? ''}`,
      name,
      colour,
      products: group.map((each) => ({ ...each, colour: each.colour ?? colour })),
    };
  });
}
