<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: a project that imports this gets only the versions below. -->
  <groupId>conclave</groupId>
  <artifactId>conclave-bom</artifactId>
  <version>0.8.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Conclave BOM</name>
  <description>The versions of the libraries that belong together</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>
  <dependencyManagement>
    <dependencies>
      <dependency><groupId>conclave</groupId><artifactId>conclave-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>conclave</groupId><artifactId>conclave-recipes</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>conclave</groupId><artifactId>conclave-failover</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>conclave</groupId><artifactId>conclave-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>conclave</groupId><artifactId>conclave-protocol</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <build>
    <plugins>
      <!-- So that "mvn spotless:apply" finds it in every module. There is nothing to format here. -->
      <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
    </plugins>
  </build>
</project>
