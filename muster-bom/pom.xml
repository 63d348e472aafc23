<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: an application that imports this file would also get the parent's versions of JUnit, H2 and others. -->
  <groupId>io.muster</groupId>
  <artifactId>muster-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Muster BOM</name>
  <description>The versions of Muster's libraries</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-cdi</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-mvstore</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-serializer-eclipse</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-services</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-temporal</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <!-- "mvn spotless:apply" must find the plugin in every module. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
