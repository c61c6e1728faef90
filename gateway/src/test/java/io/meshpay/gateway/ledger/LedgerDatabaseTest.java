package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LedgerDatabaseTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "//db.example/books | ?sslmode=verify-full",
        "//db.example/books?sslrootcert=ca.pem | &sslmode=verify-full",
        "//localhost.example/books | ?sslmode=verify-full",
        "//127.0.0.1:5432,db.example/books | ?sslmode=verify-full",
        "//db.example/books?user=a&sslmode=disable | ''",
        "//db.example/books?ssl=true | ''",
        "//localhost/books | ''",
        "//127.0.0.1:5432/books | ''",
        "//[::1]:5432/books | ''",
        "books | ''"
      })
  void aRemoteServerIsVerifiedUnlessTheUrlSaysOtherwise(String rest, String added) {
    String url = "jdbc:postgresql:" + rest;
    assertEquals(url + added, LedgerDatabase.withVerifiedTls(url));
  }
}
