<?xml version="1.0"?>
<!DOCTYPE suppressions PUBLIC "-//Checkstyle//DTD SuppressionFilter Configuration 1.2//EN"
    "https://checkstyle.org/dtds/suppressions_1_2.dtd">
<!-- Each line names its reason. -->
<suppressions>
  <!-- The name of a test is its documentation. -->
  <suppress checks="MissingJavadoc(Type|Method)" files="[\\/]src[\\/]test[\\/]"/>
  <!-- Only the API needs Javadoc on each method. These packages have no type of the public API. -->
  <suppress checks="MissingJavadocMethod" files="[\\/]io[\\/]muster[\\/](apply|auth|bench|bytecode|cli|codec|codes|config|discovery|duty|example|inspect|json|node|platform|release|scope|serializer|status|tls|wire)[\\/]"/>
  <suppress checks="MissingJavadocMethod" files="[\\/]io[\\/]muster[\\/](cdi[\\/](extension|guard|health|metrics|result|service)|service[\\/](\w+[\\/])?internal|testing[\\/](files|host|nemesis))[\\/]"/>
  <!-- Its builder is released as a nested class, so it cannot move to a file of its own. -->
  <suppress checks="FileLength" files="[\\/]MusterNode\.java$"/>
  <!-- The application of the runtime suite is test code. -->
  <suppress checks="MissingJavadoc(Type|Method)" files="[\\/]muster-runtimes[\\/]"/>
  <!-- Constructors of records that leave out the latest components. -->
  <suppress checks="ParameterNumber" files="(HandshakeInfo|NodeMetadata)\.java"/>
</suppressions>
