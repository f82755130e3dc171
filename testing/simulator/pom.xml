<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-simulator</artifactId>
  <name>Conclave simulator</name>
  <description>Whole ensembles in one thread from one seed: virtual time, network and disks</description>
  <properties>
    <module.name>conclave.simulator</module.name>
    <test.jit>-XX:+TieredCompilation</test.jit>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-protocol</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-state</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-keyspace</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-consensus</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-storage</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-replica</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- Reports what this module's tests reach of consensus and replica. See docs/internals/simulation.md. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <configuration>
              <includes><include>conclave/consensus/**</include><include>conclave/replica/**</include></includes>
            </configuration>
            <executions>
              <execution><id>agent</id><goals><goal>prepare-agent</goal></goals></execution>
              <execution><id>report</id><phase>test</phase><goals><goal>report-aggregate</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration><argLine>${test.jvm.args} @{argLine}</argLine></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
