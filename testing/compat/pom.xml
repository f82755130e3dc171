<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-compat</artifactId>
  <name>Conclave compat</name>
  <description>Tests with ZooKeeper's servers and clients, Curator and kazoo</description>
  <properties>
    <module.name>conclave.compat</module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- The servers to test: apache (ZooKeeper, the reference), conclave, or both. -->
    <conclave.compat.target>both</conclave.compat.target>
    <test.forks>4</test.forks>
    <!-- As in the parent without "classfile", because the clients' classes refer to missing annotations. -->
    <javac.lint>auxiliaryclass,cast,deprecation,dep-ann,divzero,empty,exports,fallthrough,finally,module,opens,options,overloads,overrides,path,preview,rawtypes,removal,requires-automatic,requires-transitive-automatic,static,strictfp,synchronization,text-blocks,unchecked,varargs</javac.lint>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-recipes</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.curator</groupId><artifactId>curator-x-discovery</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <!-- Undeclared runtime dependencies of ZooKeeper's server. -->
    <dependency><groupId>commons-cli</groupId><artifactId>commons-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-servlet</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-prometheus-metrics</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kerby</groupId><artifactId>kerb-simplekdc</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The oldest supported client needs a separate class loader, because it conflicts with the newest. -->
            <id>old-client</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper.old.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>${zookeeper.old.version}</version></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/old-client</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- Only for the processes of FipsTest; they conflict with the ordinary Bouncy Castle. -->
            <id>fips</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bc-fips</artifactId><version>${bc-fips.version}</version></artifactItem>
                <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bctls-fips</artifactId><version>${bctls-fips.version}</version></artifactItem>
                <artifactItem><groupId>org.bouncycastle</groupId><artifactId>bcutil-fips</artifactId><version>${bcutil-fips.version}</version></artifactItem>
              </artifactItems>
              <stripVersion>true</stripVersion>
              <outputDirectory>${project.build.directory}/fips</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <!-- Older servers for mixed ensembles; they run as separate processes. -->
            <id>server-3.8</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper.38.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>${zookeeper.38.version}</version></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/apache-${zookeeper.38.version}</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>server-3.6</id>
            <phase>process-test-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><version>${zookeeper.36.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper-jute</artifactId><version>${zookeeper.36.version}</version></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/apache-${zookeeper.36.version}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The slowest classes, those of the recipes, run first, so that all JVMs finish at about the same time. -->
          <runOrder>reversealphabetical</runOrder>
          <systemPropertyVariables>
            <conclave.compat.target>${conclave.compat.target}</conclave.compat.target>
            <conclave.compat.oldClient>${project.build.directory}/old-client</conclave.compat.oldClient>
            <conclave.compat.apache38>${project.build.directory}/apache-${zookeeper.38.version}</conclave.compat.apache38>
            <conclave.compat.apache36>${project.build.directory}/apache-${zookeeper.36.version}</conclave.compat.apache36>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
