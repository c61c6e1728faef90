package io.meshpay.gateway.http;

import io.meshpay.client.committee.DefaultToken;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditLimits;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.value.PublicKey;
import java.time.Instant;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts credits to and from the JSON format of the gateway's HTTP API. */
record CreditJson(Supplier<Committee> committee) {
  private static final Set<String> FIELDS =
      Set.of("id", "address", "amount", "token", "name", "channel");

  /** The id and the name with which the desks of version 1.0 book a top-up. */
  private static final Pattern RELEASED_DESK = Pattern.compile("desk:[0-9a-f]{32} cashier .+");

  /** A requested credit, and how its money came in. */
  record Requested(Credit credit, Channel channel) {}

  /**
   * Parses and validates the body of a credit request.
   *
   * @throws IllegalArgumentException if it is invalid; the message says why
   */
  Requested read(byte[] body) {
    JsonNode json = LedgerResource.parse(body);
    if (!json.isObject()) {
      throw new IllegalArgumentException("the request body must be a JSON object");
    }
    for (String field : json.propertyNames()) {
      if (!FIELDS.contains(field)) {
        throw new IllegalArgumentException("unknown field " + field);
      }
    }
    Token token = token(json);
    Credit credit =
        new Credit(
            text(json, "id"),
            address(text(json, "address")),
            token.symbol(),
            token.parseAmount(text(json, "amount")),
            json.has("name") ? text(json, "name") : "");
    String violation = CreditLimits.violation(committee.get(), credit);
    if (violation != null) {
      throw new IllegalArgumentException(violation);
    }
    return new Requested(
        credit,
        json.has("channel") ? Channel.ofCredit(text(json, "channel")) : releasedChannel(credit));
  }

  /** Recognizes the requests of MeshPay 1.0's own web nodes and commands, which name no channel. */
  private static Channel releasedChannel(Credit credit) {
    if (RELEASED_DESK.matcher(credit.requestId() + " " + credit.name()).matches()) {
      return Channel.DESK;
    }
    return credit.requestId().equals("voucher:" + credit.account())
        ? Channel.VOUCHER
        : Channel.OTHER;
  }

  private static String text(JsonNode json, String field) {
    JsonNode value = json.get(field);
    if (value == null || !value.isString()) {
      throw new IllegalArgumentException(field + " is required and must be a string");
    }
    return value.asString();
  }

  private Token token(JsonNode json) {
    Token byDefault = DefaultToken.of(committee.get());
    if (!json.has("token") && byDefault != null) {
      return byDefault;
    }
    String symbol = text(json, "token");
    Token token = committee.get().tokenBySymbol(symbol);
    if (token == null) {
      throw new IllegalArgumentException("the committee has no token " + symbol);
    }
    return token;
  }

  /** Returns an address in its canonical form, which is the one that the ledger stores. */
  static String address(String text) {
    try {
      PublicKey account = Address.parse(text);
      if (AccountKeys.isAcceptable(account)) {
        return Address.format(account);
      }
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException("invalid address: " + e.getMessage(), e);
    }
    throw new IllegalArgumentException(
        "invalid address: it encodes a public key that is not valid for an account");
  }

  /** Returns the JSON representation of a booked credit. */
  ObjectNode write(BookedCredit booked) {
    Credit credit = booked.credit();
    Token token = committee.get().tokenBySymbol(credit.token());
    ObjectNode json = ApiResponse.object();
    json.put("number", Long.toString(booked.id()));
    json.put("id", credit.requestId());
    json.put("address", credit.account());
    json.put("amount", token == null ? "?" : token.format(credit.amount()));
    json.put("token", credit.token());
    json.put("name", credit.name());
    json.put("bookedAt", Instant.ofEpochMilli(booked.bookedMillis()).toString());
    Long paidMillis = booked.paidMillis();
    json.put("status", paidMillis == null ? "booked" : "paid_out");
    if (paidMillis != null) {
      json.put("paidOutAt", Instant.ofEpochMilli(paidMillis).toString());
      json.put("receipt", booked.receipt());
    }
    return json;
  }
}
