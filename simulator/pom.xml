<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.meshpay</groupId>
    <artifactId>meshpay</artifactId>
    <version>1.1.0</version>
  </parent>

  <artifactId>simulator</artifactId>
  <description>Deterministic simulation of a whole committee in one process, reproducible from a seed.</description>

  <properties>
    <tests.jvm>@${root.dir}/.mvn/short-tests.jvmargs</tests.jvm>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>protocol</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>state-store</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>ingest-pipeline</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>authority-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>mesh-io</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>authority</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>cluster</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>gateway</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>site</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>command-kit</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Simulated disks and ledger databases with seeded fault injection, shared with the tests of their modules. -->
            <id>add-simulated-disks</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${root.dir}/state-store/src/testing/java</source>
                <source>${root.dir}/authority-core/src/testing/java</source>
                <source>${root.dir}/client/src/testing/java</source>
                <source>${root.dir}/gateway/src/testing/java</source>
              </sources>
            </configuration>
          </execution>
          <execution>
            <!-- The contract test of the replicated log, shared by cluster and simulator. -->
            <id>add-cluster-testing</id>
            <phase>generate-test-sources</phase>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${root.dir}/cluster/src/testing/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The optimising compiler pays off only over the thousands of runs of the full rounds. -->
      <id>long-run</id>
      <activation>
        <property>
          <name>meshpay.long</name>
        </property>
      </activation>
      <properties>
        <tests.jvm>-XX:+UseSerialGC</tests.jvm>
      </properties>
    </profile>
  </profiles>
</project>
