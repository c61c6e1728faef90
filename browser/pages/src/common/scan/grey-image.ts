/** One byte per pixel, row by row. */
export interface GreyImage {
  readonly width: number;
  readonly height: number;
  readonly data: Uint8Array;
}

/** Each pass is a Gaussian blur with a variance of half a pixel squared. */
export function blur(image: GreyImage, passes: number): GreyImage {
  let [from, to] = [image.data.slice(), image.data.slice()];
  for (let pass = 0; pass < 2 * passes; pass++) {
    const step = pass % 2 ? image.width : 1;
    // Rounding up and down in turn keeps the brightness over many passes.
    const rounding = 1 + (pass % 2);
    for (let i = step; i < from.length - step; i++) {
      to[i] = ((from[i - step] ?? 0) + 2 * (from[i] ?? 0) + (from[i + step] ?? 0) + rounding) >> 2;
    }
    [from, to] = [to, from];
  }
  return { ...image, data: from };
}
