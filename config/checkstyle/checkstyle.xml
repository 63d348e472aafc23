<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!--
  Mechanical limits only: sizes, import directions and the presence of Javadoc. The formatter decides the layout.
  Change a wrong limit here instead of working around it.
-->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="fileExtensions" value="java"/>

  <module name="SuppressionFilter">
    <property name="file" value="${cfg}/suppressions.xml"/>
  </module>

  <!-- A long file may have two jobs. Divide it only if it has. -->
  <module name="FileLength">
    <property name="severity" value="info"/>
    <property name="max" value="500"/>
  </module>
  <module name="LineLength">
    <property name="max" value="120"/>
    <property name="ignorePattern" value="^(package|import) |https?://"/>
  </module>

  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="7"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>
    <module name="ImportControl">
      <property name="file" value="${cfg}/import-control.xml"/>
      <!-- Tests may reach further than the code they test; ArchUnit watches what they must not do. -->
      <property name="path" value="^.*[\\/]src[\\/]main[\\/].*$"/>
    </module>
    <module name="MissingJavadocType">
      <property name="scope" value="public"/>
    </module>
    <module name="MissingJavadocMethod">
      <property name="scope" value="public"/>
      <!-- Compact constructors are described by the Javadoc of their record. -->
      <property name="tokens" value="METHOD_DEF, CTOR_DEF, ANNOTATION_FIELD_DEF"/>
    </module>
  </module>
</module>
