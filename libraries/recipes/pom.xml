<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-recipes</artifactId>
  <name>Conclave recipes</name>
  <description>Locks, elections, barriers, queues, groups, naming, configuration: what applications build on znodes</description>
  <properties>
    <maven.javadoc.skip>${libraries.javadoc.skip}</maven.javadoc.skip>
    <!-- Later steps of the build add files to this jar, so each build must begin with a new one. -->
    <maven.jar.forceCreation>true</maven.jar.forceCreation>
    <module.name>conclave.recipes</module.name>
    <test.forks>5</test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-client</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-simulator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
