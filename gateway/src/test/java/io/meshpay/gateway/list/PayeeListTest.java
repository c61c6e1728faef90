package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.list.PayeeList.Payee;
import io.meshpay.protocol.address.Address;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PayeeListTest {
  private static final String BAR = Address.format(TestCommittee.key(1).publicKey());
  private static final String GRILL = Address.format(TestCommittee.key(2).publicKey());

  @Test
  void acceptsPayeeAndCreditLists() throws Exception {
    List<Payee> payees = List.of(new Payee("Getränke", BAR), new Payee("Grill, hot", GRILL));
    assertEquals(
        payees,
        PayeeList.read("name,address\nGetränke," + BAR + "\n\"Grill, hot\"," + GRILL + "\n")
            .payees());
    assertEquals(
        payees,
        PayeeList.read(
                "Stände;;\nBetrag;Adresse;Name\n5;" + BAR + ";Getränke\n;" + GRILL + ";Grill, hot")
            .payees());
  }

  @Test
  void reportsInvalidPayeesAndKeepsTheRest() throws Exception {
    PayeeList read =
        PayeeList.read(
            "name,address\nBar,%s\nShop,\nBar 2,%s\nGrill,mp1nobody\n,%s\n"
                .formatted(BAR, BAR, GRILL));
    assertEquals(List.of(new Payee("Bar", BAR), new Payee(GRILL, GRILL)), read.payees());
    assertEquals(
        List.of("line 3: it has no address", "line 4: duplicate address"),
        read.problems().subList(0, 2));
    assertTrue(read.problems().get(2).startsWith("line 5: its address is invalid"));
  }

  @Test
  void missingAddressColumnErrorShowsExample() {
    IllegalArgumentException none =
        assertThrows(IllegalArgumentException.class, () -> PayeeList.read("name,amount\nBar,5\n"));
    assertTrue(String.valueOf(none.getMessage()).endsWith("\"name,address\""));
  }
}
