package io.meshpay;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteRefusal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import javax.xml.xpath.XPathNodes;
import org.w3c.dom.Document;
import org.w3c.dom.Node;

/**
 * Enforces the module structure of {@code docs/internals/architecture.md} with ArchUnit:
 * dependencies point downwards only.
 */
@AnalyzeClasses(packages = "io.meshpay", importOptions = ArchitectureTest.ProductOnly.class)
@ArchTag("system") // Analysing all classes takes most of a minute.
final class ArchitectureTest {
  /**
   * Leaves out the tests. ArchUnit's {@code DoNotIncludeTests} knows only {@code
   * target/test-classes}, but the profile {@code checks} builds in {@code target/checked}.
   */
  static final class ProductOnly implements ImportOption {

    @Override
    public boolean includes(Location location) {
      return !location.contains("/test-classes/");
    }
  }

  /** The commands in the client's jar, which are a layer above the rest of it. */
  private static final DescribedPredicate<JavaClass> CLIENT_COMMANDS =
      resideInAnyPackage("io.meshpay.client.command");

  @ArchTest
  static final ArchRule dependenciesPointDownwards =
      layeredArchitecture()
          .consideringOnlyDependenciesInAnyPackage("io.meshpay..")
          .layer("protocol")
          .definedBy("io.meshpay.protocol..")
          .layer("state-store")
          .definedBy("io.meshpay.state..")
          .layer("ingest-pipeline")
          .definedBy("io.meshpay.pipeline..")
          .layer("authority-core")
          .definedBy("io.meshpay.core..")
          .layer("mesh-io")
          .definedBy("io.meshpay.mesh..")
          .layer("node")
          .definedBy("io.meshpay.node..")
          .layer("raft")
          .definedBy("io.meshpay.raft..")
          .layer("authority")
          .definedBy("io.meshpay.authority..")
          .layer("client")
          .definedBy(resideInAPackage("io.meshpay.client..").and(not(CLIENT_COMMANDS)))
          .layer("command-kit")
          .definedBy(resideInAPackage("io.meshpay.command..").or(CLIENT_COMMANDS))
          .layer("gateway")
          .definedBy("io.meshpay.gateway..")
          .layer("web")
          .definedBy("io.meshpay.web..")
          .layer("cluster")
          .definedBy("io.meshpay.cluster..")
          .layer("simulator")
          .definedBy("io.meshpay.simulator..")
          .layer("load-generator")
          .definedBy("io.meshpay.load..")
          .layer("committee")
          .definedBy("io.meshpay.committee..")
          .layer("site")
          .definedBy("io.meshpay.site..")
          .layer("cli")
          .definedBy("io.meshpay.cli..")
          .whereLayer("protocol")
          .mayNotAccessAnyLayer()
          .whereLayer("state-store")
          .mayOnlyAccessLayers("protocol")
          .whereLayer("ingest-pipeline")
          .mayOnlyAccessLayers("protocol", "state-store")
          .whereLayer("authority-core")
          .mayOnlyAccessLayers("protocol", "state-store", "ingest-pipeline")
          .whereLayer("mesh-io")
          .mayOnlyAccessLayers("protocol")
          .whereLayer("node")
          .mayOnlyAccessLayers("protocol", "mesh-io")
          .whereLayer("raft")
          .mayOnlyAccessLayers("protocol", "node")
          .whereLayer("authority")
          .mayOnlyAccessLayers(
              "protocol",
              "state-store",
              "ingest-pipeline",
              "authority-core",
              "mesh-io",
              "node",
              "command-kit")
          .whereLayer("client")
          .mayOnlyAccessLayers("protocol", "mesh-io")
          .whereLayer("command-kit")
          .mayOnlyAccessLayers("protocol", "mesh-io", "client")
          .whereLayer("gateway")
          .mayOnlyAccessLayers("protocol", "mesh-io", "node", "client", "command-kit")
          .whereLayer("web")
          .mayOnlyAccessLayers("protocol", "mesh-io", "node", "client", "command-kit")
          .whereLayer("cluster")
          .mayOnlyAccessLayers(
              "protocol",
              "state-store",
              "ingest-pipeline",
              "authority-core",
              "mesh-io",
              "node",
              "raft",
              "authority",
              "command-kit")
          .whereLayer("simulator")
          .mayOnlyAccessLayers(
              "protocol",
              "state-store",
              "ingest-pipeline",
              "authority-core",
              "mesh-io",
              "node",
              "raft",
              "authority",
              "cluster",
              "client",
              "gateway",
              "site",
              "command-kit")
          .whereLayer("committee")
          .mayOnlyAccessLayers(
              "protocol",
              "authority-core",
              "mesh-io",
              "node",
              "authority",
              "client",
              "gateway",
              "web",
              "cluster",
              "command-kit")
          .whereLayer("load-generator")
          .mayOnlyAccessLayers(
              "protocol",
              "mesh-io",
              "node",
              "authority",
              "client",
              "gateway",
              "web",
              "cluster",
              "committee",
              "command-kit")
          .whereLayer("site")
          .mayOnlyAccessLayers(
              "protocol",
              "mesh-io",
              "node",
              "authority",
              "client",
              "gateway",
              "web",
              "raft",
              "committee",
              "command-kit")
          .whereLayer("cli")
          .mayOnlyAccessLayers(
              "committee",
              "site",
              "protocol",
              "mesh-io",
              "node",
              "authority",
              "client",
              "gateway",
              "web",
              "cluster",
              "simulator",
              "load-generator",
              "command-kit");

