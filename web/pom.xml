<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.meshpay</groupId>
    <artifactId>meshpay</artifactId>
    <version>1.0.0</version>
  </parent>

  <artifactId>web</artifactId>
  <description>The web node, the browser pages (wallet, till and cash desk) and the TypeScript client.</description>

  <properties>
    <tests.jvm>@${root.dir}/.mvn/short-tests.jvmargs</tests.jvm>
    <typescript.checks.skip>${skipTests}</typescript.checks.skip>
  </properties>

  <dependencies>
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
      <artifactId>command-kit</artifactId>
    </dependency>
    <dependency>
      <!-- The client module declares this QR code library as optional. -->
      <groupId>com.google.zxing</groupId>
      <artifactId>core</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <configuration>
          <executable>${project.basedir}/build.sh</executable>
        </configuration>
        <executions>
          <execution>
            <id>build-pages</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <arguments>
                <argument>pages</argument>
                <argument>${project.build.outputDirectory}/io/meshpay/web/pages</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- tsc, ESLint, Prettier and Vitest. The browser tests need the launcher, so the cli module runs them. -->
            <id>check-typescript</id>
            <phase>verify</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${typescript.checks.skip}</skip>
              <arguments>
                <argument>check</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- -Dit.test=NAME runs only the named integration tests, without the TypeScript checks. -->
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <typescript.checks.skip>true</typescript.checks.skip>
      </properties>
    </profile>
  </profiles>
</project>
