<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.3.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-cli</artifactId>
  <name>Conclave cli</name>
  <description>The one conclave command</description>
  <properties>
    <module.name>conclave.cli</module.name>
    <test.forks>3</test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-server</artifactId></dependency>
    <!-- The server loads it for etcdClientPort. -->
    <dependency><groupId>conclave</groupId><artifactId>conclave-etcd</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-client</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-recipes</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-failover</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-simulator</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-terminal</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory><filtering>true</filtering></resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <!-- The shell's terminal and the failover of Redis take longest: they come first. -->
        <configuration><runOrder>reversealphabetical</runOrder></configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <!-- What bin/conclave runs from: every jar of the command in one directory. -->
      <id>dist</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <configuration><outputDirectory>${dist.directory}/lib</outputDirectory></configuration>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>dist</id>
                <phase>package</phase>
                <goals><goal>copy-dependencies</goal></goals>
                <configuration>
                  <outputDirectory>${dist.directory}/lib</outputDirectory>
                  <includeScope>runtime</includeScope>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
