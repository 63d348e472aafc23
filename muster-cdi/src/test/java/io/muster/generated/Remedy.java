package io.muster.generated;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A program with mistakes, the messages that it gets, and the edits that these messages name. */
record Remedy(List<String> lines) {
    private static final Pattern EDIT = Pattern.compile("\\[\\[(.*?) => (.*?)]](?!])");
    private static final Pattern MESSAGE = Pattern.compile("MUSTER-1\\d{3} [A-Z][^ ]*: .{20}");

    @SuppressWarnings("InlineFormatString")
    private static final String PROGRAM = """
            package shop;
            import io.muster.*;
            import io.muster.cdi.*;
            import io.muster.service.job.Jobs;
            import io.muster.service.topic.*;
            import io.muster.spi.*;
            import io.smallrye.mutiny.Uni;
            import jakarta.annotation.*;
            import jakarta.enterprise.context.*;
            import jakarta.enterprise.context.control.*;
            import jakarta.enterprise.event.*;
            import jakarta.enterprise.inject.*;
            import jakarta.inject.*;
            import jakarta.interceptor.*;
            import java.lang.annotation.Retention;
            import java.lang.annotation.RetentionPolicy;
            import java.nio.charset.*;
            import java.nio.file.*;
            import java.security.SecureRandom;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.function.*;
            import org.eclipse.microprofile.config.ConfigProvider;
            import org.eclipse.microprofile.config.inject.ConfigProperty;
            import org.eclipse.microprofile.faulttolerance.*;
            import org.eclipse.microprofile.health.*;
            @ApplicationScoped public class Caller implements UnaryOperator<String> {
                public enum Color { RED, GREEN }
                %s
                @ApplicationScoped public static class Other { %s }
                %s class Store %s {
                    private final List<String> log = new ArrayList<>();
                    %s
                    %s
                    public List<String> log() { return log; }
                }
                @Inject Store store;
                @Inject Other other;
                public String apply(String name) {
                    try { %s return "" + store.log(); } catch (Exception e) { throw new IllegalStateException(e); }
                }
            }
            """;

    /** Reads {@code remedies.txt}, which explains its format. */
    static List<Remedy> all() throws IOException {
        try (InputStream in = Remedy.class.getResourceAsStream("remedies.txt")) {
            return Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\\R\\R"))
                    .filter(block -> !block.startsWith("#"))
                    .map(block -> new Remedy(block.lines().toList()))
                    .toList();
        }
    }

    boolean stops() {
        return lines.getFirst().startsWith("refused");
    }

    /** Returns the expected messages that a text lacks. */
    List<String> missingIn(String said) {
        return lines.stream()
                .filter(line -> line.matches("(refused|logged) .*"))
                .filter(line -> {
                    String[] words = line.split(" ", 3);
                    return said.lines()
                            .noneMatch(each -> each.contains("MUSTER-" + words[1]) && each.contains(words[2]));
                })
                .toList();
    }

    /** Returns whether a text has a second message, although the program must get only one. */
    boolean isRepeatedIn(String said) {
        return lines.contains("alone")
                && MESSAGE.matcher(said)
                                .results()
                                .map(MatchResult::group)
                                .distinct()
                                .count()
                        > 1;
    }

    String source(boolean edited) {
        String add = part("add", edited, "");
        String group = edited ? part("group", true, "") : "";
        String inGroup =
                "if (!cluster.groups().equals(List.of(\"" + group + "\"))) { return \"\" + cluster.groups(); }";
        return PROGRAM.formatted(
                part("types", edited, "") + (group.isEmpty() ? "" : "@Inject Cluster cluster;"),
                part("other", edited, ""),
                part("head", edited, "@ApplicationScoped public static"),
                part("parent", edited, ""),
                part("store", edited, ""),
                add.isEmpty() ? "" : "@Replicated public void add(String name) { " + add + " }",
                (group.isEmpty() ? "" : inGroup) + part("call", edited, "store.add(name);"));
    }

    /** Returns the program without replication, whose answers are the expected ones. */
    String plain() {
        return source(lines.contains("plain edited"))
                .replaceAll("@(Replicated|Write|Read|ClusterScheduled)\\b(\\(.*?\\))?", "");
    }

    String config(boolean edited) {
        return part("config", edited, "");
    }

    private String part(String name, boolean edited, String absent) {
        String text = lines.stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> line.substring(name.length() + 1))
                .collect(Collectors.joining("\n"));
        return text.isEmpty()
                ? absent
                : EDIT.matcher(text).replaceAll(edit -> Matcher.quoteReplacement(edit.group(edited ? 2 : 1)));
    }

    @Override
    public String toString() {
        return lines.getFirst();
    }
}
