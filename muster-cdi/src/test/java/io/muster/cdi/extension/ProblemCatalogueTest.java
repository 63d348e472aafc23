package io.muster.cdi.extension;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DeploymentRejectedException;
import io.muster.cdi.Container;
import io.muster.cdi.extension.model.Deployment;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.checks.LocalValueCheck;
import io.muster.cdi.extension.validation.declarations.DeploymentReader;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every number has a bean that trips it, in the right place, and one that does not. */
class ProblemCatalogueTest {
    private static Container container;
    private static BeanManager manager;

    @BeforeAll
    static void start() {
        container = Container.of();
        manager = container.get(BeanManager.class);
    }

    @AfterAll
    static void stop() {
        container.close();
    }

    /**
     * What must be found.
     *
     * @param start how the line starts: number and place
     * @param classes the classes of the application
     */
    record Case(String start, List<Class<?>> classes) {}

    private static Case c(String start, Class<?>... classes) {
        return new Case(start, List.of(classes));
    }

    static Stream<Case> classMistakes() {
        Class<?> sound = ClassMistakes.Sound.class;
        return Stream.of(
                c("MUSTER-1001 Final: is final", ClassMistakes.Final.class),
                c("MUSTER-1001 Values: is a record", ClassMistakes.Values.class),
                c("MUSTER-1001 Enumeration: is an enum", ClassMistakes.Enumeration.class),
                c("MUSTER-1001 Interface: is an interface", ClassMistakes.Interface.class),
                c("MUSTER-1001 Unfinished: is abstract", ClassMistakes.Unfinished.class),
                c("MUSTER-1001 Inner: is an inner class", ClassMistakes.Inner.class),
                c("MUSTER-1002 NoConstructor:", ClassMistakes.NoConstructor.class),
                c("MUSTER-1002 PrivateConstructor:", ClassMistakes.PrivateConstructor.class),
                c("MUSTER-1003 PerRequest: has the scope @RequestScoped", ClassMistakes.PerRequest.class),
                c("MUSTER-1004 Sound: has the name Sound of ", ClassMistakes.SameName.class, sound),
                c("MUSTER-1005 Child: is a separate bean", sound, ClassMistakes.Child.class),
                c("MUSTER-1006 AroundItself.around(InvocationContext):", ClassMistakes.AroundItself.class),
                c(
                        "MUSTER-1007 Observer.on(String): is called by the container and is a private method",
                        ClassMistakes.Observer.class),
                c("MUSTER-1007 Producer.text(): uses @Produces", ClassMistakes.Producer.class),
                c("MUSTER-1154 Echo.count(Sold): is a write at an event of Echo.sell", ClassMistakes.Echo.class),
                c("MUSTER-1008 Special: is @Specializes", ClassMistakes.Special.class),
                c("MUSTER-1009 PublicField.open:", ClassMistakes.PublicField.class),
                c("MUSTER-1010 Resource.page: holds a value of one request", ClassMistakes.Resource.class),
                c(
                        "MUSTER-1010 Locates.create(): is a write and uses the @Context UriInfo",
                        ClassMistakes.Locates.class),
                c(
                        "MUSTER-1105 SeedsAtStart.fill(Startup): is a read and stores to SeedsAtStart.count, which"
                                + " would change one replica only. Every node observes every start",
                        ClassMistakes.SeedsAtStart.class),
                c("MUSTER-1010 Messaging.in(String): is @Incoming", ClassMistakes.Messaging.class),
                c("MUSTER-1011 ByInstance.sound: injects", ClassMistakes.ByInstance.class, sound),
                c("MUSTER-1011 ByProvider.sound: injects", ClassMistakes.ByProvider.class, sound),
                c("MUSTER-1011 ByInitializer.init(Sound): injects", ClassMistakes.ByInitializer.class, sound),
                c("MUSTER-1012 TransactionalClass:", ClassMistakes.TransactionalClass.class),
                c("MUSTER-1012 TransactionalWrite.put():", ClassMistakes.TransactionalWrite.class),
                c("MUSTER-1015 BadGroup: group name 'No Group'", ClassMistakes.BadGroup.class),
                c("MUSTER-1114 InjectsOtherGroup.sound:", ClassMistakes.InjectsOtherGroup.class, sound));
    }

