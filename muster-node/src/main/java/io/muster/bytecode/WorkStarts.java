package io.muster.bytecode;

import io.muster.bytecode.ClassFile.Use;
import io.muster.bytecode.NormalizedClass.Part;
import java.io.IOException;
import java.lang.annotation.AnnotationFormatError;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Counts the places at which a write, or the code that calls it, starts a job or a workflow or publishes to a durable
 * topic. It follows the calls and synchronous events between the application's classes, beginning at its beans. This
 * class is not thread-safe.
 */
public final class WorkStarts {
    private static final int METHODS_MAX = 50_000;

    private final OwnClasses classes;
    private final WriteInputs inputs;
    private final WorkReferences references;
    private final Map<Class<?>, List<Class<?>>> receivers = new HashMap<>();
    private final Map<Part, Node> nodes = new HashMap<>();
    private final ArrayDeque<Node> unread = new ArrayDeque<>();
    private final Set<Node> writes = new HashSet<>();

    /** A method in the graph of calls. */
    private static final class Node {
        final Class<?> type;
        final Part part;
        final Set<Node> callees = new HashSet<>();
        final Set<Node> callers = new HashSet<>();
        List<String> work = List.of();

        Node(Class<?> type, Part part) {
            this.type = type;
            this.part = part;
        }
    }

    private interface Reading {
        void run() throws IOException;
    }

    /** Reads the application's beans. {@code groupWrites} has all writes of one group. */
    public WorkStarts(OwnClasses classes, WriteInputs inputs, Collection<Method> groupWrites) {
        this.classes = classes;
        this.inputs = inputs;
        this.references = new WorkReferences(classes);
        if (classes.content().roots().stream()
                .allMatch(
                        bean -> Classes.load("io.muster.service.job.Jobs", bean).isEmpty())) {
            return;
        }
        List<Class<?>> beans =
                inputs.beans().stream().filter(inputs::isOfApplication).toList();
        for (Class<?> bean : beans) {
            Declarations.hierarchy(bean)
                    .forEach(supertype -> receivers
                            .computeIfAbsent(supertype, _ -> new ArrayList<>())
                            .add(bean));
            tolerate(() -> classes.normalized(bean).methods().values().forEach(part -> node(bean, part)));
        }
        groupWrites.forEach(write -> writes.addAll(nodeOf(write)));
        while (!unread.isEmpty() && nodes.size() < METHODS_MAX) {
            Node node = unread.remove();
            tolerate(() -> read(node));
        }
    }

    private static void tolerate(Reading reading) {
        try {
            reading.run();
        } catch (IOException | LinkageError | AnnotationFormatError | TypeNotPresentException unreadable) {
            // The class is generated, or it needs an absent library.
        }
    }

    private Node node(Class<?> type, Part part) {
        return nodes.computeIfAbsent(part, _ -> {
            Node node = new Node(type, part);
            unread.add(node);
            return node;
        });
    }

    private List<Node> nodeOf(Method method) {
        return declared(method.getDeclaringClass(), Classes.signature(method));
    }

    /** Returns the method that a class of the application declares or inherits, or none. */
    private List<Node> declared(Class<?> owner, String signature) {
        List<Node> found = new ArrayList<>();
        for (Class<?> type : Declarations.hierarchy(owner)) {
            if (found.isEmpty() && inputs.isOfApplication(type)) {
                tolerate(() -> Stream.ofNullable(
                                classes.normalized(type).methods().get(signature))
                        .forEach(part -> found.add(node(type, part))));
            }
        }
        return found;
    }

    private void read(Node node) throws IOException {
        node.work = references.in(node.part, node.type);
        for (Use member : references.membersWithoutJobs(node.part, node.type)) {
            if (member.owner().equals("jakarta/enterprise/event/Event")) {
                node.part.types.stream()
                        .flatMap(name -> Classes.load(name, node.type).stream())
                        .flatMap(event -> inputs.wiring().observers(event).stream())
                        .forEach(observer -> link(node, observer.getDeclaringClass(), Classes.signature(observer)));
            }
            Class<?> owner = Classes.load(member.owner(), node.type).orElse(Object.class);
            if (member.descriptor().startsWith("(") && inputs.isOfApplication(owner)) {
                link(node, owner, member.method());
                if (!member.name().startsWith("<")) {
                    receivers.getOrDefault(owner, List.of()).forEach(bean -> link(node, bean, member.method()));
                }
            }
        }
    }

    private void link(Node caller, Class<?> owner, String signature) {
        for (Node callee : declared(owner, signature)) {
            caller.callees.add(callee);
            callee.callers.add(caller);
        }
    }

    /** Returns, for each piece of work, the number of places at which a write starts it. */
    public SortedMap<String, Integer> in(Method write) {
        return count(reach(writes.isEmpty() ? List.of() : nodeOf(write), node -> node.callees, Set.of()));
    }

    /** Returns, for each piece of work, the number of places at which the callers of a write start it themselves. */
    public SortedMap<String, Integer> beside(Method write) {
        Set<Node> callers = reach(writes.isEmpty() ? List.of() : nodeOf(write), node -> node.callers, writes);
        callers.removeAll(writes);
        return count(reach(callers, node -> node.callees, writes));
    }

    private static Set<Node> reach(Collection<Node> first, Function<Node, Set<Node>> next, Set<Node> excluded) {
        Set<Node> seen = new LinkedHashSet<>(first);
        for (ArrayDeque<Node> queue = new ArrayDeque<>(seen); !queue.isEmpty(); ) {
            for (Node node : next.apply(queue.remove())) {
                if (!excluded.contains(node) && seen.add(node)) {
                    queue.add(node);
                }
            }
        }
        return seen;
    }

    private static SortedMap<String, Integer> count(Set<Node> methods) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        methods.forEach(method -> method.work.forEach(work -> counts.merge(work, 1, Integer::sum)));
        return counts;
    }
}
