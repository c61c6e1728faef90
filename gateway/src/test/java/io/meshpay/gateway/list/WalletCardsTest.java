package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.list.WalletCards.Card;
import io.meshpay.protocol.address.Address;
import io.meshpay.testing.TestCommittee;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WalletCardsTest {
  private static final String ADDRESS = Address.format(TestCommittee.key(1).publicKey());

  @Test
  void escapesHtmlInNames() throws Exception {
    StringWriter page = new StringWriter();
    WalletCards.write(List.of(new Card("<script>alert(1)</script> & Söhne", ADDRESS)), page);
    assertFalse(page.toString().contains("<script>"));
    assertTrue(page.toString().contains("&lt;script&gt;alert(1)&lt;/script&gt; &amp; Söhne"));
  }
}
