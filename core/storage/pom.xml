<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-storage</artifactId>
  <name>Conclave storage</name>
  <description>Transaction log, snapshots, epoch files, recovery</description>
  <properties>
    <module.name>conclave.storage</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-protocol</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-state</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-keyspace</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-consensus</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><scope>test</scope></dependency>
    <!-- Undeclared runtime dependencies of ZooKeeper's classes. -->
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
