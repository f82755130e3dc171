<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-examples</artifactId>
  <name>Conclave examples</name>
  <description>Compiles the folder "examples" with this project's lint. The tests of deploy/packaging run it.</description>
  <properties>
    <examples>${project.basedir}/../../examples</examples>
    <module.name>conclave.examples</module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- The examples have no annotations. -->
    <nullaway.checks>-Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=example</nullaway.checks>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-recipes</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-testkit</artifactId></dependency>
    <!-- The testkit's published jar contains it. -->
    <dependency><groupId>conclave</groupId><artifactId>conclave-server</artifactId></dependency>
    <dependency><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.curator</groupId><artifactId>curator-recipes</artifactId><scope>provided</scope></dependency>
  </dependencies>
  <build>
    <sourceDirectory>${examples}/src/main/java</sourceDirectory>
  </build>
  <profiles>
    <profile>
      <!-- For .ci/run: also the examples whose dependencies "mvn verify" doesn't download, and the first programs. -->
      <id>all-examples</id>
      <dependencies>
        <dependency>
          <groupId>org.apache.hadoop</groupId><artifactId>hadoop-annotations</artifactId><version>${hadoop.version}</version><scope>provided</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>org.apache.hadoop</groupId><artifactId>hadoop-common</artifactId><version>${hadoop.version}</version><scope>provided</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>org.apache.hadoop</groupId><artifactId>hadoop-hdfs</artifactId><version>${hadoop.version}</version><scope>provided</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>org.apache.hadoop</groupId><artifactId>hadoop-hdfs-client</artifactId><version>${hadoop.version}</version><scope>provided</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>org.apache.dubbo</groupId><artifactId>dubbo</artifactId><version>${dubbo.version}</version><scope>provided</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><scope>provided</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <!-- Three of the first programs have the same name, so they are compiled apart. -->
            <executions>
              <execution>
                <id>others</id>
                <goals><goal>compile</goal></goals>
                <configuration>
                  <compileSourceRoots>
                    <root>${examples}/src/main/java</root>
                    <root>${examples}/src/etcd/java</root>
                    <root>${examples}/src/hdfs/java</root>
                    <root>${examples}/src/dubbo/java</root>
                    <root>${examples}/first-programs/client/src/main/java</root>
                    <root>${examples}/first-programs/curator/src/main/java</root>
                  </compileSourceRoots>
                  <outputDirectory>${project.build.directory}/others</outputDirectory>
                  <skipMain>false</skipMain>
                </configuration>
              </execution>
              <execution>
                <id>jetcd</id>
                <goals><goal>compile</goal></goals>
                <configuration>
                  <compileSourceRoots><root>${examples}/first-programs/jetcd/src/main/java</root></compileSourceRoots>
                  <outputDirectory>${project.build.directory}/jetcd</outputDirectory>
                  <skipMain>false</skipMain>
                </configuration>
              </execution>
              <execution>
                <id>recipes</id>
                <goals><goal>compile</goal></goals>
                <configuration>
                  <!-- Without its module descriptor. -->
                  <compileSourceRoots><root>${examples}/first-programs/recipes/src/main/java/example</root></compileSourceRoots>
                  <outputDirectory>${project.build.directory}/recipes</outputDirectory>
                  <skipMain>false</skipMain>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