  /** The packages of a site that run in a web node, which strangers' phones can reach. */
  private static final DescribedPredicate<JavaClass> IN_WEB_NODE =
      resideInAnyPackage(
              "io.meshpay.web..",
              "io.meshpay.site.web..",
              "io.meshpay.site.api..",
              "io.meshpay.site.console..",
              "io.meshpay.site.desk..",
              "io.meshpay.site.forwarding..",
              "io.meshpay.site.contract..",
              "io.meshpay.site.health..")
          .or(
              JavaClass.Predicates.belongToAnyOf(
                  Decimal.class, Operation.class, Request.class, SiteJson.class, SiteRefusal.class))
          .as("run in a web node");

  /**
   * Only the gateway has the keys of stalls and cards. The rule leaves no indirect path to them,
   * because the other modules that it allows are below the gateway.
   */
  @ArchTest
  static final ArchRule webNodeCannotReachCustodialKeys =
      noClasses()
          .that(IN_WEB_NODE)
          .should()
          .dependOnClassesThat(
              resideInAnyPackage(
                      "io.meshpay.site..", "io.meshpay.gateway..", "io.meshpay.committee..")
                  .and(not(IN_WEB_NODE)));

  /** The generator's engine is a client like any other; only its commands start servers. */
  @ArchTest
  static final ArchRule loadEngineUsesNoServerCode =
      noClasses()
          .that()
          .resideInAPackage("io.meshpay.load..")
          .and()
          .resideOutsideOfPackages(
              "io.meshpay.load.bench..", "io.meshpay.load.lab..", "io.meshpay.load.monitor..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.meshpay.node..",
              "io.meshpay.authority..",
              "io.meshpay.gateway..",
              "io.meshpay.web..",
              "io.meshpay.cluster..",
              "io.meshpay.committee..");

  /** An application that embeds the client loads no command-line code. */
  @ArchTest
  static final ArchRule librariesHoldNoCommands =
      noClasses()
          .that()
          .resideInAnyPackage("io.meshpay.protocol..", "io.meshpay.mesh..", "io.meshpay.client..")
          .and(not(CLIENT_COMMANDS))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("picocli..");

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.meshpay.(**)").should().beFreeOfCycles();

