import { Fragment, type VNode } from 'preact';

/** Tills join the items of a basket with it. */
export const ITEM_SEPARATOR = ' · ';

/** Isolates each item, or a right-to-left name would draw the next item's quantity to its side. */
export function Reference({ text }: { text: string }): VNode {
  return (
    <>
      {text.split(ITEM_SEPARATOR).map((item, index) => (
        <Fragment key={index}>
          {index > 0 && ITEM_SEPARATOR}
          <bdi>{item}</bdi>
        </Fragment>
      ))}
    </>
  );
}