    static Stream<Case> methodMistakes() {
        return Stream.of(
                c("MUSTER-1014 AsyncAnnotation.put():", MethodMistakes.AsyncAnnotation.class),
                c("MUSTER-1018 FallsBack.put(): names a fallback method", MethodMistakes.FallsBack.class),
                c("MUSTER-1101 PrivateWrite.put(): is a private @Write", MethodMistakes.PrivateWrite.class),
                c("MUSTER-1101 StaticWrite.put(): is a static @Write", MethodMistakes.StaticWrite.class),
                c("MUSTER-1101 FinalWrite.put(): is final and a @Write", MethodMistakes.FinalWrite.class),
                c("MUSTER-1102 FinalMethod.size(): is final,", MethodMistakes.FinalMethod.class),
                c(
                        "MUSTER-1103 ForgetsWrite.put(String): overrides a @Write of Parent",
                        MethodMistakes.ForgetsWrite.class),
                c(
                        "MUSTER-1105 StoresInRead.size(): is a read and stores to StoresInRead.calls",
                        MethodMistakes.StoresInRead.class),
                c("MUSTER-1105 ForgottenAnnotation.rename(String):", MethodMistakes.ForgottenAnnotation.class),
                c("MUSTER-1105 StoresDeepInRead.size():", MethodMistakes.StoresDeepInRead.class),
                c(
                        "MUSTER-1105 CallsOwnWriteInRead.size(): is a read and calls the @Write"
                                + " CallsOwnWriteInRead.add,",
                        MethodMistakes.CallsOwnWriteInRead.class),
                c(
                        "MUSTER-1105 CallsOtherWriteInRead.size(): is a read and calls the @Write"
                                + " CallsWriteInWrite.add,",
                        MethodMistakes.CallsOtherWriteInRead.class,
                        MethodMistakes.CallsWriteInWrite.class),
                c("MUSTER-1106 BothRoles.size():", MethodMistakes.BothRoles.class),
                c("MUSTER-1107 SameId.two(): has the write id x of SameId.one()", MethodMistakes.SameId.class),
                c("MUSTER-1108 WritesFuture.put(): returns Future", MethodMistakes.WritesFuture.class),
                c("MUSTER-1108 WritesStream.put(): returns Stream", MethodMistakes.WritesStream.class),
                c("MUSTER-1108 ReadsIterator.all(): returns Iterator", MethodMistakes.ReadsIterator.class),
                c("MUSTER-1108 WritesPublisher.put(): returns Publisher", MethodMistakes.WritesPublisher.class),
                c("MUSTER-1109 ReturnsThis.put():", MethodMistakes.ReturnsThis.class),
                c("MUSTER-1110 BadTimeout.put(): timeout 'soon' is not a duration", MethodMistakes.BadTimeout.class),
                c("MUSTER-1110 NoTimeout.get():", MethodMistakes.NoTimeout.class),
                c("MUSTER-1110 BoundedRead.get(): reads at level BOUNDED without a", MethodMistakes.BoundedRead.class),
                c("MUSTER-1110 BoundWithoutLevel.get(): sets maxStaleness", MethodMistakes.BoundWithoutLevel.class),
                c("MUSTER-1110 OddBound.get(): maxStaleness '0s'", MethodMistakes.OddBound.class),
                c("MUSTER-1117 TwoLevels.get(): specifies 2 consistency levels", MethodMistakes.TwoLevels.class));
    }

