<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-consensus</artifactId>
  <name>Conclave consensus</name>
  <description>Leader election and atomic broadcast as a deterministic core, without I/O</description>
  <properties>
    <module.name>conclave.consensus</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-protocol</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><scope>test</scope></dependency>
  </dependencies>
  <profiles>
    <profile>
      <!-- Reports the changes of the code that this module's tests don't notice. See docs/internals/simulation.md. -->
      <id>mutations</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <dependencies>
              <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>${pitest-junit5.version}</version></dependency>
            </dependencies>
            <configuration>
              <parseSurefireArgLine>false</parseSurefireArgLine>
              <jvmArgs><jvmArg>-XX:+UseSerialGC</jvmArg><jvmArg>-XX:TieredStopAtLevel=1</jvmArg><jvmArg>-Xmx512m</jvmArg></jvmArgs>
              <excludedMethods><method>toString</method></excludedMethods>
              <outputFormats><format>HTML</format><format>XML</format></outputFormats>
            </configuration>
            <executions>
              <execution><phase>test-compile</phase><goals><goal>mutationCoverage</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
