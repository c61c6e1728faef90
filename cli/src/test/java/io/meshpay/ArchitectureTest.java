package io.meshpay;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Enforces the module structure of {@code docs/architecture.md} with ArchUnit: dependencies point
 * downwards only.
 */
@AnalyzeClasses(packages = "io.meshpay", importOptions = DoNotIncludeTests.class)
@ArchTag("slow")
final class ArchitectureTest {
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
          .layer("authority")
          .definedBy("io.meshpay.authority..")
          .layer("client")
          .definedBy("io.meshpay.client..")
          .layer("command-kit")
          .definedBy("io.meshpay.command..")
          .optionalLayer("gateway")
          .definedBy("io.meshpay.gateway..")
          .layer("web")
          .definedBy("io.meshpay.web..")
          .layer("cluster")
          .definedBy("io.meshpay.cluster..")
          .layer("simulator")
          .definedBy("io.meshpay.simulator..")
          .layer("load-generator")
          .definedBy("io.meshpay.load..")
          .layer("tools")
          .definedBy("io.meshpay.tools..")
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
              "authority",
              "cluster",
              "client",
              "gateway",
              "command-kit")
          .whereLayer("load-generator")
          .mayOnlyAccessLayers("protocol", "mesh-io", "client", "command-kit")
          .whereLayer("tools")
          .mayOnlyAccessLayers(
              "protocol",
              "mesh-io",
              "node",
              "authority",
              "client",
              "gateway",
              "web",
              "cluster",
              "load-generator",
              "command-kit")
          .whereLayer("cli")
          .mayOnlyAccessLayers(
              "tools",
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
              "authority-core",
              "command-kit");

  /** An application that embeds the client gets no command-line code. */
  @ArchTest
  static final ArchRule librariesHoldNoCommands =
      noClasses()
          .that()
          .resideInAnyPackage("io.meshpay.protocol..", "io.meshpay.mesh..", "io.meshpay.client..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("picocli..");

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("io.meshpay.(**)").should().beFreeOfCycles();

  /**
   * The packages of the protocol module that do I/O. Its other packages must not depend on them.
   */
  private static final String[] PROTOCOL_IO_PACKAGES = {"io.meshpay.protocol.file.."};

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

  @ArchTest
  static final ArchRule ledgerIsIndependentOfItsDriver =
      noClasses()
          .that()
          .resideInAnyPackage("io.meshpay.protocol..", "io.meshpay.state..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.vertx..", "io.netty..", "com.lmax..", "io.micrometer..");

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

  @ArchTest
  static final ArchRule ratisStaysBehindTheReplicatedLog =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.meshpay.cluster.ratis..")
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
              "io.meshpay.cli.committee",
              "io.meshpay.cli.clusteradmin")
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
                                  + "|command\\.AuthorityCommand"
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
