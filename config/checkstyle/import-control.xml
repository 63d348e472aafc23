<?xml version="1.0"?>
<!DOCTYPE import-control PUBLIC "-//Checkstyle//DTD ImportControl Configuration 1.4//EN"
    "https://checkstyle.org/dtds/import_control_1_4.dtd">
<!--
  Direction rules: which package may import which.
  A package inherits what its parent allows, except local-only rules. Within one package the first matching rule wins.
  Checkstyle sees only imports; CorePurityTest and ArchitectureTest also catch fully qualified names.
-->
<import-control pkg="io.muster">
  <!-- Every package may use the JDK and the null annotations. -->
  <allow pkg="java"/>
  <allow pkg="javax.net"/>
  <allow pkg="javax.crypto"/>
  <allow pkg="javax.security"/>
  <allow pkg="javax.sql"/>
  <allow pkg="org.jspecify.annotations"/>
  <!-- Every layer reads its configuration through typed keys. -->
  <allow pkg="io.muster.config"/>
  <allow class="io.muster.spi.ConfigKey"/>
  <!-- JSON text, error codes, back-off and the differences between platforms have one implementation each, which uses only the JDK. -->
  <allow pkg="io.muster.platform"/>
  <allow pkg="io.muster.json"/>
  <allow pkg="io.muster.codes"/>
  <allow class="io.muster.duty.ExponentialBackoff"/>
  <!-- Every layer that holds data asks the heap for room. -->
  <allow pkg="io.muster.heap"/>
  <!-- Every layer may ask what the calling thread does. -->
  <allow pkg="io.muster.scope"/>
  <!-- The API may use only its service interfaces. -->
  <allow pkg="io.muster.(spi|read)" regex="true" exact-match="true" local-only="true"/>

  <!-- The API, its service interfaces and the read options are one layer and may name each other. -->
  <subpackage name="spi">
    <allow pkg="io.muster" exact-match="true"/>
    <!-- A custom storage implements these interfaces. -->
    <allow class="io.muster.log.LogStore"/>
    <allow class="io.muster.log.LogDevice"/>
    <allow class="io.muster.log.LogOwner"/>
    <allow class="io.muster.snapshot.SnapshotStore"/>
  </subpackage>
  <subpackage name="config">
    <allow pkg="io.muster" exact-match="true"/>
    <allow pkg="io.muster.spi"/>
  </subpackage>
  <subpackage name="heap">
    <allow pkg="javax.management"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="read">
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>

  <!-- The core is a pure function: only java.lang, ByteBuffer and the collections with a defined order. -->
  <subpackage name="raft" strategyOnMismatch="disallowed">
    <disallow class="java.util.Random"/>
    <disallow class="java.util.HashMap"/>
    <disallow class="java.util.HashSet"/>
    <disallow class="java.util.Hashtable"/>
    <disallow class="java.util.IdentityHashMap"/>
    <disallow class="java.util.WeakHashMap"/>
    <disallow class="java.util.SplittableRandom"/>
    <disallow class="java.util.Timer"/>
    <disallow class="java.util.TimerTask"/>
    <disallow class="java.util.Date"/>
    <disallow class="java.util.Calendar"/>
    <disallow class="java.util.UUID"/>
    <disallow class="java.util.ServiceLoader"/>
    <allow pkg="java.util" exact-match="true"/>
    <allow pkg="java.util.function" exact-match="true"/>
    <allow pkg="java.util.stream" exact-match="true"/>
    <allow class="java.nio.ByteBuffer"/>
    <allow pkg="org.jspecify.annotations"/>
    <allow pkg="io.muster.raft.quorum" local-only="true"/>

    <!-- Quorum arithmetic does not depend on the rest of the core. -->
    <subpackage name="quorum" strategyOnMismatch="disallowed">
      <allow pkg="java.util" exact-match="true"/>
      <allow pkg="java.util.function" exact-match="true"/>
      <allow pkg="org.jspecify.annotations"/>
      <disallow pkg="io.muster.raft"/>
    </subpackage>
  </subpackage>

  <!-- The libraries of the node are independent of each other, except as listed. -->
  <subpackage name="json">
    <disallow pkg="io.muster"/>
  </subpackage>
  <subpackage name="platform">
    <allow pkg="io.muster.codes"/>
    <disallow pkg="io.muster"/>
  </subpackage>
  <subpackage name="scope">
    <allow pkg="io.muster.platform"/>
    <disallow pkg="io.muster"/>
  </subpackage>
  <!-- The blocks of CallOptions, which beans and services share. -->
  <subpackage name="options">
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="duty">
    <disallow pkg="io.muster"/>
  </subpackage>
  <!-- The node's layers are storage, API, codec, transport and runtime. Storage is the lowest, and sees no other. -->
  <subpackage name="record">
    <allow pkg="io.muster.(record|raft)" regex="true" exact-match="true"/>
    <disallow pkg="io.muster"/>
  </subpackage>
  <subpackage name="log">
    <allow pkg="io.muster.(platform|record|raft)" regex="true" exact-match="true"/>
    <disallow pkg="io.muster"/>
  </subpackage>
  <subpackage name="snapshot">
    <allow pkg="io.muster.(codes|platform|record|raft|log)" regex="true" exact-match="true"/>
    <disallow pkg="io.muster"/>
  </subpackage>
  <subpackage name="wire">
    <allow pkg="io.muster.(duty|record|raft|raft\.quorum|spi|codec\.msgpack)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="codec">
    <disallow pkg="io.muster.duty"/>
    <allow pkg="io.muster.(spi|bytecode)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
    <!-- The codec's own layers are msgpack, type, shape, this package, state and view. -->
    <allow pkg="io.muster.codec.(msgpack|type|shape)" regex="true" exact-match="true" local-only="true"/>
    <subpackage name="msgpack">
      <disallow pkg="io.muster.codec"/>
    </subpackage>
    <subpackage name="type">
      <allow pkg="io.muster.codec.msgpack"/>
    </subpackage>
    <subpackage name="shape">
      <allow pkg="io.muster.codec.(msgpack|type)" regex="true" exact-match="true"/>
    </subpackage>
    <subpackage name="state">
      <allow pkg="io.muster.codec" exact-match="true"/>
      <allow pkg="io.muster.codec.(msgpack|type|shape)" regex="true" exact-match="true"/>
    </subpackage>
    <subpackage name="view">
      <allow pkg="io.muster.codec"/>
    </subpackage>
  </subpackage>
  <!-- Applying an entry is a function of the log, shared by the node and the simulator. -->
  <subpackage name="release">
    <allow pkg="io.muster.(raft|spi|codec|config)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.codec.(msgpack|type|state|view)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="inspect">
    <allow pkg="io.muster.(spi|codec)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.codec.(msgpack|type|state|view)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="bytecode">
    <allow pkg="io.muster.bytecode"/>
  </subpackage>
  <subpackage name="internal">
    <allow class="io.muster.apply.NodeClock"/>
    <allow pkg="io.muster.(spi|inspect|status)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="question">
    <allow class="io.muster.codec.TypeCodec"/>
    <allow class="io.muster.RequestException.Reason"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="status">
    <allow pkg="io.muster.read"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="apply">
    <allow pkg="io.muster.apply"/>
    <allow pkg="io.muster.(raft|spi|read|codec|bytecode|release|inspect)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.codec.(msgpack|type|state|view)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="tls">
    <allow pkg="javax.naming"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="auth">
    <allow pkg="io.muster.spi"/>
    <allow pkg="io.muster.(duty|raft|wire)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="transport">
    <allow pkg="io.muster.spi.PeerAuthenticator"/>
    <allow pkg="io.muster.(duty|record|raft|raft\.quorum|spi|tls|auth|wire)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <!-- Discovery produces the transport's addresses; the transport does not know their source. -->
  <subpackage name="discovery">
    <allow pkg="javax.naming"/>
    <allow pkg="io.muster.(duty|raft|spi|transport|wire)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <!-- The runtime may use all libraries of the node, and no module above it. -->
  <subpackage name="node">
    <disallow pkg="io.muster.cdi"/>
    <disallow pkg="io.muster.testing"/>
    <disallow pkg="io.muster.example"/>
    <allow pkg="io.muster"/>
    <!-- Layers: each package may use only packages above it in this list. -->
    <subpackage name="telemetry">
      <allow pkg="io.muster.node.(telemetry)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="threads">
      <allow pkg="io.muster.node.(telemetry|threads)" regex="true"/>
      <!-- The context of an application server is found in JNDI. -->
      <allow pkg="javax.naming"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="clock">
      <allow pkg="io.muster.node.(telemetry|threads|clock)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="events">
      <allow pkg="io.muster.node.(telemetry|threads|events)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="peer">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="call">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|call)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="request">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|request)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="storage">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|backup\.format|storage)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="snapshots">
      <allow class="io.muster.node.storage.GroupIds"/>
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|snapshots)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="standing">
      <allow pkg="io.muster.node.(standing)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="divergence">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|storage|standing|divergence)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="state">
      <allow class="io.muster.node.storage.GroupIds"/>
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|call|snapshots|divergence|state|standing)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="membership">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|membership|standing)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="write">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|state|membership|write)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="loop">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|request|storage|snapshots|divergence|state|membership|write|loop|standing)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="client">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|divergence|state|loop|client|standing)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="groups">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|storage|divergence|standing|state|membership|loop|client|groups)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="resync">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|snapshots|divergence|standing|groups|resync)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="remote">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|call|standing|state|loop|client|groups|remote)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="turns">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|standing|state|client|groups|remote|turns)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="release">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|storage|divergence|standing|state|loop|client|groups|resync|remote|release)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="history">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|call|storage|divergence|state|groups|release|history)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="voiding">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|call|divergence|standing|state|loop|groups|resync|voiding)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="admin">
      <disallow pkg="io.muster.node.(bootstrap|shutdown)" regex="true"/>
      <disallow pkg="io.muster.node" exact-match="true"/>
    </subpackage>
    <subpackage name="shutdown">
      <disallow pkg="io.muster.node.(admin|backup|bootstrap)" regex="true"/>
      <disallow pkg="io.muster.node" exact-match="true"/>
    </subpackage>
    <subpackage name="components">
      <disallow pkg="io.muster.node.(admin|backup|bootstrap|shutdown)" regex="true"/>
      <disallow pkg="io.muster.node" exact-match="true"/>
    </subpackage>
    <subpackage name="heap">
      <allow pkg="io.muster.node.(telemetry|threads|clock|peer|call|loop|groups|components|heap)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="catalog">
      <allow pkg="io.muster.node.(telemetry|threads|peer|storage|state|membership|loop|client|groups|components|catalog)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
    <subpackage name="backup">
      <disallow pkg="io.muster.node.(admin|shutdown)" regex="true"/>
      <disallow pkg="io.muster.node" exact-match="true"/>
      <!-- The format lies below the storage. -->
      <subpackage name="format">
        <allow pkg="io.muster.node.backup.format"/>
        <disallow pkg="io.muster.node"/>
      </subpackage>
    </subpackage>
    <subpackage name="bootstrap">
      <allow pkg="io.muster.node.(telemetry|threads|clock|events|peer|storage|bootstrap)" regex="true"/>
      <disallow pkg="io.muster.node"/>
    </subpackage>
  </subpackage>

  <!-- An optional storage sees only what any custom storage sees. -->
  <subpackage name="mvstore">
    <allow pkg="org.h2.mvstore"/>
    <allow pkg="org.h2.store.fs"/>
    <allow pkg="io.muster.(spi|log|snapshot|record|raft)" regex="true" exact-match="true"/>
  </subpackage>

  <subpackage name="serializer">
    <allow pkg="org.eclipse.serializer"/>
    <allow class="io.muster.codec.type.ZonedTimes"/>
    <allow pkg="io.muster" exact-match="true"/>
    <allow pkg="io.muster.spi"/>
  </subpackage>

  <!-- The services see the API, the ports and the codec of the node. PackageCirclesTest forbids cycles among them. -->
  <subpackage name="service">
    <allow pkg="io.muster.(internal|question)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.auth"/>
    <allow pkg="io.muster" exact-match="true"/>
    <allow pkg="io.muster.(spi|read|codec|release|inspect|status)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.codec.(msgpack|type|state|view)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.bytecode"/>
    <allow pkg="io.muster.apply.handler"/>
    <allow pkg="io.muster.options"/>
    <allow class="io.muster.apply.keys.IdempotencyKeys"/>
    <allow class="io.muster.apply.keys.ReleasedKeys"/>
    <allow class="io.muster.apply.NodeClock"/>
    <allow class="io.muster.log.ChecksumLayout"/>
    <allow class="io.muster.log.FileDevice"/>
    <allow pkg="io.muster.service"/>
    <subpackage name="http">
      <allow pkg="com.sun.net.httpserver"/>
    </subpackage>
  </subpackage>

  <!-- The engine for Temporal implements the ports of the workflows. -->
  <subpackage name="temporal">
    <allow pkg="io.temporal"/>
    <allow pkg="io.grpc"/>
    <allow pkg="com.google.protobuf"/>
    <allow pkg="io.muster" exact-match="true"/>
    <disallow pkg="io.muster.service.workflow.internal.journal"/>
    <allow pkg="io.muster.internal"/>
    <allow pkg="io.muster.(codec|temporal\.spi|service\.(internal|workflow))" regex="true"/>
  </subpackage>

  <!-- The CDI binding sees the API and the codec, but no log, wire format or socket. -->
  <subpackage name="cdi">
    <disallow pkg="jakarta.ws.rs"/>
    <allow pkg="jakarta"/>
    <allow pkg="javax.naming"/>
    <allow pkg="org.eclipse.microprofile.config"/>
    <allow pkg="io.muster" exact-match="true"/>
    <allow pkg="io.muster.(spi|read|codec|release|inspect|status)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.codec.(msgpack|type|state|view)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.bytecode"/>
    <allow pkg="io.muster.apply.handler"/>
    <allow pkg="io.muster.options"/>
    <allow pkg="io.muster.internal"/>
    <allow class="io.muster.apply.WriteLookup"/>
    <allow class="io.muster.apply.entry.BulkFormat"/>
    <!-- The bean code reaches the services and their bindings only through the interface Addon. -->
    <disallow pkg="io.muster.cdi.service"/>
    <allow pkg="io.muster.cdi"/>
    <!-- These released annotations have members whose types are released enums of the services. -->
    <file name="(Activity|Job)" regex="true">
      <allow class="io.muster.service.workflow.Backoff"/>
    </file>
    <file name="ClusterScheduled">
      <allow class="io.muster.service.schedule.Misfire"/>
      <allow class="io.muster.service.schedule.NextRun"/>
    </file>
    <subpackage name="service">
      <allow pkg="io.muster.service"/>
      <allow pkg="io.muster.cdi.service"/>
    </subpackage>
    <subpackage name="extension">
      <!-- Layers: each package may use only packages above it in this list. -->
      <subpackage name="model">
        <allow pkg="io.muster.cdi.extension.(model)" regex="true"/>
        <disallow pkg="io.muster.cdi.extension"/>
      </subpackage>
      <subpackage name="validation">
        <allow pkg="io.muster.cdi.extension.(model|validation)" regex="true"/>
        <disallow pkg="io.muster.cdi.extension"/>
        <subpackage name="flow">
          <disallow pkg="io.muster.cdi.extension.validation.(declarations|checks)" regex="true"/>
        </subpackage>
        <subpackage name="declarations">
          <disallow pkg="io.muster.cdi.extension.validation.checks"/>
        </subpackage>
      </subpackage>
      <subpackage name="replica">
        <allow pkg="io.muster.cdi.extension.(model|validation|replica)" regex="true"/>
        <disallow pkg="io.muster.cdi.extension"/>
      </subpackage>
      <subpackage name="routing">
        <allow pkg="io.muster.cdi.extension.(model|replica|routing)" regex="true"/>
        <disallow pkg="io.muster.cdi.extension"/>
      </subpackage>
    </subpackage>
    <subpackage name="result">
      <allow pkg="org.eclipse.microprofile.health"/>
    </subpackage>
    <subpackage name="health">
      <allow pkg="org.eclipse.microprofile.health"/>
    </subpackage>
    <subpackage name="metrics">
      <allow pkg="org.eclipse.microprofile.metrics"/>
      <allow pkg="io.opentelemetry"/>
      <allow pkg="io.micrometer"/>
    </subpackage>
    <subpackage name="rest">
      <allow pkg="org.eclipse.microprofile.context.spi"/>
      <allow pkg="jakarta.ws.rs"/>
      <!-- The binding of the management API. Applications list this released class by name, so it cannot move. -->
      <file name="ManagementResource">
        <allow class="io.muster.cdi.service.ServiceRuntime"/>
        <allow pkg="io.muster.service.management"/>
      </file>
    </subpackage>
  </subpackage>

  <!-- The test kit may use everything but the CDI binding and the example. -->
  <subpackage name="testing">
    <disallow pkg="io.muster.cdi"/>
    <disallow pkg="io.muster.example"/>
    <allow pkg="io.muster"/>
    <allow pkg="org.junit.jupiter.api"/>
    <!-- Part of the JUnit API: a test throws it to be skipped. -->
    <allow class="org.opentest4j.TestAbortedException"/>
    <!-- Starts the containers of @MusterTest through their standard API. -->
    <subpackage name="host">
      <allow pkg="jakarta.enterprise"/>
      <allow class="jakarta.inject.Inject"/>
      <allow pkg="org.eclipse.microprofile.config"/>
    </subpackage>
  </subpackage>

  <!-- The command line uses the API, the management client and JSON. -->
  <subpackage name="cli">
    <allow class="io.muster.inspect.History"/>
    <allow pkg="picocli"/>
    <allow pkg="org.msgpack"/>
    <allow pkg="io.muster" exact-match="true"/>
    <allow class="io.muster.spi.Storage"/>
    <allow class="io.muster.apply.entry.Envelope"/>
    <allow class="io.muster.codec.msgpack.MarkedText"/>
    <allow class="io.muster.codec.view.ExportLine"/>
    <allow class="io.muster.codec.view.LineOutcome"/>
    <allow pkg="io.muster.service"/>
  </subpackage>

  <!-- Benchmarks measure internal classes too. -->
  <subpackage name="bench">
    <allow pkg="jakarta"/>
    <allow pkg="org.jboss.weld.environment.se"/>
    <allow pkg="io.muster"/>
    <allow pkg="com.alipay"/>
    <allow pkg="org.rocksdb"/>
    <allow pkg="org.redisson"/>
    <allow pkg="redis.clients.jedis"/>
    <allow pkg="org.apache.curator"/>
    <allow pkg="org.apache.zookeeper"/>
    <allow pkg="com.github.kagkarlsson.scheduler"/>
    <allow pkg="dev.dbos"/>
    <allow pkg="com.zaxxer.hikari"/>
    <allow pkg="com.hazelcast"/>
  </subpackage>

  <!-- The example uses only public packages. It is the only place that may name Helidon. -->
  <subpackage name="example">
    <allow pkg="jakarta"/>
    <allow pkg="org.eclipse.microprofile"/>
    <allow pkg="io.helidon"/>
    <allow pkg="com.zaxxer.hikari"/>
    <allow pkg="org.postgresql"/>
    <allow pkg="io.muster" exact-match="true"/>
    <allow pkg="io.muster.(spi|read)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.cdi" exact-match="true"/>
    <allow pkg="io.muster.service" exact-match="true"/>
    <allow pkg="io.muster.service.(lock|schedule|collection|entity|workflow|topic|job|outbox)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.example"/>
  </subpackage>
  <!-- The application of the compatibility suite uses each runtime's own APIs. -->
  <subpackage name="runtimes">
    <allow pkg="io.muster"/>
    <allow pkg="com.sun.net.httpserver"/>
    <allow pkg="org.eclipse.microprofile"/>
    <allow pkg="jakarta"/>
    <allow pkg="io.opentelemetry"/>
    <allow pkg="org.postgresql"/>
    <allow pkg="io.smallrye.mutiny"/>
    <allow pkg="com.zaxxer.hikari"/>
    <allow pkg="io.helidon.integrations.cdi.jpa"/>
  </subpackage>
</import-control>
