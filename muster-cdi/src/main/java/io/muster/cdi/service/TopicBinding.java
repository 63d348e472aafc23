package io.muster.cdi.service;

import io.muster.Member;
import io.muster.MusterConfig;
import io.muster.cdi.ChangeStream;
import io.muster.cdi.TopicConsumer;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.InjectionSite;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.codes.DeploymentErrors;
import io.muster.codes.ServiceCodes;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.internal.WriteScope;
import io.muster.service.internal.backlog.BacklogHandler;
import io.muster.service.internal.builds.StoredName.Kind;
import io.muster.service.internal.problems.Problem;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemMonitor;
import io.muster.service.topic.CloseReason;
import io.muster.service.topic.DurableTopic;
import io.muster.service.topic.MessageHandler;
import io.muster.service.topic.SubscriberOptions;
import io.muster.service.topic.TopicMessage;
import io.muster.service.topic.Topics;
import io.muster.service.topic.TransientTopic;
import io.muster.service.topic.internal.ChangeFeed;
import io.muster.service.topic.internal.MessageType;
import io.muster.service.topic.internal.TopicModule;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.spi.CommandHandler;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.inject.Named;
import jakarta.inject.Qualifier;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds and checks injected topics, {@link TopicConsumer} methods and {@link ChangeStream}s, and runs them. */
final class TopicBinding implements ServiceBinding {
    private record Use(Type type, String where) {}

    private record Key(String topic, boolean durable) {}

    private record Consumer(
            Class<?> bean,
            Method method,
            Key key,
            String name,
            Type type,
            boolean wrapped,
            SubscriberOptions options) {}

    private final Map<Key, Use> uses = new HashMap<>();
    private final Map<String, InjectionSite> injected = new TreeMap<>();
    private final Set<String> transientSites = new TreeSet<>();
    private final List<Consumer> consumers = new ArrayList<>();
    private final Map<String, ChangeFeed> feeds = new TreeMap<>();
    private final Map<String, BacklogHandler> sources = new LinkedHashMap<>();

    @Override
    public void inspect(InjectionSite site, Inspection inspection) {
        boolean topic = site.rawType() == DurableTopic.class || site.rawType() == TransientTopic.class;
        if (topic || site.rawType() == Topics.class) {
            inspection.enable(Service.TOPICS);
        }
        if (site.rawType() == TransientTopic.class || site.rawType() == Topics.class) {
            transientSites.add(site.where());
        }
        boolean ownProducer = Stream.of(site.element().getAnnotations())
                .anyMatch(other ->
                        !(other instanceof Named) && other.annotationType().isAnnotationPresent(Qualifier.class));
        if (!topic || ownProducer) {
            return;
        }
        String name = site.name();
        check(site.where(), inspection, () -> {
            if (name.isEmpty()) {
                throw new IllegalArgumentException("does not say which topic it wants. Add @Named(\"...\")");
            }
            use(new Key(name, site.rawType() == DurableTopic.class), argument(site.type()), site.where());
            if (site.rawType() == DurableTopic.class) {
                inspection.names().add(Kind.TOPIC, name, site);
            }
            InjectionSite other = injected.putIfAbsent(name, site);
            if (other != null && other.rawType() != site.rawType()) {
                throw new IllegalArgumentException(
                        "has the name of another kind of topic at " + other.where() + ". Use two names");
            }
        });
    }

    @Override
    public void inspect(Class<?> bean, Inspection inspection) {
        for (ChangeStream stream : bean.getAnnotationsByType(ChangeStream.class)) {
            check(bean.getSimpleName(), inspection, () -> {
                if (!Stereotypes.isReplicated(bean)) {
                    throw new IllegalArgumentException(
                            "has @ChangeStream but is not @Replicated. Move it to the publishing bean");
                }
                String topic = inspection.expand(stream.topic());
                use(new Key(topic, true), stream.events(), bean.getSimpleName());
                inspection.names().addValues(topic, stream.events(), bean);
                feeds.put(topic, new ChangeFeed(topic, stream.events(), MessageType.of(stream.events())));
            });
        }
        for (Method method : inspection.annotated(bean, TopicConsumer.class)) {
            TopicConsumer annotation = method.getAnnotation(TopicConsumer.class);
            String where = bean.getSimpleName() + "." + method.getName();
            check(where, inspection, () -> consumer(bean, method, annotation, where, inspection));
        }
    }

