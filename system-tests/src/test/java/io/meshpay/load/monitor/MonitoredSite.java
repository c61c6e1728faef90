package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.load.bench.CommitteeBench;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.metrics.MetricsServer;
import io.meshpay.load.report.LoadResult;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A site with a source of every metric, and a Prometheus that scrapes it: four authorities, a
 * gateway, two web nodes, a load generator and a scripted radio. In a long run the servers are
 * processes, the first member is a cluster, and Prometheus has the shipped intervals.
 */
final class MonitoredSite implements AutoCloseable {
  /** The label {@code committee} under which every server is scraped. */
  static final String ALL = TestPrometheus.COMMITTEE;

  /** The label {@code committee} under which only the fourth member is, as by its operator. */
  static final String OWN = "own-member";

  private static final int LOAD_WALLETS = 8;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final LoadStatistics statistics = new LoadStatistics();
  private final Path folder;

  final TestSite site;
  final TestPrometheus prometheus;
  final Visitors visitors;

  MonitoredSite(Path folder) throws Exception {
    this.folder = folder;
    try {
      site = open(createSite());
      site.start();
      visitors = open(new Visitors(site, LOAD_WALLETS + 1));
      site.collectGarbage(); // The metrics of collections appear with the first one.
      PrometheusDirectory files = prometheusFiles();
      prometheus =
          open(LongRun.IS_ON ? TestPrometheus.startAsShipped(files) : TestPrometheus.start(files));
      prometheus.await("sum(up) == " + (site.servers().size() + 3));
    } catch (Exception | AssertionError failure) {
      close();
      throw failure;
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  private TestSite createSite() throws Exception {
    TestSite created =
        TestSite.committee(folder.resolve("committee"))
            .wallets(LOAD_WALLETS + Visitors.WALLETS)
            .withoutQuotas()
            .webNode()
            .create();
    if (LongRun.IS_ON) {
      created.convertToCluster(1, ClusterShape.DEMO);
    }
    addWebNodeWithTlsAndTills(created);
    if (LongRun.IS_ON) {
      created.servers().forEach(Server::asProcess);
    }
    return created;
  }

  private void addWebNodeWithTlsAndTills(TestSite to) throws Exception {
    String openssl =
        "openssl req -x509 -newkey rsa:2048 -nodes -days 60 -subj /CN=localhost"
            + " -addext subjectAltName=DNS:localhost -keyout key.pem -out certificate.pem";
    assertEquals(
        0, new ProcessBuilder(openssl.split(" ", -1)).directory(folder.toFile()).start().waitFor());
    String toml =
        """
        name = "Test"
        committee = "committee/committee.json"
        url = "https://localhost"
        http.port = 0
        status.port = %d
        tls = {certificate = "certificate.pem", key = "key.pem"}
        gateway = {url = "%s", tokenFile = "committee/gateway-1/token"}
        """
            .formatted(TestSite.freePort(), to.gateway().statusOrigin());
    to.add("web-2", Files.writeString(folder.resolve("web.toml"), toml));
  }

  private PrometheusDirectory prometheusFiles() throws Exception {
    PrometheusDirectory files = TestPrometheus.directory(folder.resolve("prometheus"), site);
    Path members = files.root().resolve("targets/committee.yml");
    Files.writeString(
        members.resolveSibling("own.yml"),
        Files.readAllLines(members).getLast().replace('"' + ALL + '"', OWN));
    MetricsServer generator =
        open(MetricsServer.open(InetAddress.getLoopbackAddress(), 0, statistics));
    ScriptedMesh mesh = open(new ScriptedMesh(site.committee()));
    // The radio is in the generator's job, because it is no authority and serves no manual.
    String target = "- {targets: ['127.0.0.1:%d'], labels: {committee: " + ALL + "%s}}";
    Files.write(
        Files.createDirectories(files.root().resolve("load-targets")).resolve("generator.yml"),
        List.of(
            target.formatted(generator.address().getPort(), ""),
            target.formatted(mesh.port(), ", authority: authority-2")));
    return files;
  }

  /** Runs a short load test on wallets that the visitors do not use. */
  void runLoadTest() throws Exception {
    Path wallets = Files.createDirectories(folder.resolve("load-wallets"));
    for (int number = 1; number <= LOAD_WALLETS; number++) {
      Files.copy(site.wallet(number), wallets.resolve(site.wallet(number).getFileName()));
    }
    LoadResult load =
        CommitteeBench.closedLoop(2, 3, 0.5, statistics, Commands.SILENT)
            .run(site.committee(), site.clientOptions().meshKeys(), LocalCommittee.TOKEN, wallets);
    assertTrue(load.isValid(), load.payments() + " paid; " + load.failures() + "; " + load.check());
  }

  /** Kills the servers that are processes, and stops the others. */
  void takeDown(List<Server> servers) {
    if (LongRun.IS_ON) {
      servers.forEach(Server::kill);
    } else {
      site.stop(servers);
    }
  }

  List<Server> webNodes() {
    return site.servers().stream().filter(each -> each.name().startsWith("web-")).toList();
  }

  @Override
  public void close() {
    while (!opened.isEmpty()) {
      assertDoesNotThrow(opened.pop()::close);
    }
  }
}