  /**
   * The packages of the protocol module that do I/O. Its other packages must not depend on them.
   */
  private static final String[] PROTOCOL_IO_PACKAGES = {
    "io.meshpay.protocol.file..", "io.meshpay.protocol.console.."
  };

  /**
   * The I/O-free logic that the simulator runs unchanged: the protocol, the ledger without its disk
   * store, the pipeline stages, anti-entropy, and the client flows.
   */
  private static final DescribedPredicate<JavaClass> PURE =
      resideInAnyPackage(
              "io.meshpay.protocol..",
              "io.meshpay.authority.peer..",
              "io.meshpay.authority.change..",
              "io.meshpay.core.change..",
              "io.meshpay.client.flow..",
              "io.meshpay.client.delivery..",
              "io.meshpay.client.relay..",
              "io.meshpay.state.rules..",
              "io.meshpay.pipeline.request..",
              "io.meshpay.pipeline.admission..",
              "io.meshpay.pipeline.signature..",
              "io.meshpay.pipeline.apply..",
              "io.meshpay.pipeline.commit..",
              "io.meshpay.pipeline.response..")
          .and(not(resideInAnyPackage(PROTOCOL_IO_PACKAGES)))
          .or(
              resideInAPackage("io.meshpay.state.store..")
                  .and(
                      not(
                          nameMatching(
                              "io\\.meshpay\\.state\\.store\\.(ChronicleAccountStore|StoreFileLock).*"))))
          .as("protocol, ledger, stages and flows");

  @ArchTest
  static final ArchRule protocolCoreUsesNoFiles =
      noClasses()
          .that()
          .resideInAPackage("io.meshpay.protocol..")
          .and()
          .resideOutsideOfPackages(PROTOCOL_IO_PACKAGES)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(PROTOCOL_IO_PACKAGES);

