package io.meshpay.site.accounts.plan;

import io.meshpay.client.request.StallName;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One revision of a stall's price list.
 *
 * @param products in the order of the till's buttons, with distinct names
 * @param planned the list in the plan that was imported last, which tells an edit of the plan from
 *     an edit in the console
 */
public record PriceList(int revision, List<Product> products, List<Product> planned) {
  public static final PriceList EMPTY = new PriceList(0, List.of(), List.of());

  private static final int PRODUCT_BYTES_MAX = 2 * Long.BYTES + 1 + StallName.BYTES_MAX;

  public PriceList {
    products = List.copyOf(products);
    planned = List.copyOf(planned);
  }

  /**
   * Returns the next revision, in which what differs between the two plans is applied and the rest
   * is kept. If that is too long, the last products from the console are dropped.
   */
  public PriceList withPlan(List<Product> plan) {
    List<Product> merged = new ArrayList<>(products);
    merged.removeIf(each -> named(planned, each) != null && named(plan, each) == null);
    for (Product after : plan) {
      Product before = named(planned, after);
      Product current = named(merged, after);
      if (current != null) {
        merged.set(merged.indexOf(current), before == null ? after : merge(current, before, after));
      } else if (!after.equals(before)) {
        merged.add(after);
      }
    }
    List<String> order = names(plan);
    boolean hasPlannedOrder = names(products).equals(names(planned));
    if (hasPlannedOrder || !commonNames(plan, planned).equals(commonNames(planned, plan))) {
      merged.sort(
          Comparator.comparingInt(
              each -> order.contains(each.name()) ? order.indexOf(each.name()) : order.size()));
    }
    for (int i = merged.size() - 1; merged.size() > SitePlan.PRODUCTS_MAX; i--) {
      if (!order.contains(merged.get(i).name())) {
        merged.remove(i);
      }
    }
    return new PriceList(revision + 1, merged, plan);
  }

  private static Product merge(Product current, Product before, Product after) {
    return new Product(
        after.name(),
        (before.priceUnits() == after.priceUnits() ? current : after).priceUnits(),
        (before.depositUnits() == after.depositUnits() ? current : after).depositUnits(),
        (before.category().equals(after.category()) ? current : after).category(),
        (before.colour().equals(after.colour()) ? current : after).colour());
  }

  /** Returns the entry of a list that has this product's name, or null. */
  public static @Nullable Product named(List<Product> list, Product product) {
    return list.stream()
        .filter(each -> each.name().equals(product.name()))
        .findFirst()
        .orElse(null);
  }

  private static List<String> names(List<Product> list) {
    return list.stream().map(Product::name).toList();
  }

  private static List<String> commonNames(List<Product> list, List<Product> other) {
    return names(list).stream().filter(names(other)::contains).toList();
  }

  /**
   * Returns the list as a till receives it. The signed bytes are in docs/spec/encoding.md. They
   * omit categories and colours, so that earlier tills verify them too.
   */
  public TillRequest.SignedPriceList sign(Committee committee, Signer gateway, PublicKey stall) {
    ByteBuffer body =
        ByteBuffer.allocate(PublicKey.BYTES + Long.BYTES + products.size() * PRODUCT_BYTES_MAX)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(stall.toBytes())
            .putLong(revision);
    for (Product each : products) {
      byte[] name = each.name().getBytes(StandardCharsets.UTF_8);
      body.putLong(each.priceUnits()).putLong(each.depositUnits());
      body.put((byte) name.length).put(name);
    }
    byte[] message =
        committee
            .signingContext()
            .message(Domain.PRICE_LIST, Arrays.copyOf(body.array(), body.position()));
    return new TillRequest.SignedPriceList(
        revision,
        describe(products),
        committee.issuers().indexOf(gateway.publicKey()),
        gateway.sign(message).toHex());
  }

  /** Returns products as the API has them. */
  public static List<StallRequest.Product> describe(List<Product> products) {
    return products.stream()
        .map(each ->
            new StallRequest.Product(
                each.name(),
                each.priceUnits(),
                each.depositUnits(),
                each.category().isEmpty() ? null : each.category(),
                each.colour().isEmpty() ? null : each.colour()))
        .toList();
  }
}
