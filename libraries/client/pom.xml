<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-client</artifactId>
  <name>Conclave client</name>
  <description>The Java client</description>
  <properties>
    <maven.javadoc.skip>${libraries.javadoc.skip}</maven.javadoc.skip>
    <!-- Later steps of the build add files to this jar, so each build must begin with a new one. -->
    <maven.jar.forceCreation>true</maven.jar.forceCreation>
    <module.name>conclave.client</module.name>
    <netty.version>${netty.client.version}</netty.version>
    <test.forks>3</test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-protocol</artifactId></dependency>
    <!-- Brings the rest of Netty. Named beside it, netty-transport 4.2 would come with the netty-common 4.1 of a project that has ZooKeeper's client. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
