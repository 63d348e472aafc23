<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.muster</groupId>
  <artifactId>muster-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Muster</name>
  <description>Raft clustering for Jakarta EE and MicroProfile services</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>lint.xml</module>
    <module>muster-core</module>
    <module>muster-node</module>
    <module>muster-testing</module>
    <module>muster-serializer-eclipse</module>
    <module>muster-services</module>
    <module>muster-mvstore</module>
    <module>muster-cdi</module>
    <module>muster-temporal</module>
    <module>muster-cli</module>
    <module>muster-bom</module>
    <module>muster-archetype</module>
    <module>muster-helidon-example</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- Fixed, so that the same sources and the same JDKs give the same jars, byte by byte. -->
    <project.build.outputTimestamp>2025-01-01T00:00:00Z</project.build.outputTimestamp>
    <javac.lint>all,-processing</javac.lint>
    <!-- The default tests end before the optimizing compiler pays off; the profile deep enables it. -->
    <test.jit>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</test.jit>
    <!-- The default tests keep every core busy, so the cheapest collector is the fastest. The profile deep uses the JVM's own choice. -->
    <test.gc>-XX:+UseSerialGC -Xms512m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</test.gc>
    <!-- Heap and flags of the JVM that runs the tests of one module. -->
    <test.jvm.args>-Xmx1g ${test.gc} ${test.jit} -Djava.awt.headless=true</test.jvm.args>
    <!-- The profile coverage sets it. -->
    <coverage.agent/>
    <!-- The most test JVMs that run at once. Set it to 1 on a single core, and do not combine it with -T. -->
    <test.jvms>2</test.jvms>
    <!-- The profile ci adds the slow tests. The profile deep adds both kinds, and runs seed loops at full length. -->
    <test.excluded.tags>slow,deep</test.excluded.tags>
    <muster.deep>false</muster.deep>
    <!-- Test output goes to target/*-reports/*-output.txt, unless -Dtest selects tests. -->
    <test.output.to.file>true</test.output.to.file>
    <!-- Failsafe ignores -DskipTests by itself. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <maven.deploy.skip>false</maven.deploy.skip>

    <!-- Libraries. Why each one is here: src/site/markdown/decisions/0002-dependencies.md -->
    <jspecify.version>1.0.1</jspecify.version>
    <msgpack.version>0.9.15</msgpack.version>
    <jackson.version>2.23.1</jackson.version>
    <yasson.version>3.0.7</yasson.version>
    <picocli.version>4.7.7</picocli.version>
    <h2-mvstore.version>2.6.260</h2-mvstore.version>
    <postgresql.version>42.7.15</postgresql.version>
    <hikari.version>7.1.0</hikari.version>
    <narayana.version>7.3.3.Final</narayana.version>
    <jboss-transaction-spi.version>9.0.0.Final</jboss-transaction-spi.version>
    <temporal.version>1.42.0</temporal.version>
    <protobuf.version>3.25.9</protobuf.version>
    <gson.version>2.15.0</gson.version>
    <cdi-api.version>4.0.1</cdi-api.version>
    <transaction-api.version>2.0.1</transaction-api.version>
    <ws-rs-api.version>3.1.0</ws-rs-api.version>
    <microprofile-config.version>3.1.3</microprofile-config.version>
    <microprofile-context.version>1.3</microprofile-context.version>
    <microprofile-health.version>4.0.2</microprofile-health.version>
    <microprofile-metrics.version>5.1.2</microprofile-metrics.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <micrometer.version>1.18.1</micrometer.version>
    <jersey.version>3.1.12</jersey.version>
    <mutiny.version>3.3.2</mutiny.version>
    <helidon.version>4.3.0</helidon.version>
    <quarkus.version>3.40.2.1</quarkus.version>

    <!-- Libraries of the tests. -->
    <junit.version>6.1.3</junit.version>
    <archunit.version>1.5.1</archunit.version>
    <slf4j-nop.version>2.0.20</slf4j-nop.version>
    <jqwik.version>1.9.3</jqwik.version>
    <guava.version>33.8.0-jre</guava.version>
    <commons-lang.version>3.22.0</commons-lang.version>
    <validation-api.version>3.1.1</validation-api.version>
    <fault-tolerance-api.version>4.1.2</fault-tolerance-api.version>
    <helidon-scheduling.version>4.1.6</helidon-scheduling.version>
    <jazzer.version>0.30.0</jazzer.version>
    <weld.version>5.1.2.Final</weld.version>
    <weld-junit5.version>5.0.3.Final</weld-junit5.version>
    <smallrye-config.version>3.18.1</smallrye-config.version>
    <smallrye-health.version>4.3.0</smallrye-health.version>

    <!-- Linters and formatter. -->
    <checkstyle.version>14.6.0</checkstyle.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>

    <!-- Plugins: all pinned, so that a build does not change with the version of Maven. -->
    <archetype-plugin.version>3.4.1</archetype-plugin.version>
    <checkstyle-plugin.version>3.6.0</checkstyle-plugin.version>
    <clean-plugin.version>3.5.0</clean-plugin.version>
    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <cyclonedx-plugin.version>2.9.3</cyclonedx-plugin.version>
    <dependency-plugin.version>3.11.0</dependency-plugin.version>
    <deploy-plugin.version>3.2.0</deploy-plugin.version>
    <enforcer-plugin.version>3.8.0</enforcer-plugin.version>
    <install-plugin.version>3.2.0</install-plugin.version>
    <jacoco-plugin.version>0.8.16</jacoco-plugin.version>
    <jar-plugin.version>3.5.1</jar-plugin.version>
    <javadoc-plugin.version>3.12.0</javadoc-plugin.version>
    <resources-plugin.version>3.5.0</resources-plugin.version>
    <shade-plugin.version>3.6.2</shade-plugin.version>
    <site-plugin.version>3.22.0</site-plugin.version>
    <source-plugin.version>3.5.0</source-plugin.version>
    <spotless-plugin.version>3.12.0</spotless-plugin.version>
    <surefire-plugin.version>3.7.0</surefire-plugin.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-cdi</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-testing</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-services</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.muster</groupId>
        <artifactId>muster-mvstore</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.msgpack</groupId>
        <artifactId>msgpack-core</artifactId>
        <version>${msgpack.version}</version>
      </dependency>

      <!-- Before any other import: other BOMs pin an older JUnit, and the first import wins. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>${postgresql.version}</version>
      </dependency>
      <!-- H2 contains MVStore, so both have one version. -->
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2</artifactId>
        <version>${h2-mvstore.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${clean-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${dependency-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>${install-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${resources-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>${site-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>${source-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>${javadoc-plugin.version}</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <failOnWarnings>true</failOnWarnings>
            <detectJavaApiLink>false</detectJavaApiLink>
            <quiet>true</quiet>
          </configuration>
        </plugin>
        <!-- Only lint.xml gives it files. It is declared here so that "mvn spotless:apply" finds it in every module. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${jar-plugin.version}</version>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
                <Implementation-Version>${project.version}</Implementation-Version>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <forkCount>${test.jvms}</forkCount>
            <!-- MessagePack, Protobuf and Eclipse Serializer use Unsafe, about which JDK 24 and newer would warn. -->
            <argLine>@{coverage.agent} ${test.jvm.args} -Dsun.misc.unsafe.memory.access=allow</argLine>
            <trimStackTrace>false</trimStackTrace>
            <excludedGroups>${test.excluded.tags}</excludedGroups>
            <redirectTestOutputToFile>${test.output.to.file}</redirectTestOutputToFile>
            <!-- No line for each test class; the totals and the failures are still printed. -->
            <statelessTestsetInfoReporter>
              <disable>true</disable>
            </statelessTestsetInfoReporter>
            <systemPropertyVariables>
              <muster.deep>${muster.deep}</muster.deep>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire-plugin.version}</version>
          <configuration>
            <skipITs>${skipITs}</skipITs>
            <trimStackTrace>false</trimStackTrace>
            <excludedGroups>${test.excluded.tags}</excludedGroups>
            <redirectTestOutputToFile>${test.output.to.file}</redirectTestOutputToFile>
            <!-- No line for each test class; the totals and the failures are still printed. -->
            <statelessTestsetInfoReporter>
              <disable>true</disable>
            </statelessTestsetInfoReporter>
            <systemPropertyVariables>
              <muster.deep>${muster.deep}</muster.deep>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${compiler-plugin.version}</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <proc>none</proc>
            <compilerArgs>
              <arg>-Xlint:${javac.lint}</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>build-rules</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Muster needs a JDK 25 or newer: install one, and set JAVA_HOME to it.</message>
                </requireJavaVersion>
                <banDuplicatePomDependencyVersions/>
                <dependencyConvergence/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <!-- If several active profiles set test.excluded.tags, the last one in this file decides. -->
  <profiles>
    <!-- The linters and the slow tests. lint.xml adds Checkstyle and the formatter. -->
    <profile>
      <id>ci</id>
      <properties>
        <test.excluded.tags>deep</test.excluded.tags>
        <!--
          Checks of Error Prone for libraries that Muster does not use. They can find nothing here, and each one costs time at
          every method call. Remove a group when its library arrives. They are not in an argument file, because javac would
          split its path at each space.
        -->
        <errorprone.unused>
          <!-- Android -->
          -Xep:AndroidInjectionBeforeSuper:OFF -Xep:BundleDeserializationCast:OFF -Xep:FragmentInjection:OFF
          -Xep:FragmentNotInstantiable:OFF -Xep:IsLoggableTagLength:OFF -Xep:MislabeledAndroidString:OFF
          -Xep:ParcelableCreator:OFF -Xep:RectIntersectReturnValueIgnored:OFF -Xep:RobolectricShadowDirectlyOn:OFF
          -Xep:WakelockReleasedDangerously:OFF
          <!-- Dagger and Guice -->
          -Xep:AssistedInjectAndInjectOnSameConstructor:OFF -Xep:CloseableProvides:OFF -Xep:DaggerProvidesNull:OFF
          -Xep:EmptySetMultibindingContributions:OFF -Xep:GuiceAssistedInjectScoping:OFF -Xep:GuiceAssistedParameters:OFF
          -Xep:GuiceInjectOnFinalField:OFF -Xep:GuiceNestedCombine:OFF -Xep:InjectedConstructorAnnotations:OFF
          -Xep:MisplacedScopeAnnotations:OFF -Xep:OverridesGuiceInjectableMethod:OFF -Xep:ProvidesMethodOutsideOfModule:OFF
          -Xep:UnnecessaryQualifier:OFF -Xep:UseBinds:OFF
          <!-- AutoValue -->
          -Xep:AutoValueBoxedValues:OFF -Xep:AutoValueBuilderDefaultsInConstructor:OFF -Xep:AutoValueConstructorOrderChecker:OFF
          -Xep:AutoValueFinalMethods:OFF -Xep:AutoValueImmutableFields:OFF -Xep:AutoValueSubclassLeaked:OFF
          -Xep:AvoidValueSetter:OFF -Xep:DoNotMockAutoValue:OFF
          <!-- Flogger -->
          -Xep:FloggerArgumentToString:OFF -Xep:FloggerFormatString:OFF -Xep:FloggerLogString:OFF -Xep:FloggerLogVarargs:OFF
          -Xep:FloggerPerWithoutRateLimit:OFF -Xep:FloggerSplitLogStatement:OFF -Xep:FloggerStringConcatenation:OFF
          <!-- Joda-Time -->
          -Xep:JodaConstructors:OFF -Xep:JodaDateTimeConstants:OFF -Xep:JodaDurationWithMillis:OFF -Xep:JodaInstantWithMillis:OFF
          -Xep:JodaNewPeriod:OFF -Xep:JodaPlusMinusLong:OFF -Xep:JodaTimeConverterManager:OFF -Xep:JodaToSelf:OFF
          -Xep:JodaWithDurationAddedLong:OFF
          <!-- Mockito -->
          -Xep:DirectInvocationOnMock:OFF -Xep:DoNotMock:OFF -Xep:MockIllegalThrows:OFF -Xep:MockNotUsedInProduction:OFF
          -Xep:MockitoUsage:OFF -Xep:StaticMockMember:OFF
          <!-- Truth -->
          -Xep:ChainedAssertionLosesContext:OFF -Xep:FloatingPointAssertionWithinEpsilon:OFF -Xep:ProtoTruthMixedDescriptors:OFF
          -Xep:ShouldHaveEvenArgs:OFF -Xep:TruthAssertExpected:OFF -Xep:TruthConstantAsserts:OFF -Xep:TruthGetOrDefault:OFF
          -Xep:TruthIncompatibleType:OFF
          <!-- JUnit 3 and 4 -->
          -Xep:ExtendingJUnitAssert:OFF -Xep:JUnit3FloatingPointComparisonWithoutDelta:OFF -Xep:JUnit3TestNotRun:OFF
          -Xep:JUnit4ClassAnnotationNonStatic:OFF -Xep:JUnit4ClassUsedInJUnit3:OFF -Xep:JUnit4EmptyMethods:OFF
          -Xep:JUnit4SetUpNotRun:OFF -Xep:JUnit4TearDownNotRun:OFF -Xep:JUnit4TestNotRun:OFF
          -Xep:JUnit4TestsNotRunWithinEnclosed:OFF -Xep:JUnitAmbiguousTestClass:OFF -Xep:JUnitParameterMethodNotFound:OFF
          -Xep:ParametersButNotParameterized:OFF -Xep:RuleNotRun:OFF -Xep:TestParametersNotInitialized:OFF
          -Xep:TheoryButNoTheories:OFF
          <!-- Guava, which only a test suite and Temporal itself use -->
          -Xep:AsyncCallableReturnsNull:OFF -Xep:AsyncFunctionReturnsNull:OFF -Xep:CacheLoaderNull:OFF
          -Xep:CheckNotNullMultipleTimes:OFF -Xep:DistinctVarargsChecker:OFF -Xep:ExpensiveLenientFormatString:OFF
          -Xep:FutureTransformAsync:OFF -Xep:FuturesGetCheckedIllegalExceptionType:OFF
          -Xep:FuzzyEqualsShouldNotBeUsedInEqualsMethod:OFF -Xep:LenientFormatStringValidation:OFF -Xep:MissingTestCall:OFF
          -Xep:MultimapKeys:OFF -Xep:PreconditionsCheckNotNullRepeated:OFF -Xep:PreconditionsInvalidPlaceholder:OFF
          -Xep:ThrowIfUncheckedKnownChecked:OFF -Xep:ThrowIfUncheckedKnownUnchecked:OFF -Xep:UnnecessaryCheckNotNull:OFF
          -Xep:UnnecessaryCopy:OFF
          <!-- Error Prone's own API and annotations -->
          -Xep:ASTHelpersSuggestions:OFF -Xep:BugPatternNaming:OFF -Xep:CompatibleWithAnnotationMisuse:OFF
          -Xep:CompileTimeConstant:OFF -Xep:ForOverride:OFF -Xep:FormatStringAnnotation:OFF -Xep:Immutable:OFF
          -Xep:IncompatibleArgumentType:OFF -Xep:IncompatibleModifiers:OFF -Xep:InjectOnBugCheckers:OFF -Xep:InlineMeSuggester:OFF
          -Xep:InlineMeValidator:OFF -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:MisformattedTestData:OFF
          -Xep:MissingRefasterAnnotation:OFF -Xep:MissingSuperCall:OFF -Xep:NoCanIgnoreReturnValueOnClasses:OFF
          -Xep:NonFinalCompileTimeConstant:OFF -Xep:PreferInstanceofOverGetKind:OFF -Xep:RequiredModifiers:OFF
          -Xep:RestrictedApi:OFF -Xep:TreeToString:OFF -Xep:TypeEquals:OFF -Xep:UnnecessaryMethodInvocationMatcher:OFF
          <!-- Other libraries -->
          -Xep:ICCProfileGetInstance:OFF -Xep:LiteByteStringUtf8:OFF -Xep:LiteEnumValueOf:OFF -Xep:LiteProtoToString:OFF
          -Xep:OutlineNone:OFF -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:RxReturnValueIgnored:OFF -Xep:SwigMemoryLeak:OFF
        </errorprone.unused>
        <!-- The name of an unused exception says why it is unused, as in "catch (IOException notServed)". -->
        <errorprone.declined>-Xep:UnnamedVariable:OFF</errorprone.declined>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <proc>full</proc>
                <compilerArgs combine.children="append">
                  <arg>-Xdoclint:all,-missing</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${errorprone.unused} ${errorprone.declined} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <!-- Tests are linted, but need no null annotations. -->
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${errorprone.unused} ${errorprone.declined} -Xep:NullAway:OFF</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <!-- The linters run inside javac, which would not run on the classes of an earlier build. -->
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>lint-every-class</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.outputDirectory}</directory>
                    </fileset>
                    <fileset>
                      <directory>${project.build.testOutputDirectory}</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Records what the tests execute. All modules share one file, because higher modules test the lower ones too. -->
    <profile>
      <id>coverage</id>
      <properties>
        <test.excluded.tags>deep</test.excluded.tags>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco-plugin.version}</version>
            <configuration>
              <propertyName>coverage.agent</propertyName>
              <destFile>${maven.multiModuleProjectDirectory}/target/jacoco.exec</destFile>
              <dataFile>${maven.multiModuleProjectDirectory}/target/jacoco.exec</dataFile>
            </configuration>
            <executions>
              <execution>
                <id>agent</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <includes>io.muster.*</includes>
                </configuration>
              </execution>
              <execution>
                <id>report</id>
                <goals>
                  <goal>report</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>selected-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <test.excluded.tags>deep</test.excluded.tags>
      </properties>
    </profile>
    <!-- All tests: thousands of seeds, mutants, races and faults on real processes. .ci/deep runs them in shards. -->
    <profile>
      <id>deep</id>
      <properties>
        <!-- A JVM for each class, so that a leak or a hang affects no other class. -->
        <reuseForks>false</reuseForks>
        <test.excluded.tags/>
        <test.gc/>
        <test.jit/>
        <muster.deep>true</muster.deep>
      </properties>
    </profile>
    <!-- The same application on Helidon, Quarkus, Open Liberty, WildFly, Payara Micro and Weld SE. -->
    <profile>
      <id>runtimes</id>
      <modules>
        <module>muster-runtimes</module>
      </modules>
    </profile>
    <!-- Only the jars. The other steps are unbound, not skipped, so that Maven downloads none of their libraries. -->
    <profile>
      <id>quick</id>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <skipTests>true</skipTests>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.self="override">
                      <arg>-J-XX:TieredStopAtLevel=1</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>default-testCompile</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-test</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>build-rules</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Adds the sources, the Javadoc and a CycloneDX bill of materials to each jar. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <skip>${maven.deploy.skip}</skip>
                  <notimestamp>true</notimestamp>
                  <!-- The jars have module names, but the sources have no module descriptors. -->
                  <legacyMode>true</legacyMode>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>${cyclonedx-plugin.version}</version>
            <executions>
              <execution>
                <id>sbom</id>
                <phase>package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- The benchmarks, which depend on the systems under comparison. -->
    <profile>
      <id>bench</id>
      <modules>
        <module>muster-bench</module>
      </modules>
    </profile>
    <profile>
      <id>selected-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <!-- The command that a failed test prints must run that test, also if it is a deep one. -->
        <test.excluded.tags/>
        <test.output.to.file>false</test.output.to.file>
      </properties>
    </profile>
  </profiles>
</project>
