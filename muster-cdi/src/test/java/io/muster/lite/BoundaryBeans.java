package io.muster.lite;

import com.google.common.base.Joiner;
import com.google.common.base.Preconditions;
import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.base.Strings;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Lists;
import com.google.common.eventbus.EventBus;
import com.google.common.hash.Hashing;
import io.micrometer.core.instrument.Metrics;
import io.muster.ApplyContext;
import io.muster.cdi.DeterminismReviewed;
import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import io.muster.service.lock.Locks;
import io.opentelemetry.api.trace.Span;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.ContextNotActiveException;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.net.http.HttpClient;
import java.security.Principal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.commons.lang3.ArraySorter;
import org.apache.commons.lang3.BitField;
import org.apache.commons.lang3.Conversion;
import org.apache.commons.lang3.RandomStringUtils;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.SystemUtils;
import org.apache.commons.lang3.Validate;
import org.apache.commons.lang3.builder.StandardToStringStyle;
import org.apache.commons.lang3.builder.ToStringBuilder;
import org.apache.commons.lang3.concurrent.ThresholdCircuitBreaker;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Beans for {@link BoundaryChecksTest}. The name of each method begins with what the deployment must say of it. */
@SuppressWarnings({"UnusedVariable", "UnusedMethod"}) // The mistakes are planted.
final class BoundaryBeans {
    private BoundaryBeans() {}

    enum Rate {
        FLAT {
            @Override
            int of(int cents) {
                return 1;
            }
        };

        abstract int of(int cents);
    }

    interface Sequence {
        void quietAdvance();

        default void next() {
            quietAdvance();
        }
    }

    @Replicated
    public static class Invoices implements Sequence {
        private int last;

        @Override
        @Write
        public void quietAdvance() {
            last++;
        }

        public int errorThroughDefaultMethod() {
            next();
            return last;
        }
    }

    @ApplicationScoped
    public static class Libraries {
        private static final ImmutableMap<String, Integer> FEES = ImmutableMap.of("eu", 1);
        private static final Comparator<String> ORDER = Comparator.comparingInt(String::length);
        private static final Predicate<String> WORD = Pattern.compile("\\w+").asPredicate();
        private static final List<Function<String, String>> STEPS = List.of(String::strip);
        private static final BitField LOW = new BitField(15);
        private static final ThresholdCircuitBreaker QUOTA = new ThresholdCircuitBreaker(10);
        private static final EventBus BUS = new EventBus();
        private static final BlockingQueue<String> OUTBOX = new LinkedBlockingQueue<>();
        private final List<String> names = new ArrayList<>();
        private final int[] ranks = new int[3];
        private final transient List<Consumer<String>> listeners = new ArrayList<>();
        private transient Supplier<String> tokens;
        private transient HttpClient client;

        @Inject
        Locks locks;

        @Replicated
        public void quietGuava(String name) {
            Preconditions.checkArgument(!Strings.isNullOrEmpty(name), "no name: %s", name);
            names.addAll(Lists.reverse(
                    ImmutableList.copyOf(Splitter.on(',').trimResults().split(name))));
            names.add(Joiner.on('-').join(FEES.keySet()) + Hashing.sha256().hashUnencodedChars(name));
        }

        @Replicated
        public void quietCommons(String name) {
            names.add(StringUtils.abbreviate(StringUtils.capitalize(Validate.notBlank(name)), 10));
        }

        @Replicated
        public void quietReadToItsEnd(char digit) {
            ranks[0] = LOW.getValue(Conversion.hexDigitToInt(digit)) + new BitField(1).getValue(3);
        }

        @Replicated
        public void quietConstants(String name) {
            if (WORD.test(name) && ORDER.compare(name, "a") > Rate.FLAT.of(1)) {
                STEPS.forEach(step -> names.add(step.apply(name) + Rate.FLAT.name()));
            }
        }

        @Replicated
        public void quietTelemetry(String name) {
            LoggerFactory.getLogger(getClass()).info("added {}", name);
            Metrics.counter("names").increment();
            Span.current().setAttribute("name", name);
        }

        @Replicated
        public void warningToken() {
            names.add(RandomStringUtils.secure().nextAlphabetic(8));
        }

        @Replicated
        public void warningTime() {
            names.add(Stopwatch.createStarted().toString());
        }

        @Replicated
        public void warningConstantOfNode() {
            names.add(SystemUtils.USER_NAME);
        }

        @Replicated
        public boolean warningStateInLibrary() {
            return QUOTA.incrementAndCheckState(1L);
        }

        @Replicated
        public void warningChangesLibrary() {
            ToStringBuilder.setDefaultStyle(new StandardToStringStyle());
        }

        @Replicated
        public void warningBus(String name) {
            BUS.post(name);
        }

        @Replicated
        public void warningQueue(String name) {
            OUTBOX.add(name);
        }

        @Replicated
        public void warningListeners(String name) {
            listeners.forEach(listener -> listener.accept(name));
        }

        @Replicated
        public void warningTransient() {
            names.add(tokens.get());
        }

        @Replicated
        public void warningReflection(String name) throws Exception {
            Class.forName(name).getMethod("run").invoke(null);
        }