    static Stream<Case> stateMistakes() {
        return Stream.of(
                c("MUSTER-1111 OnlySaves.save(SnapshotOut): is a @Snapshot, but no", StateMistakes.OnlySaves.class),
                c("MUSTER-1111 OnlyRestores.load(SnapshotIn): is a @Restore, but no", StateMistakes.OnlyRestores.class),
                c("MUSTER-1111 OddForm.save(SnapshotOut): is a @Snapshot with the wrong", StateMistakes.OddForm.class),
                c("MUSTER-1111 OpenRestore.load(SnapshotIn): is a @Restore that", StateMistakes.OpenRestore.class),
                c(
                        "MUSTER-1111 CarriesTwice.save(SnapshotOut): is a @Snapshot, and so is",
                        StateMistakes.CarriesTwice.class),
                c("MUSTER-1201 StreamArgument.put: parameter in: InputStream", StateMistakes.StreamArgument.class),
                c("MUSTER-1201 ThreadResult.start: result: Thread", StateMistakes.ThreadResult.class),
                c("MUSTER-1202 RandomField.random: Random", StateMistakes.RandomField.class),
                c("MUSTER-1203 SameVariant.draw: parameter shape: Shape", StateMistakes.SameVariant.class),
                c("MUSTER-1204 ThrowsLost.put: throws Lost", StateMistakes.ThrowsLost.class),
                c("MUSTER-1205 RawList.put: parameter list: List", StateMistakes.RawList.class),
                c("MUSTER-1205 ObjectMap.map: Map<Long, ?>", StateMistakes.ObjectMap.class),
                c("MUSTER-1206 HoldsAccount.accounts: List<Account>", StateMistakes.HoldsAccount.class),
                c("MUSTER-1601 Fires.put(): uses Event.fire()", HookMistakes.Fires.class),
                c("MUSTER-1602 OddHook.flush(long): is an @ApplyBatch with the wrong", HookMistakes.OddHook.class),
                c("MUSTER-1602 OpenHook.flush(): is an @ApplyBatch that is public", HookMistakes.OpenHook.class),
                c("MUSTER-1602 TwoHooks.flush(", HookMistakes.TwoHooks.class),
                c("MUSTER-1603 AssigningHook.flush(long,long,long):", HookMistakes.AssigningHook.class),
                c("MUSTER-1603 ClearingHook.flush():", HookMistakes.ClearingHook.class),
                c(
                        "MUSTER-1604 OddMigration.convert(int): is a @Migrate with the wrong",
                        HookMistakes.OddMigration.class),
                c(
                        "MUSTER-1604 UnusedMigration.convert(): is a @Migrate that would never run",
                        HookMistakes.UnusedMigration.class),
                c("MUSTER-1207 MadeAtStart.made:", StateMistakes.MadeAtStart.class),
                c("MUSTER-1208 Twice.count:", StateMistakes.Twice.class));
    }

    static Stream<Case> replicatedMethodMistakes() {
        return Stream.of(
                c(
                        "MUSTER-1105 Assigns.reset(): is a read and stores to Base.count, which would"
                                + " change one replica only. Annotate it with @Replicated",
                        ReplicatedMethodMistakes.Assigns.class),
                c(
                        "MUSTER-1105 HiddenAssigns.reset(): is a read and stores to Base.count, which"
                                + " would change one replica only. Annotate it with @Replicated, or make it private",
                        ReplicatedMethodMistakes.HiddenAssigns.class),
                c(
                        "MUSTER-1120 Clears.drop(): is a read and changes the contents of Clears.names",
                        ReplicatedMethodMistakes.Clears.class),
                c(
                        "MUSTER-1105 CallsWrite.next(): is a read and calls the @Replicated method CallsWrite.add",
                        ReplicatedMethodMistakes.CallsWrite.class),
                c(
                        "MUSTER-1101 Private.reset(): is a private @Replicated method",
                        ReplicatedMethodMistakes.Private.class),
                c("MUSTER-1101 Static.reset(): is a static @Replicated method", ReplicatedMethodMistakes.Static.class),
                c("MUSTER-1101 Final.reset(): is final and a @Replicated method", ReplicatedMethodMistakes.Final.class),
                c(
                        "MUSTER-1103 Overrides.add(): overrides a @Replicated method of Base without @Replicated",
                        ReplicatedMethodMistakes.Overrides.class),
                c(
                        "MUSTER-1106 AlsoRead.reset(): is both @Replicated and @Read",
                        ReplicatedMethodMistakes.AlsoRead.class),
                c("MUSTER-1125 SetsName.reset():", ReplicatedMethodMistakes.SetsName.class),
                c("MUSTER-1125 SetsGroup.reset():", ReplicatedMethodMistakes.SetsGroup.class),
                c("MUSTER-1125 SetsLevel.reset():", ReplicatedMethodMistakes.SetsLevel.class),
                c("MUSTER-1121 UsesClock.now():", ReplicatedMethodMistakes.UsesClock.class),
                c("MUSTER-1201 ReturnsThread.thread: result", ReplicatedMethodMistakes.ReturnsThread.class),
                c("MUSTER-1012 InTransaction.reset():", ReplicatedMethodMistakes.InTransaction.class),
                c("MUSTER-1673 HasActivity.send():", ReplicatedMethodMistakes.HasActivity.class),
                c("MUSTER-1676 HasJob.send():", ReplicatedMethodMistakes.HasJob.class),
                c("MUSTER-1003 PerRequest: has the scope @RequestScoped", ReplicatedMethodMistakes.PerRequest.class),
                c("MUSTER-1646 Entity:", ReplicatedMethodMistakes.Entity.class),
                c("MUSTER-1670 Flow:", ReplicatedMethodMistakes.Flow.class),
                c(
                        "MUSTER-1105 InheritsDefault.addTwo(): is a read and calls the @Replicated method",
                        ReplicatedMethodMistakes.InheritsDefault.class),
                c(
                        "MUSTER-1127 OnlyWrite: has a @Write method but is not a replicated bean",
                        ReplicatedMethodMistakes.OnlyWrite.class),
                c(
                        "MUSTER-1105 CallsInterface.next(): is a read and calls the @Replicated method Counter.add",
                        ReplicatedMethodMistakes.CallsInterface.class,
                        ReplicatedMethodMistakes.Sound.class));
    }

