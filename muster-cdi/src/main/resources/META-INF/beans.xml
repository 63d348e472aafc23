<?xml version="1.0" encoding="UTF-8"?>
<!-- Annotated, so that every container sees the stereotype; the extension adds all internals itself, except the guard. -->
<beans xmlns="https://jakarta.ee/xml/ns/jakartaee"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/beans_4_0.xsd"
       version="4.0" bean-discovery-mode="annotated">
  <scan>
    <exclude name="io.muster.cdi.*"/>
    <exclude name="io.muster.cdi.extension.**"/>
    <exclude name="io.muster.cdi.health.**"/>
    <exclude name="io.muster.cdi.metrics.**"/>
    <exclude name="io.muster.cdi.rest.**"/>
    <exclude name="io.muster.cdi.service.**"/>
  </scan>
</beans>