    private void consumer(Class<?> bean, Method method, TopicConsumer annotation, String where, Inspection inspection) {

        if (Modifier.isStatic(method.getModifiers())
                || method.getParameterCount() != 1
                || DiscardedResults.isRefused(method.getReturnType())) {
            throw new IllegalArgumentException("cannot consume a topic. Make it an instance method with one parameter"
                    + " that returns when its work is done or returns a Uni");
        }
        if (Stereotypes.isReplicated(bean)) {
            throw new IllegalArgumentException(
                    "is a method of a replicated bean. Consume in another bean, which calls this one");
        }
        boolean wrapped = method.getParameterTypes()[0] == TopicMessage.class;
        if (wrapped && !annotation.durable()) {
            throw new IllegalArgumentException(
                    "takes a TopicMessage, but a transient topic has no offsets. Take the message itself");
        }
        Type parameter = method.getGenericParameterTypes()[0];
        Key key = new Key(inspection.expand(annotation.topic()), annotation.durable());
        String name = MessageType.checkName(
                "consumer", annotation.name().isEmpty() ? where : inspection.expand(annotation.name()));
        if (key.durable && consumers.stream().anyMatch(other -> other.key.equals(key) && other.name.equals(name))) {
            throw new IllegalArgumentException(
                    "has the name '" + name + "' of another consumer of its topic. Set another name in the annotation");
        }
        Type type = wrapped ? argument(parameter) : parameter;
        use(key, type, where);
        if (key.durable) {
            inspection
                    .names()
                    .add(Kind.CONSUMER, key.topic, name, annotation.name().isEmpty(), bean, where);
            inspection.names().addValues(key.topic, type, bean);
        }
        consumers.add(new Consumer(bean, method, key, name, type, wrapped, options(annotation, inspection)));
    }

    private static SubscriberOptions options(TopicConsumer annotation, Inspection inspection) {
        SubscriberOptions options = SubscriberOptions.DEFAULT.withBuffer(annotation.buffer());
        List<String> labels = Member.checkLabels(Stream.of(annotation.labels())
                .map(inspection::expand)
                .filter(label -> !label.isBlank())
                .toList());
        Optional<Duration> roundTrip = Optional.of(inspection.expand(annotation.maxRoundTrip()))
                .filter(text -> !text.isBlank())
                .map(MusterConfig::duration);
        if (!labels.isEmpty() || roundTrip.isPresent()) {
            options = options.withProducers(member -> member.labels().containsAll(labels)
                    && roundTrip.map(member::isWithin).orElse(true));
        }
        if (annotation.durable() && !options.equals(SubscriberOptions.DEFAULT)) {
            throw new IllegalArgumentException(
                    "sets labels, maxRoundTrip or buffer for a durable topic. Remove them, or add durable = false");
        }
        return options;
    }

    private static void check(String where, Inspection inspection, Runnable check) {
        inspection.enable(Service.TOPICS);
        try {
            check.run();
        } catch (IllegalArgumentException e) {
            inspection.problems().error(DeploymentErrors.TOPIC_DECLARATION, where, String.valueOf(e.getMessage()));
        }
    }

    private static Type argument(Type type) {
        if (type instanceof ParameterizedType generic) {
            return generic.getActualTypeArguments()[0];
        }
        throw new IllegalArgumentException("does not name the type of its messages. Add the type argument");
    }

    private void use(Key key, Type type, String where) {
        MessageType.checkName("topic", key.topic);
        String name = MessageType.of(type).name();
        Use other = uses.putIfAbsent(key, new Use(type, where));
        if (other != null && !MessageType.of(other.type).name().equals(name)) {
            throw new IllegalArgumentException("has another type for topic '" + key.topic + "' than " + other.where
                    + ". Use one type, or two topics");
        }
    }

