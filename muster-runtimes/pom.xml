<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.muster</groupId>
    <artifactId>muster-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>muster-runtimes</artifactId>
  <packaging>pom</packaging>
  <name>Muster Runtimes</name>
  <description>Applications, packaged for each runtime, and the suite that runs them there</description>

  <modules>
    <module>helidon</module>
    <module>quarkus</module>
    <module>quarkus4</module>
    <module>war</module>
    <module>weld</module>
    <module>orders-helidon</module>
    <module>orders-quarkus</module>
    <module>orders-war</module>
    <module>suite</module>
  </modules>

  <properties>
    <!-- These tests start a server on a fixed port. -->
    <test.jvms>1</test.jvms>
    <module.name>io.muster.runtimes</module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- The runtimes' own dependencies do not converge. -->
    <enforcer.skip>true</enforcer.skip>
    <javac.lint>all,-processing,-classfile,-path</javac.lint>
    <application>${project.basedir}/../application</application>

    <quarkus4.version>4.0.2.1</quarkus4.version>
    <!-- The newest versions of this extension and of its library that resolve. -->
    <quarkus-fault-tolerance.version>3.38.1</quarkus-fault-tolerance.version>
    <smallrye-fault-tolerance.version>6.11.2</smallrye-fault-tolerance.version>
    <smallrye-config4.version>4.3.1</smallrye-config4.version>
    <liberty.version>26.0.0.3</liberty.version>
    <wildfly.version>39.0.1.Final</wildfly.version>
    <payara7.version>7.2026.12</payara7.version>
    <weld6.version>6.0.5.Final</weld6.version>
    <persistence-api.version>3.2.0</persistence-api.version>
    <hibernate.version>7.4.17.Final</hibernate.version>
    <jboss-logging.version>3.6.3.Final</jboss-logging.version>
    <resource-api.version>2.1.0</resource-api.version>
    <ejb-api.version>4.0.1</ejb-api.version>
    <war-plugin.version>3.5.1</war-plugin.version>
  </properties>
</project>
