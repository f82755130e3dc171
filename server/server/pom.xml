<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-server</artifactId>
  <name>Conclave server</name>
  <description>The server: configuration, client port, ports between servers, AdminServer</description>
  <properties>
    <module.name>conclave.server</module.name>
    <test.forks>2</test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-protocol</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-state</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-keyspace</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-storage</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-consensus</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-replica</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-http</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-report</artifactId></dependency>
    <!-- For etcdClientPort only. The command and the testkit contain it. -->
    <dependency><groupId>conclave</groupId><artifactId>conclave-etcd</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <!-- Native transports for Linux on x86-64 and ARM64; other systems use the JDK's selectors. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <!-- BoringSSL for the same systems. The command contains it; elsewhere it would change Netty's default for the whole application. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope><optional>true</optional><exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope><optional>true</optional><exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory><filtering>true</filtering></resource>
      <resource><directory>${project.build.directory}/notices</directory><targetPath>META-INF</targetPath></resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- As in bin/conclave: Java encodes file names by the locale. -->
        <configuration><environmentVariables><LC_ALL>C.UTF-8</LC_ALL></environmentVariables></configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <!-- Unpacked sources may lie in another project's repository, whose commit isn't theirs. -->
    <profile>
      <id>checkout</id>
      <activation><file><exists>${basedir}/../../.git</exists></file></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>io.github.git-commit-id</groupId>
            <artifactId>git-commit-id-maven-plugin</artifactId>
            <version>${git-commit-id-plugin.version}</version>
            <executions><execution><goals><goal>revision</goal></goals></execution></executions>
            <configuration>
              <useNativeGit>true</useNativeGit>
              <offline>true</offline>
              <failOnNoGitDirectory>false</failOnNoGitDirectory>
              <failOnUnableToExtractRepoInfo>false</failOnUnableToExtractRepoInfo>
              <includeOnlyProperties><property>^git.(commit.id|dirty)$</property></includeOnlyProperties>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
