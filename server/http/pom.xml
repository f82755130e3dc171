<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-http</artifactId>
  <name>Conclave HTTP</name>
  <description>HTTP ports, Prometheus's text format and the reader of text files, for Conclave's other modules</description>
  <properties>
    <module.name>conclave.http</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-protocol</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-harness</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
