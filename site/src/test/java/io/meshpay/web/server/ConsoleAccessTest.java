package io.meshpay.web.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.site.Operation;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.console.Organiser;
import io.meshpay.site.console.OrganiserFile;
import io.meshpay.site.contract.Operations;
import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who reaches the console API of a node whose gateway is down. */
final class ConsoleAccessTest {
  private static final String CODE = LoginCodes.newCode();
  private static final String LOGINS =
      OrganiserFile.toJson(List.of(new Organiser("Kassenwärtin 1", LoginCodes.hash(CODE), false)));

  @TempDir private Path folder;

  private static int post(TestWebNode site, String operation, String code, String origin)
      throws Exception {
    return site.send(
            "POST",
            "/api/console/" + operation,
            "Authorization",
            "Bearer " + code,
            "Origin",
            origin)
        .statusCode();
  }

  private int logInWith(TestWebNode site, String file) throws Exception {
    DurableFiles.replace(folder.resolve(OrganiserFile.NAME), file);
    return post(site, "login", CODE, site.origin());
  }

  @Test
  void onlyACurrentLoginFromTheSitesOwnPagesIsAdmitted() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, TestWebNode.desk(folder))) {
      assertEquals(401, post(site, "login", CODE, site.origin()));
      assertEquals(200, logInWith(site, LOGINS));
      assertEquals(401, post(site, "login", LoginCodes.hash(CODE), site.origin()));
      assertEquals(403, post(site, "login", CODE, "https://other.example"));
      assertEquals(404, post(site, "credits", CODE, site.origin()));
      assertEquals(503, post(site, "settle", CODE, site.origin()));
      assertEquals(503, logInWith(site, LOGINS.replace(": 1,", ": 2,")));
      assertEquals(401, logInWith(site, OrganiserFile.toJson(List.of())));
    }
  }

  @Test
  void aReadOnlyLoginIsAdmittedAsOneEvenWithoutTheGateway() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, TestWebNode.desk(folder))) {
      String file =
          OrganiserFile.toJson(List.of(new Organiser("Auditor", LoginCodes.hash(CODE), true)));
      assertEquals(200, logInWith(site, file));
      for (Operation each : Operations.forwarded("console").values()) {
        assertEquals(
            !each.isQuery(), post(site, each.name(), CODE, site.origin()) == 409, each.name());
      }
      assertEquals(404, post(site, "record-revocation", CODE, site.origin()));
    }
  }

  @Test
  void damagedFileAdmitsNoOtherCode() throws Exception {
    SplittableRandom random = Seed.splittable();
    try (TestWebNode site = TestWebNode.start(folder, TestWebNode.desk(folder))) {
      for (int i = 0; i < 50 * Seed.ROUNDS; i++) {
        StringBuilder text = new StringBuilder(LOGINS);
        int start = random.nextInt(text.length());
        text.replace(start, start + random.nextInt(70), Character.toString(random.nextInt(128)));
        DurableFiles.replace(folder.resolve(OrganiserFile.NAME), text.toString());
        int status = post(site, "login", "0", site.origin());
        assertTrue(Set.of(401, 503).contains(status), text::toString);
      }
      assertEquals(200, logInWith(site, LOGINS));
    }
  }
}
