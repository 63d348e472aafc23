<?xml version="1.0"?>
<!DOCTYPE import-control PUBLIC "-//Checkstyle//DTD ImportControl Configuration 1.4//EN"
    "https://checkstyle.org/dtds/import_control_1_4.dtd">
<!--
  Who may import whom: the direction rules D2-D8 of the architecture, one subpackage per rule.
  What the root allows is inherited, except where it says local-only; inside one package the first rule that matches wins.
  Imports are all that is seen here; fully qualified uses are caught by CorePurityTest and HouseTest (ArchUnit).
-->
<import-control pkg="io.muster">
  <!-- For everybody: the JDK and the null annotations. -->
  <allow pkg="java"/>
  <allow pkg="javax.net"/>
  <allow pkg="javax.crypto"/>
  <allow pkg="javax.security"/>
  <allow pkg="org.jspecify.annotations"/>
  <!-- D5: the API knows its ports and nothing else of us. -->
  <allow pkg="io.muster.(spi|read)" regex="true" exact-match="true" local-only="true"/>

  <!--
    D5: ports in JDK types, and the words of reads. They may name types of the API (ApplyContext, MusterException...), and
    the API names them; these packages are one layer in three drawers.
  -->
  <subpackage name="spi">
    <allow pkg="io.muster" exact-match="true"/>
    <!-- Whoever brings a storage speaks of entries and votes: Storage names its ports, and they name the core. -->
    <allow class="io.muster.log.LogStore"/>
    <allow class="io.muster.log.LogDevice"/>
    <allow class="io.muster.log.LogOwner"/>
    <allow class="io.muster.snapshot.SnapshotStore"/>
  </subpackage>
  <subpackage name="read">
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>

  <!-- D2: the core is a function. Only java.lang, java.util and ByteBuffer, and there only what has a defined order. -->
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

    <!-- D3: quorum arithmetic is provable alone. -->
    <subpackage name="quorum" strategyOnMismatch="disallowed">
      <allow pkg="java.util" exact-match="true"/>
      <allow pkg="java.util.function" exact-match="true"/>
      <allow pkg="org.jspecify.annotations"/>
      <disallow pkg="io.muster.raft"/>
    </subpackage>
  </subpackage>

  <!-- D4: the drawers of the node do not open each other. -->
  <subpackage name="duty">
    <disallow pkg="io.muster"/>
  </subpackage>
  <!-- One record format for disk and wire: under log, snapshot, wire and transport. -->
  <subpackage name="record">
    <allow pkg="io.muster.(duty|raft)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="log">
    <allow pkg="io.muster.(duty|record|raft|raft\.quorum|spi)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="snapshot">
    <allow pkg="io.muster.(duty|record|raft|raft\.quorum|spi|log)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="wire">
    <allow pkg="io.muster.(duty|record|raft|raft\.quorum|spi|codec)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="codec">
    <allow pkg="io.muster.(duty|raft|spi)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <!-- What applying an entry means: a function of the log, for the node and the simulator. -->
  <subpackage name="apply">
    <allow pkg="io.muster.(raft|spi|codec)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <subpackage name="transport">
    <allow pkg="io.muster.(duty|record|raft|raft\.quorum|spi|wire)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <!-- Discovery speaks of the transport's addresses; the transport does not know where they come from. -->
  <subpackage name="discovery">
    <allow pkg="io.muster.(duty|raft|spi|transport|wire)" regex="true" exact-match="true"/>
    <allow pkg="io.muster" exact-match="true"/>
  </subpackage>
  <!-- The wiring imports all of the node, and nothing above it. -->
  <subpackage name="node">
    <disallow pkg="io.muster.cdi"/>
    <disallow pkg="io.muster.testing"/>
    <disallow pkg="io.muster.example"/>
    <allow pkg="io.muster"/>
  </subpackage>

  <!-- D8: a storage that an application may bring, on its own library; sees what any other storage of a user sees. -->
  <subpackage name="mvstore">
    <allow pkg="org.h2.mvstore"/>
    <allow pkg="io.muster.(spi|log|snapshot|record|raft)" regex="true" exact-match="true"/>
  </subpackage>

  <!-- D7: the container's APIs. The bean side sees the API, the ports and the codec of the node; no log, wire or socket. -->
  <subpackage name="cdi">
    <disallow pkg="jakarta.ws.rs"/>
    <allow pkg="jakarta"/>
    <allow pkg="org.eclipse.microprofile.config"/>
    <allow pkg="io.muster" exact-match="true"/>
    <allow pkg="io.muster.(spi|read|codec)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.cdi"/>
    <subpackage name="health">
      <allow pkg="org.eclipse.microprofile.health"/>
    </subpackage>
    <subpackage name="metrics">
      <allow pkg="org.eclipse.microprofile.metrics"/>
    </subpackage>
    <subpackage name="rest">
      <allow pkg="jakarta.ws.rs"/>
    </subpackage>
  </subpackage>

  <!-- Tests of whole clusters look into everything but the container. -->
  <subpackage name="testing">
    <disallow pkg="io.muster.cdi"/>
    <disallow pkg="io.muster.example"/>
    <allow pkg="io.muster"/>
    <allow pkg="org.junit.jupiter.api"/>
    <!-- Part of that API: how a test says that it is skipped. -->
    <allow class="org.opentest4j.TestAbortedException"/>
    <!-- Boots the containers of @MusterTest through their standard API. -->
    <subpackage name="host">
      <allow pkg="jakarta.enterprise"/>
      <allow pkg="org.eclipse.microprofile.config"/>
    </subpackage>
  </subpackage>

  <!-- An application, as a user writes it: public packages only. The one place that may name Helidon. -->
  <subpackage name="example">
    <allow pkg="jakarta"/>
    <allow pkg="org.eclipse.microprofile"/>
    <allow pkg="io.helidon"/>
    <allow pkg="io.muster" exact-match="true"/>
    <allow pkg="io.muster.(spi|read)" regex="true" exact-match="true"/>
    <allow pkg="io.muster.cdi" exact-match="true"/>
    <allow pkg="io.muster.example"/>
  </subpackage>
</import-control>
