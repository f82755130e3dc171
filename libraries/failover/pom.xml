<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-failover</artifactId>
  <name>Conclave failover</name>
  <description>Active and standby for any service</description>
  <properties>
    <maven.javadoc.skip>${libraries.javadoc.skip}</maven.javadoc.skip>
    <!-- Later steps of the build add files to this jar, so each build must begin with a new one. -->
    <maven.jar.forceCreation>true</maven.jar.forceCreation>
    <module.name>conclave.failover</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-client</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-recipes</artifactId></dependency>
    <!-- Packed into the jar, see below. -->
    <dependency><groupId>conclave</groupId><artifactId>conclave-http</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- For the conclave command, which has Netty and conclave-http on its class path. -->
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>unshaded</id>
            <goals><goal>jar</goal></goals>
            <configuration><classifier>unshaded</classifier></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>shipped-jars</id>
            <phase>${publishing.phase}</phase>
            <goals><goal>list</goal></goals>
            <configuration>
              <outputFile>${licenses.directory}/jars.txt</outputFile>
              <outputEncoding>UTF-8</outputEncoding>
              <outputAbsoluteArtifactFilename>true</outputAbsoluteArtifactFilename>
              <includeScope>runtime</includeScope>
              <!-- The same libraries as in the artifactSet below. -->
              <includeGroupIds>io.netty</includeGroupIds>
              <excludeArtifactIds>netty-transport-native-epoll</excludeArtifactIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
      <!-- A project with ZooKeeper's client has Netty 4.1 without its HTTP codec, and 4.2's codec fails on it: the jar brings its own Netty, under another name. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>${shade-plugin.version}</version>
        <executions>
          <execution>
            <id>http</id>
            <phase>${publishing.phase}</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <minimizeJar>true</minimizeJar>
              <artifactSet>
                <includes>
                  <include>conclave:conclave-http</include>
                  <include>io.netty:*</include>
                </includes>
                <excludes><exclude>io.netty:netty-transport-native-epoll</exclude></excludes>
              </artifactSet>
              <relocations>
                <relocation><pattern>conclave.http</pattern><shadedPattern>conclave.failover.shaded.http</shadedPattern></relocation>
                <relocation><pattern>io.netty</pattern><shadedPattern>conclave.failover.shaded.netty</shadedPattern></relocation>
              </relocations>
              <transformers>
                <!-- Keeps the manifest of this module. -->
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/THIRD-PARTY.txt</resource><file>${licenses.directory}/THIRD-PARTY.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/sbom.cdx.json</resource><file>${licenses.directory}/sbom.cdx.json</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource><file>${maven.multiModuleProjectDirectory}/LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/NOTICE</resource><file>${maven.multiModuleProjectDirectory}/NOTICE</file>
                </transformer>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- The transformers add these texts. -->
                    <exclude>META-INF/*LICENSE</exclude>
                    <exclude>META-INF/NOTICE</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin><groupId>org.moditect</groupId><artifactId>moditect-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
