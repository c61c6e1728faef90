/**
 * SIMD verification of Ed25519 signatures with the Vector API, eight at a time, one per vector
 * lane. {@link io.meshpay.pipeline.lanes.LaneVerifier} is the verifier, and {@link
 * io.meshpay.pipeline.lanes.VerifierChoice} selects it on machines where it is the fastest.
 *
 * <h2>How it works</h2>
 *
 * <p>From the bottom up:
 *
 * <ul>
 *   <li>{@code LaneField} computes with eight numbers modulo p = 2^255 − 19 at once.
 *   <li>{@code Points} implements curve arithmetic on such elements, {@code PointDecoder}
 *       decompresses points, and {@code CombBuilder} precomputes tables of their sums.
 *   <li>{@code ScalarReducer} reduces hashes modulo the group order, and {@code SignedDigits}
 *       recodes the results as signed powers of two.
 *   <li>{@code DoubleScalarMultiplier} computes S B − k A for eight signatures from digits and
 *       tables.
 *   <li>{@code BaseTable} is the table for B, {@code KeyTableBuilder} builds tables for public
 *       keys, and {@code KeyTableStore} stores as many as {@code KeyCache} admits. {@code
 *       TableRows} packs them to half their size, and unpacks them for each verification.
 *   <li>{@code LaneWorker} combines these for one thread and compares the encoded results with R.
 *   <li>{@code SignatureChunk} is the unit of work that the threads of a {@link
 *       io.meshpay.pipeline.lanes.WorkSharingPool} share.
 * </ul>
 *
 * <p>Cost by operation count: eight signatures with cached keys take 50 doublings and 69 additions,
 * each of seven or eight multiplications.
 *
 * <p>No input is secret, so the code does not run in constant time. Batch verification by random
 * linear combinations was rejected. It is hardly faster, it must search for the invalid signature,
 * and it cannot agree with single verification on points of small order, so two authorities might
 * disagree about a signature.
 *
 * <p>Other rejected designs, compared with 4.6 µs per signature of a cached key:
 *
 * <ul>
 *   <li>Two tables per key: 10 % faster while they are in the CPU caches, but twice the memory, and
 *       a new key takes 50 % longer.
 *   <li>Windows over four parts of a scalar instead of a comb: the same number of additions with
 *       tables twice as large. No faster in the CPU caches, and 50 % slower outside them.
 *   <li>Four points per key, with their multiples computed for each signature: a third of the
 *       memory, but 8.4 µs.
 *   <li>Floating-point instead of integer sums: limited by instruction latency rather than by
 *       execution units.
 *   <li>A multiplication without a loop: no faster, and at the limit of what the JIT compiler turns
 *       into vector instructions.
 *   <li>Elements in heap arrays: they are offset from cache lines by 16 bytes, so each vector takes
 *       two accesses.
 * </ul>
 *
 * <h2>Why the arithmetic is exact</h2>
 *
 * <p>A number is five limbs a<sub>0</sub> … a<sub>4</sub>, integers stored in doubles, with the
 * value Σ a<sub>i</sub> 2^(51 i). Doubles hold integers up to 2^53 exactly, so sums are exact as
 * long as they stay below that bound. Products need more care.
 *
 * <p><i>Splitting.</i> A product of two limbs, |a b| ≤ 2^102 − 2^51, added to H = 1.5 · 2^103 by a
 * fused multiply-add, lies in the binade from 2^103 to 2^104, where neighbouring doubles are 2^51
 * apart. So the one rounding of that operation gives h = H + 2^51 u with u the integer nearest to a
 * b / 2^51, |u| ≤ 2^51. H + M − h, with M = 1.5 · 2^52, is a multiple of 2^51 and below 2^103, so
 * exact. The second fused multiply-add gives l = a b + (H + M − h) = M + v with v = a b − 2^51 u,
 * an integer, |v| ≤ 2^50; l lies between 2^52 and 2^53, where doubles are the integers, so it is
 * exact too. In its binade a double's bits are those of the binade's lower end plus the distance
 * from it in ulps: the bits of h are those of H plus u, and those of l are those of M plus v.
 *
 * <p><i>Summing.</i> a b = 2^51 u + v: v belongs to column i + j, u to the next. The bits are
 * summed as 64-bit integers, including the constants; overflow modulo 2^64 is harmless, since the
 * known sum of the constants is subtracted in the end and what remains is small. 2^255 ≡ 19, so
 * column k + 5 counts 19 times in column k. Column 0 is the largest: it gets one v, and four v and
 * five u 19 times: at most (1 + 76) 2^50 + 95 · 2^51 &lt; 2^59.
 *
 * <p><i>Carrying.</i> Half a limb, 2^50, is added to each sum t before its lower 51 bits m, from 0
 * to 2^51 − 1, are kept and q = ⌊t / 2^51⌋ goes to the next limb; subtracting it at the end leaves
 * m − 2^50 between −2^50 and 2^50 − 1. |q| is below 2^8, 19 q<sub>4</sub> below 2^10 (column 4 has
 * only one u 19 times). m + q is an integer between −2^10 and 2^51 + 2^10, and is converted to a
 * double by adding it to the bits of 2^52 + 2^50, within whose last 52 bits it stays. (2^52 would
 * work except where m + q is negative. That is rare, but an attacker could find such a product.)
 * One round of carries is enough: limbs may exceed 2^50 by 2^10. Such an element is called carried.
 *
 * <p><i>Multiplying sums.</i> Let c = 2^50 + 2^10. A sum or difference of two carried elements has
 * limbs up to 2 c. Carried times carried is exact, c² ≈ 2^100, and so is a sum times a carried one,
 * 2 c² ≈ 2^101. A sum times a sum is not: 4 c² is 2^102 and a little more. An addition of points
 * multiplies e, f, g and h, each the sum of two products, in the pairs e f, g h, f g and e h; so e
 * and g are carried first, which leaves no pair of two sums. A doubling multiplies the same pairs,
 * with e carried as it is a product, h a sum, f = g − 2 C, up to 3 c if g is carried first: f g and
 * e f are up to 3 c² ≈ 1.5 · 2^101. Table entries are products or carried (unpacked limbs are at
 * most 2^50), except for 2 Z of a projective entry, which is multiplied by a carried Z. Decoding
 * carries y² − 1 and d y² + 1 before they are multiplied.
 *
 * <p>{@code LimbRangeTest} checks these bounds: it runs the production code for decoding,
 * inversion, table building and verification on an interval-arithmetic field that rejects any
 * operation that might be inexact. {@code FieldTest} runs the arithmetic at the ends of the ranges.
 */
@NullMarked
package io.meshpay.pipeline.lanes;

import org.jspecify.annotations.NullMarked;