    @Override
    public List<Addon.Named> namedBeans(Supplier<Services> services) {
        List<Addon.Named> beans = new ArrayList<>();
        injected.forEach((name, site) -> beans.add(new Addon.Named(
                site.type(),
                name,
                false,
                () -> site.rawType() == DurableTopic.class
                        ? services.get().unwrap(TopicModule.class).durable(name, argument(site.type()))
                        : services.get().topics().transientTopic(name, argument(site.type())))));
        return beans;
    }

    /** Wraps the handler even if no change stream is declared, as a snapshot may hold events of an earlier build. */
    @Override
    public CommandHandler decorate(String group, CommandHandler handler) {
        BacklogHandler source = new BacklogHandler(handler, List.copyOf(feeds.values()));
        sources.put(group, source);
        return source;
    }

    @Override
    public Stream<String> workOfMembers() {
        return consumers.stream().map(consumer -> "consumer " + consumer.name);
    }

    @Override
    public Stream<String> limitsOnAClient() {
        return Stream.concat(
                consumers.stream()
                        .filter(consumer -> !consumer.key.durable)
                        .map(consumer ->
                                "the consumer " + consumer.name + " gets no message on a client, because the topic '"
                                        + consumer.key.topic + "' is transient"),
                transientSites.stream()
                        .map(where -> where
                                + ": a client can publish to a transient topic, but cannot subscribe to"
                                + " it or open a producer (" + ServiceCodes.TRANSIENT_TOPIC_ON_CLIENT + ")"));
    }

    @Override
    public void prepare(Services services, BeanAccess beans) {
        if (services.runs(Service.TOPICS)) {
            sources.forEach(services.unwrap(TopicModule.class)::relay);
        }
        if (services.runs(Service.WORKFLOWS)) {
            sources.forEach(services.unwrap(WorkflowModule.class)::relay);
        }
        if (!services.node().config().client()) {
            services.unwrap(ProblemMonitor.class)
                    .add(findings -> findings.addOwn(
                            "backlogs",
                            () -> Stream.concat(
                                            stranded(services, Service.TOPICS, WriteScope.Kind.PUBLICATION),
                                            stranded(services, Service.WORKFLOWS, WriteScope.Kind.START))
                                    .toList()));
        }
    }

    /** Returns a problem for each group that holds work of an earlier build, for a service that is now off. */
    private Stream<Problem> stranded(Services services, Service service, WriteScope.Kind kind) {
        return sources.entrySet().stream()
                .filter(each -> !services.runs(service)
                        && each.getValue().holds(kind)
                        && services.node().isLeader(each.getKey()))
                .map(each -> ProblemKind.RELAY_STALLED.inCluster(
                        "the work from group " + each.getKey(),
                        ServiceCodes.RELAY_STALLED + " its service is off: set muster.services="
                                + service.name().toLowerCase(Locale.ROOT),
                        1,
                        ""));
    }

    @Override
    public void start(Services services, BeanAccess beans) {
        for (Consumer consumer : consumers) {
            Bean<?> bean = beans.worker(consumer.bean);
            consumer.method.setAccessible(true);
            MessageHandler<Object> handler = message -> beans.run(bean, consumer.method, message);
            if (consumer.key.durable) {
                var _ = services.topics()
                        .durable(consumer.key.topic, consumer.type)
                        .consume(
                                consumer.name, message -> handler.handle(consumer.wrapped ? message : message.value()));
            } else if (!services.node().config().client()) {
                subscribe(
                        services.topics().transientTopic(consumer.key.topic, consumer.type), consumer.options, handler);
            }
        }
    }

    private static void subscribe(TransientTopic<?> topic, SubscriberOptions options, MessageHandler<Object> handler) {
        var _ = topic.subscribe(options, handler::handle).closed().thenAccept(reason -> {
            if (reason != CloseReason.STOPPED) {
                subscribe(topic, options, handler);
            }
        });
    }
}
