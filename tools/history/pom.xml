<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>conclave</groupId>
    <artifactId>conclave</artifactId>
    <version>0.8.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>conclave-history</artifactId>
  <name>Conclave history</name>
  <description>Past states and changes of znodes and keys, and their undo</description>
  <properties>
    <module.name>conclave.history</module.name>
  </properties>
  <dependencies>
    <dependency><groupId>conclave</groupId><artifactId>conclave-storage</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-admin</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-client</artifactId></dependency>
    <dependency><groupId>conclave</groupId><artifactId>conclave-recipes</artifactId></dependency>
  </dependencies>
</project>