    @ParameterizedTest
    @MethodSource({"classMistakes", "methodMistakes", "replicatedMethodMistakes", "stateMistakes"})
    void mistakeIsFoundAndNothingElse(Case mistake) {
        // Releases add warnings about standbys, and let a migration run.
        List<String> found =
                problems(Map.of("muster.release", "off"), mistake.classes().toArray(Class<?>[]::new));
        assertEquals(1, found.size(), () -> String.join("\n", found));
        assertTrue(found.get(0).startsWith(mistake.start()), () -> found.get(0));
    }

    @Test
    void whatOnlyLooksLikeAMistakeIsNone() {
        List<String> found = problems(
                Map.of(),
                ClassMistakes.Sound.class,
                ClassMistakes.HiddenConstructor.class,
                ClassMistakes.ScopedTwice.class,
                ClassMistakes.OneOfAll.class,
                ClassMistakes.Measured.class,
                MethodMistakes.DefaultWrite.class,
                MethodMistakes.HiddenWrite.class,
                ReplicatedMethodMistakes.Observer.class,
                ReplicatedMethodMistakes.Resource.class,
                ClassMistakes.SameNameElsewhere.class,
                ClassMistakes.ReplicatedChild.class,
                ClassMistakes.VetoedChild.class,
                ClassMistakes.PublicConstant.class,
                ClassMistakes.ByField.class,
                ClassMistakes.OtherInstance.class,
                ClassMistakes.GoodGroup.class,
                MethodMistakes.PrivateMethods.class,
                MethodMistakes.HandlesFailure.class,
                MethodMistakes.RepeatsWrite.class,
                MethodMistakes.InheritsWrite.class,
                MethodMistakes.OverriddenDefault.class,
                MethodMistakes.CallsWriteInWrite.class,
                MethodMistakes.Overloaded.class,
                MethodMistakes.WritesStage.class,
                MethodMistakes.GoodTimeouts.class,
                MethodMistakes.LocalReads.class,
                MethodMistakes.ContextParameter.class,
                MethodMistakes.BookShelf.class,
                MethodMistakes.PlainShelf.class,
                StateMistakes.TransientRandom.class,
                StateMistakes.InheritsCarrying.class,
                StateMistakes.ThrowsKept.class,
                StateMistakes.Constants.class,
                StateMistakes.Once.class);
        assertEquals(List.of(), found);
    }

    @Test
    void helpersOfAReplicatedMethodAreNoMistake() {
        assertEquals(List.of(), problems(Map.of(), ReplicatedMethodMistakes.Sound.class));
    }

    @Test
    void keysOfBeansAndMethodsThatDoNotExistAreNamed() {
        List<String> found = problems(
                Map.of(
                        "muster.bean.Nobody.put.timeout", "2s",
                        "muster.bean.Sound.putt.timeout", "2s",
                        "muster.bean.Sound.put.timeout", "later",
                        "muster.bean.Sound.size.consistency", "STRONG"),
                ClassMistakes.Sound.class);
        assertEquals(4, found.size(), () -> String.join("\n", found));
        assertTrue(found.get(0).startsWith("MUSTER-1501 muster.bean.Nobody.put.timeout: names no replicated bean"));
        assertTrue(found.get(1).startsWith("MUSTER-1501 muster.bean.Sound.putt.timeout: is not a key of this bean"));
        assertTrue(found.get(2).startsWith("MUSTER-1502 muster.bean.Sound.put.timeout: 'later' is not a duration"));
        assertTrue(found.get(3)
                .startsWith("MUSTER-1502 muster.bean.Sound.size.consistency: 'STRONG' is not a consistency level"));
    }

    @Test
    void keysWinOverAnnotations() {
        List<String> found = problems(
                Map.of("muster.bean.Sound.size.consistency", "bounded", "muster.bean.Sound.put.timeout", "5s"),
                ClassMistakes.Sound.class);
        assertEquals(1, found.size());
        assertTrue(found.get(0).startsWith("MUSTER-1110 Sound.size(): reads at level BOUNDED"), () -> found.get(0));
        List<String> complete = problems(
                Map.of(
                        "muster.bean.Sound.size.consistency", "bounded",
                        "muster.bean.Sound.size.max-staleness", "2s"),
                ClassMistakes.Sound.class);
        assertEquals(List.of(), complete);
    }