        @Replicated
        public void errorSends() throws Exception {
            client.send(null, null);
        }

        @Replicated
        public void errorUsesService() {
            locks.lock("names");
        }

        @Replicated
        @DeterminismReviewed("MUSTER-1138: each node has its own subscribers")
        public void quietReviewed(String name) {
            BUS.post(name);
        }

        public int warningSortsState() {
            return ArraySorter.sort(ranks)[0];
        }

        public int quietSortsCopy() {
            return ArraySorter.sort(ranks.clone())[0]
                    + RandomStringUtils.secure().next(1, names.getFirst()).length();
        }
    }

    @RequestScoped
    public static class Visitor {
        public String name() {
            return "guest";
        }
    }

    @ApplicationScoped
    public static class Reception {
        final List<String> seen = new ArrayList<>();

        @Inject
        Visitor visitor;

        String name() {
            return visitor.name();
        }

        @Produces
        @Named("tenant")
        String tenant() {
            return Requests.TENANT.get();
        }

        String greeting() {
            return "hello";
        }

        @ActivateRequestContext
        String anyName() {
            return visitor.name();
        }
    }

    @ApplicationScoped
    public static class Requests {
        static final ThreadLocal<String> TENANT = new ThreadLocal<>();
        static final ThreadLocal<Map<String, String>> CONTEXT = ThreadLocal.withInitial(HashMap::new);
        private static final ThreadLocal<StringBuilder> BUFFER = ThreadLocal.withInitial(StringBuilder::new);
        private final List<String> names = new ArrayList<>();

        @Inject
        Visitor visitor;

        @Inject
        Instance<Visitor> visitors;

        @Inject
        Reception reception;

        @Inject
        @Named("tenant")
        Instance<String> tenants;

        private transient Principal user;

        @Replicated
        public void errorProduced() {
            names.add(tenants.get());
        }

        @Replicated
        public void warningStoresMeter() {
            names.add("number " + Metrics.counter("names").count());
        }

        @Replicated
        public void errorLogsVisitor() {
            LoggerFactory.getLogger("names").info(visitor.name());
        }

        @Replicated
        public void errorLooksUp() {
            names.add(visitors.get().name());
        }

        @Replicated
        public void errorBehindBean() {
            names.add(reception.name());
        }

        @Replicated
        public void errorPrincipal() {
            names.add(user.getName());
        }

        @Replicated
        public void errorThreadLocal() {
            names.add(TENANT.get());
        }

        @Replicated
        public void errorMdc() {
            names.add(MDC.get("tenant"));
        }

        private static void log(String text) {
            LoggerFactory.getLogger("names").info(text);
        }

        @Replicated
        public void warningLogsMdc(String name) {
            log("in " + MDC.get("request"));
            names.add(name);
        }

        @Replicated
        public void warningLogsTestedValue(String name) {
            String tenant = TENANT.get();
            if (tenant != null) {
                log(tenant.strip());
            }
            names.add(name);
        }

        @Replicated
        public void warningLogsOptionalVisitor(String name) {
            try {
                log(visitor.name());
            } catch (ContextNotActiveException e) {
                log("system");
            }
            names.add(name);
        }

        @Replicated
        public void errorSkipsChange(String name) {
            try {
                log(visitor.name());
                names.add(name);
            } catch (ContextNotActiveException e) {
                log("system");
            }
        }

        @Replicated
        public void errorChangesInHandler() {
            try {
                log(visitor.name());
            } catch (ContextNotActiveException e) {
                names.clear();
            }
        }

        @Replicated
        public void errorCatchesAnother() {
            try {
                log(visitor.name());
            } catch (NumberFormatException e) {
                log("system");
            }
        }

        @Replicated
        public void errorFailsBehindBean() {
            log(reception.name());
        }

        @Replicated
        public void errorDereferences() {
            log(TENANT.get().strip());
        }

        @Replicated
        public void errorRequires() {
            log(Objects.requireNonNull(MDC.get("tenant")));
        }

        @Replicated
        public void errorDenies() {
            if (TENANT.get() == null) {
                deny();
            }
        }

        @Replicated
        public String errorReturns() {
            return MDC.get("tenant");
        }

        @Replicated
        public void errorPublishes(ApplyContext context) {
            context.publish("for " + TENANT.get());
        }

        @Replicated
        public void errorKeepsOutsideState() {
            reception.seen.add(TENANT.get());
        }

        private static void deny() {
            throw new IllegalStateException("denied");
        }

        @Replicated
        public void warningMutableContext() {
            names.add(CONTEXT.get().get("tenant"));
        }

        @Replicated
        public void quietSetsItself(String tenant) {
            TENANT.set(tenant);
            MDC.put("tenant", tenant);
            names.add(TENANT.get());
            TENANT.remove();
        }

        @Replicated
        public void quietBuffer(String name) {
            BUFFER.get().setLength(0);
            names.add(BUFFER.get().append(name).toString());
        }

        @Replicated
        public void quietOtherMethod() {
            names.add(reception.greeting() + reception.anyName());
        }

        public boolean quietRead() {
            return names.contains(visitor.name() + TENANT.get());
        }
    }
}
