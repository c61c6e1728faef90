<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.meshpay</groupId>
    <artifactId>meshpay</artifactId>
    <version>1.3.0</version>
  </parent>

  <artifactId>committee</artifactId>
  <description>Creates and changes committees and clusters, and runs a committee as local processes.</description>

  <properties>
    <tests.jvm>@${root.dir}/.mvn/short-tests.jvmargs</tests.jvm>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.meshpay</groupId>
      <artifactId>command-kit</artifactId>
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
      <artifactId>web</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
