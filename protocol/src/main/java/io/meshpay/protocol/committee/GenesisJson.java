package io.meshpay.protocol.committee;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes the JSON genesis file, which lists opening balances in each token's smallest
 * unit:
 *
 * <pre>{@code
 * {"balances":[{"account":"mp1...","token":"USD","amount":"100000"}]}
 * }</pre>
 *
 * <p>The text is streamed, and a million balances take 44 MB of memory.
 */
public final class GenesisJson {
  private static final PublicKey NO_KEY = PublicKey.of(new byte[PublicKey.BYTES]);

  private GenesisJson() {}

  /**
   * Parses the genesis of a committee.
   *
   * @throws InvalidCommitteeException if the text is invalid or does not match the committee's
   *     genesis digest
   */
  public static Genesis parse(String text, Committee committee) {
    return read(new StringReader(text), committee);
  }

  /** Like {@link #parse}, but reads from a reader, which is left open. */
  public static Genesis read(Reader reader, Committee committee) {
    Genesis genesis = read(reader, committee.tokens());
    genesis.checkBelongsTo(committee);
    return genesis;
  }

  /**
   * Reads a genesis for a committee that has not been created yet.
   *
   * @param tokens the tokens that the genesis may refer to
   */
  public static Genesis read(Reader reader, List<Token> tokens) {
    Draft draft = new Draft(tokens);
    CommitteeFileParser.read(reader, draft::fields);
    return new Genesis(draft.balances);
  }

  /**
   * Writes the JSON form that {@link #read} reads, one balance per line. None of the strings needs
   * escaping.
   *
   * @throws IllegalArgumentException if a balance's token is not in {@code tokens}
   */
  public static void write(Genesis genesis, List<Token> tokens, Appendable out) throws IOException {
    Map<Integer, String> symbols = new HashMap<>();
    tokens.forEach(token -> symbols.put(token.id(), token.symbol()));
    out.append("{\"balances\": [");
    String separator = "\n";
    for (OpeningBalance balance : genesis.balances()) {
      String symbol = symbols.get(balance.token());
      if (symbol == null) {
        throw new IllegalArgumentException("unknown token id " + balance.token());
      }
      out.append(separator).append("  {\"account\": \"").append(Address.format(balance.account()));
      out.append("\", \"token\": \"").append(symbol);
      out.append("\", \"amount\": \"").append(Long.toString(balance.amount())).append("\"}");
      separator = ",\n";
    }
    out.append("\n]}\n");
  }

  /**
   * Mutable parser state. The initial values are placeholders that are always overwritten before
   * use.
   */
  private static final class Draft {
    private final PackedBalances balances = new PackedBalances();
    private final Map<String, Integer> ids = new HashMap<>();
    private PublicKey account = NO_KEY;
    private int token;
    private long amount;

    Draft(List<Token> tokens) {
      tokens.forEach(known -> ids.put(known.symbol(), known.id()));
    }

    Map<String, Runnable> fields(StrictJson json) {
      Map<String, Runnable> balance =
          Map.of(
              "account", () -> account = json.text(Address::parse),
              "token", () -> token = json.text(this::id),
              "amount", () -> amount = json.decimal());
      return Map.of(
          "balances",
          () ->
              json.array(() -> {
                json.object(balance);
                balances.append(new OpeningBalance(account, token, amount));
              }));
    }

    private int id(String symbol) {
      Integer id = ids.get(symbol);
      if (id == null) {
        throw new IllegalArgumentException("the committee has no token \"" + symbol + "\"");
      }
      return id;
    }
  }
}
