<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.muster</groupId>
    <artifactId>muster-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>pom.xml</relativePath>
  </parent>

  <!--
    No module depends on this one, so .ci/lint runs it beside the compilers. The file is in the root directory because
    the formatter reads only below its POM.
  -->
  <artifactId>muster-lint</artifactId>
  <packaging>pom</packaging>
  <name>Muster Lint</name>
  <description>Checks the style and the formatting of all modules</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <build>
    <directory>${project.basedir}/target/lint</directory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-checkstyle-plugin</artifactId>
        <version>${checkstyle-plugin.version}</version>
        <configuration>
          <configLocation>${project.basedir}/config/checkstyle/checkstyle.xml</configLocation>
          <!-- A URI, because the plugin reads this text as Latin-1, which would break a path with accents. -->
          <propertyExpansion>cfg=${project.baseUri}config/checkstyle</propertyExpansion>
          <sourceDirectories>${project.basedir}</sourceDirectories>
          <includes>config/cluster/*.java,muster-*/src/main/java/**/*.java,muster-*/src/test/java/**/*.java,muster-runtimes/*/src/*/java/**/*.java,muster-runtimes/application/java/**/*.java,muster-runtimes/parity/java/**/*.java</includes>
          <violationSeverity>error</violationSeverity>
          <consoleOutput>true</consoleOutput>
        </configuration>
        <dependencies>
          <dependency>
            <groupId>com.puppycrawl.tools</groupId>
            <artifactId>checkstyle</artifactId>
            <version>${checkstyle.version}</version>
          </dependency>
        </dependencies>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>config/cluster/*.java</include>
              <include>muster-*/src/main/java/**/*.java</include>
              <include>muster-*/src/test/java/**/*.java</include>
              <include>muster-runtimes/*/src/*/java/**/*.java</include>
              <include>muster-runtimes/application/java/**/*.java</include>
              <include>muster-runtimes/parity/java/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>ci</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-checkstyle-plugin</artifactId>
            <executions>
              <execution>
                <id>style-and-directions</id>
                <phase>process-sources</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>formatted</id>
                <phase>process-sources</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