    @Test
    void environmentVariablesSpellKeysOfNodesAndBeans() {
        Config config = new SmallRyeConfigBuilder()
                .withSources(new EnvConfigSource(
                        Map.of(
                                "MUSTER_PEERS", "n1=h1:9993,n2=h2:9993,n3=h3:9993",
                                "MUSTER_NODE_ID", "n7",
                                "MUSTER_SERVICE_HOST", "10.0.0.1",
                                "MUSTER_BEAN_SOUND_PUT_TIMEOUT", "later",
                                "MUSTER_BEAN_SOUND_SIZE_CONSISTENCY", "bounded"),
                        300))
                .build();
        List<String> found = problems(config, ClassMistakes.Sound.class);
        List<String> starts =
                found.stream().map(problem -> problem.substring(0, 40)).toList();
        assertEquals(3, found.size(), () -> String.join("\n", found));
        assertTrue(found.get(0).startsWith("MUSTER-1110 Sound.size(): reads at level BOUNDED"), starts::toString);
        assertTrue(found.get(1).startsWith("MUSTER-1502 muster.bean.Sound.put.timeout: 'later'"), starts::toString);
        assertTrue(found.get(2).startsWith("MUSTER-1505 muster.peers: this node, 'n7', is not"), starts::toString);
    }

    @Test
    void expressionWithoutAValueIsAProblemOfItsKey() {
        List<String> found = problems(Map.of("muster.node.id", "${NO_SUCH_THING}"), ClassMistakes.Sound.class);
        assertEquals(1, found.size(), () -> String.join("\n", found));
        assertTrue(found.get(0).startsWith("MUSTER-1502 muster.node.id: "), () -> found.get(0));
        assertTrue(found.get(0).contains("NO_SUCH_THING"), () -> found.get(0));
    }

    static List<String> problems(Map<String, String> properties, Class<?>... classes) {
        Map<String, String> all = new HashMap<>(properties);
        all.put("muster.preset", "testing");
        Config config = new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withSources(new PropertiesConfigSource(all, "test", 500))
                .build();
        return problems(config, classes);
    }

    private static List<String> problems(Config config, Class<?>... classes) {
        List<AnnotatedType<?>> replicated = new ArrayList<>();
        List<AnnotatedType<?>> bystanders = new ArrayList<>();
        for (Class<?> type : Arrays.asList(classes)) {
            AnnotatedType<?> annotated = manager.createAnnotatedType(type);
            if (Stereotypes.isReplicated(type)) {
                replicated.add(annotated);
            } else if (BystanderFilter.is(annotated)) {
                bystanders.add(annotated);
            }
        }
        Problems problems = new Problems();
        DeploymentReader reader = new DeploymentReader(manager, config, problems);
        reader.read(replicated, bystanders);
        LocalValueCheck.check(reader.model(), manager, problems);
        List<String> found = new ArrayList<>(problems.warnings());
        found.addAll(
                problems.rejection().map(DeploymentRejectedException::problems).orElse(List.of()));
        return found;
    }

    @Test
    void interceptorThatABeansXmlMayEnableIsRefused() {
        Problems problems = new Problems();
        List<AnnotatedType<?>> withoutPriority = List.of(
                manager.createAnnotatedType(MethodMistakes.NoPriority.class),
                manager.createAnnotatedType(MethodMistakes.OtherBinding.class));
        Config config = new SmallRyeConfigBuilder()
                .withSources(new PropertiesConfigSource(Map.of("muster.preset", "testing"), "test", 500))
                .build();
        Deployment deployment = new DeploymentReader(manager, config, problems)
                .read(List.of(manager.createAnnotatedType(MethodMistakes.BoundWrite.class)), List.of())
                .orElseThrow();
        InterceptorCheck check = new InterceptorCheck(manager, withoutPriority, problems);
        deployment.beans().forEach(check::check);
        List<String> found = problems.rejection().orElseThrow().problems();
        assertEquals(1, found.size(), () -> String.join("\n", found));
        assertTrue(
                found.get(0)
                        .startsWith("MUSTER-1017 BoundWrite: has a binding of the interceptor NoPriority for put(),"),
                () -> found.get(0));
    }
}
