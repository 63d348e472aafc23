<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN"
    "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<!-- Each line names its reason. -->
<suppressions>
  <!-- The name of a test is its documentation. -->
  <suppress checks="MissingJavadoc(Type|Method)" files="[\\/]src[\\/]test[\\/]"/>
  <!-- These members are public only so that other internal packages can reach them. -->
  <suppress checks="MissingJavadocMethod" files="[\\/]io[\\/]muster[\\/](node|cdi[\\/]extension)[\\/]"/>
  <!-- Its builder is released as a nested class, so it cannot move to a file of its own. -->
  <suppress checks="FileLength" files="[\\/]MusterNode\.java$"/>
  <!-- A released record keeps its earlier constructor. -->
  <suppress checks="ParameterNumber" files="[\\/]muster[\\/]Member\.java$"/>
  <!-- The application of the runtime suite is test code. -->
  <suppress checks="MissingJavadoc(Type|Method)" files="[\\/]muster-runtimes[\\/]"/>
  <!-- Sample applications may have real doors and couriers. -->
  <suppress checks="IllegalTokenText" files="[\\/]muster-((cdi|services)[\\/]src[\\/]test|runtimes|helidon-example)[\\/]"/>
</suppressions>