  @ArchTest
  static final ArchRule pureCodeHasNoNetworkNoFilesNoThreads =
      noClasses()
          .that(PURE)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "java.net..", "java.nio.file..", "java.nio.channels..", "io.vertx..", "io.netty..")
          .orShould()
          .dependOnClassesThat()
          .haveNameMatching(
              "java\\.io\\.(File|RandomAccessFile).*"
                  + "|java\\.util\\.concurrent\\.(Executor|ForkJoin|Scheduled|ThreadPool).*"
                  + "|java\\.lang\\.Thread|java\\.util\\.Timer");

  @ArchTest
  static final ArchRule pureCodeHasThreadsAndRandomnessInjected =
      noClasses()
          .that(PURE)
          .should()
          .callConstructor(Random.class)
          .orShould()
          .callMethod(CompletableFuture.class, "supplyAsync", Supplier.class)
          .orShould()
          .dependOnClassesThat()
          .haveNameMatching(
              "java\\.time\\.(Clock|InstantSource)|java\\.util\\.concurrent\\.ThreadLocalRandom");

  /** The modules that hold everything that decides a vote, which an auditor must read. */
  static final List<String> CORE_MODULES =
      List.of("protocol", "state-store", "ingest-pipeline", "authority-core");

  /**
   * Client code that is in {@code protocol} only because releases published it there. It is fenced
   * off, and {@link SizeLimitTest} does not count it towards the core.
   */
  static final String RELEASED_CLIENT_CODE =
      "protocol.(console.Progress|delivery.(Courier|DeliveryCursor|DeliverySettings|Recipient))";

  private static final DescribedPredicate<JavaClass> CORE =
      resideInAnyPackage(
              "io.meshpay.protocol..",
              "io.meshpay.state..",
              "io.meshpay.pipeline..",
              "io.meshpay.core..")
          .as("are in the core modules");

  /** The Maven group and the Java package of each library that the core may use. */
  private static final Map<String, String> CORE_LIBRARIES =
      Map.of(
          "com.google.crypto.tink", "com.google.crypto.tink..",
          "com.lmax", "com.lmax.disruptor..",
          "net.openhft", "net.openhft..",
          "org.agrona", "org.agrona..",
          "org.bouncycastle", "org.bouncycastle..",
          "org.conscrypt", "org.conscrypt..",
          "org.jspecify", "org.jspecify..",
          "org.slf4j", "org.slf4j..",
          "software.amazon.cryptools", "com.amazon.corretto..",
          "tools.jackson.core", "tools.jackson..");

  private static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));

  /** In particular, the core uses no Vert.x, Netty, picocli, Micrometer or mesh code. */
  @ArchTest
  static final ArchRule coreUsesOnlyItsListedLibraries =
      classes()
          .that(CORE)
          .should()
          .onlyDependOnClassesThat(
              CORE.or(
                      resideInAnyPackage(
                          "java..", "javax.crypto..", "jdk..", "com.sun.management.."))
                  .or(resideInAnyPackage(CORE_LIBRARIES.values().toArray(String[]::new))));

  @ArchTest
  static void corePomsDeclareOnlyTheListedLibraries(JavaClasses unused) throws Exception {
    XPath xpath = XPathFactory.newInstance().newXPath();
    // Every module inherits the dependencies of the parent.
    for (String module : Stream.concat(Stream.of("."), CORE_MODULES.stream()).toList()) {
      Document pom =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(ROOT.resolve(module).resolve("pom.xml").toFile());
      XPathNodes dependencies =
          xpath.evaluateExpression(
              "(/project|//profile)/dependencies/dependency[not(scope='test')]",
              pom,
              XPathNodes.class);
      assertNotEquals(0, dependencies.size(), module);
      for (Node dependency : dependencies) {
        String group = xpath.evaluate("groupId", dependency);
        String artifact = xpath.evaluate("artifactId", dependency);
        assertTrue(
            group.equals("io.meshpay")
                ? CORE_MODULES.contains(artifact)
                : CORE_LIBRARIES.containsKey(group),
            "%s/pom.xml brings %s:%s into the core".formatted(module, group, artifact));
      }
    }
  }

  /**
   * Classes in the core modules that decide no vote, which an auditor may skip. They stay there
   * because they are released API, several other modules share them, or they read a format whose
   * details are private to its package.
   */
  private static final DescribedPredicate<JavaClass> FENCED_OFF =
      resideInAPackage("io.meshpay..")
          .and(
              nameMatching(
                  "io\\.meshpay\\.(protocol\\.(certificate\\.Receipt"
                      + "|crypto\\.(KeyDocument(Exception)?|PassphraseKdf)"
                      + "|delivery\\.CertificateSource|file\\.(CommitteeUpdater|FileOwnership)|text\\.Html"
                      + "|treehead\\.(ShardTreeHead|SignedTreeHead|TreeHeadJson))"
                      + "|state\\.(epoch\\.StateFileIndex"
                      + "|journal\\.read\\.(ArchiveReader|InclusionProof(Builder)?|JournalMerkleVerifier)))"
                      + "(\\$.*)?"))
          .or(nameMatching("io\\.meshpay\\." + RELEASED_CLIENT_CODE + "(\\$.*)?"))
          .as("are fenced off");

  @ArchTest
  static final ArchRule coreDoesNotUseFencedOffClasses =
      noClasses()
          .that(CORE.and(not(FENCED_OFF)))
          .and()
          // Its method prove is the entry to the inclusion proofs, and nothing in the core calls
          // it.
          .doNotHaveFullyQualifiedName("io.meshpay.state.journal.read.JournalReader")
          .should()
          .dependOnClassesThat(FENCED_OFF)
          .orShould()
          .callMethod("io.meshpay.state.journal.read.JournalReader", "prove", "long", "long");

  /** The stages only write their counters and histograms, so no vote depends on a metric. */
  @ArchTest
  static final ArchRule coreNeverReadsItsMetrics =
      noClasses()
          .that(CORE)
          .and()
          .resideOutsideOfPackage("io.meshpay.pipeline.metrics..")
          .should()
          .accessTargetWhere(
              describe(
                  "a metric is read",
                  access ->
                      access.getTargetOwner().getPackageName().equals("io.meshpay.pipeline.metrics")
                          && !access.getTargetOwner().isEnum()
                          && access.getTarget() instanceof CodeUnitAccessTarget target
                          && !target.getRawReturnType().isEquivalentTo(void.class)
                          // The clock, whose readings are passed back as the ends of intervals.
                          && !target.getName().equals("now")));

  /** Only a member's driver sends requests; the rules of a committee change are plain functions. */
  @ArchTest
  static final ArchRule rulesOfACommitteeChangeUseNoNetwork =
      noClasses()
          .that(CORE)
          .and()
          .resideOutsideOfPackages(
              "io.meshpay.core.change.net..", "io.meshpay.core.change.member..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.meshpay.core.change.net..");

  @ArchTest
  static final ArchRule paymentRulesSeeShardsOnlyThroughTheirPort =
      noClasses()
          .that()
          .haveNameMatching(
              "io\\.meshpay\\.state\\.rules\\.(PaymentRules|PaymentChange|ThawRules"
                  + "|Ledger(Thaws|Withdrawals|Initializer)|SupplyLimit|VoteLimiter)(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "io\\.meshpay\\.state\\.(shard\\..*|rules\\.(CapacityMessage|CrossShardCredits"
                  + "|ForeignCapacity|PayeeReservations|ShardEntries).*)");

  @ArchTest
  static final ArchRule disruptorIsUsedOnlyByDrivers =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.meshpay.pipeline.driver..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("com.lmax..");

  /**
   * Code that runs in the simulator and must be deterministic. The last two exclusions run only on
   * real machines.
   */
  private static final DescribedPredicate<JavaClass> SIMULATED =
      PURE.or(
              resideInAnyPackage(
                  "io.meshpay.pipeline..",
                  "io.meshpay.state..",
                  "io.meshpay.authority.archive..",
                  "io.meshpay.authority.index..",
                  "io.meshpay.cluster.log..",
                  "io.meshpay.client.session..",
                  "io.meshpay.client.wallet..",
                  "io.meshpay.simulator.."))
          .and(
              not(
                  nameMatching(
                      "io\\.meshpay\\.(simulator\\.(SimulateCommand|crowd\\.CrowdCommand)"
                          + "|client\\.wallet\\.DiskWalletStorage"
                          + "|state\\.store\\.ChronicleAccountStore).*")))
          .as("what a simulation runs");

  @ArchTest
  static final ArchRule timeIsInjected =
      noClasses()
          .that(SIMULATED)
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(Math.class, "random");

  @ArchTest
  static final ArchRule randomnessIsInjected =
      noClasses()
          .that(SIMULATED)
          .and()
          // Their randomness affects only memory placement, never a result.
          .doNotHaveFullyQualifiedName("io.meshpay.state.store.WriteBackAccountStore")
          .and()
          .doNotHaveFullyQualifiedName("io.meshpay.pipeline.lanes.SwitchableVerifierGroup")
          .should()
          .callMethod(UUID.class, "randomUUID")
          .orShould()
          .callConstructor(Random.class)
          .orShould()
          .callConstructor(SplittableRandom.class)
          .orShould()
          .dependOnClassesThat()
          .haveNameMatching(
              "java\\.(security\\.SecureRandom|util\\.concurrent\\.ThreadLocalRandom)");

  /** Vert.x brings its own JSON classes and Jackson 2; MeshPay's code uses Jackson 3. */
  @ArchTest
  static final ArchRule oneJsonLibrary =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.vertx.core.json..",
              "com.fasterxml.jackson.core..",
              "com.fasterxml.jackson.databind..");

  /**
   * Micrometer's methods that take an object to measure hold it weakly; see {@code
   * FunctionCounters}. The client cannot depend on that class, and does the same itself.
   */
  @ArchTest
  static final ArchRule metersKeepTheirSourcesAlive =
      noClasses()
          .should()
          .accessTargetWhere(
              describe(
                  "Micrometer holds the measured object weakly; use Gauge.builder(name, supplier)"
                      + " or FunctionCounters.builder",
                  access ->
                      access.getTargetOwner().getPackageName().startsWith("io.micrometer.")
                          && access.getTarget() instanceof CodeUnitAccessTarget target
                          && holdsItsObjectWeakly(target)
                          && !(target.getOwner().getSimpleName().equals("FunctionCounter")
                              && List.of("FunctionCounters", "ClientMetrics")
                                  .contains(access.getOriginOwner().getSimpleName()))));

  private static boolean holdsItsObjectWeakly(CodeUnitAccessTarget method) {
    return (method.getName().startsWith("gauge") && !method.getRawParameterTypes().isEmpty())
        || method.getRawParameterTypes().stream()
            .anyMatch(type ->
                type.isEquivalentTo(ToDoubleFunction.class) || type.isEquivalentTo(Number.class));
  }

  @ArchTest
  static final ArchRule ratisStaysBehindTheReplicatedLog =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.meshpay.raft..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.apache.ratis..");

  @ArchTest
  static final ArchRule chronicleMapStaysInTheStateStore =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.meshpay.state..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("net.openhft..");

  @ArchTest
  static final ArchRule theLedgerDoesNotKnowChronicleMap =
      noClasses()
          .that()
          .resideInAPackage("io.meshpay.state.rules..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("net.openhft..");

  /**
   * The operator's side of a committee change, on which {@code meshpay committee change} builds.
   */
  private static final DescribedPredicate<JavaClass> COORDINATOR_API =
      resideInAnyPackage("io.meshpay.authority..", "io.meshpay.core..")
          .and(
              nameMatching(
                  "io\\.meshpay\\.(authority|core)\\.(change\\.(InvalidChangeException|plan\\.ChangePlan(Json)?"
                      + "|coordinator\\.(Change(Coordinator|FailedException|Listener|Outcome|Step)|CommitteeStatus|Preflight)"
                      + "|message\\.Member(Phase|Status)|net\\.ChangeNetwork|opening\\.Opening)"
                      + "|command\\.(ChangeApproval|ConfigOption|PassphraseOption)|epoch\\.ChangeLinks)(\\$.*)?"));

  @ArchTest
  static final ArchRule onlyTheCommitteeCommandsUseTheCoordinator =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.meshpay.core..",
              "io.meshpay.authority..",
              "io.meshpay.cluster..",
              "io.meshpay.simulator..",
              "io.meshpay.committee.command",
              "io.meshpay.committee.cluster")
          .should()
          .dependOnClassesThat(COORDINATOR_API);

  /**
   * Some classes are public only for neighbouring packages; other modules may use only those
   * listed. The cluster and the simulator assemble authorities of their own from these parts.
   */
  @ArchTest
  static final ArchRule otherModulesUseOnlyAuthorityCommandsAndSettings =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "io.meshpay.core..",
              "io.meshpay.authority..",
              "io.meshpay.cluster..",
              "io.meshpay.simulator..")
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("io.meshpay.authority..", "io.meshpay.core..")
                  .and(not(COORDINATOR_API))
                  .and(
                      not(
                          nameMatching(
                              "io\\.meshpay\\.authority\\.(audit\\.AuditCommand"
                                  + "|command\\.(AuthorityCommand|BackupSuccession|HandedOverData)"
                                  + "|config\\.(AuthorityConfig|JournalConfig)).*"))));

  @ArchTest
  static final ArchRule otherModulesDoNotUseLedgerInternals =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.meshpay.state..")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(
              "io\\.meshpay\\.state\\.(rules\\.(PaymentRules|PaymentChange|PendingOrderStorage)"
                  + "|store\\.(AccountCursor|AccountSlot)).*");
}
