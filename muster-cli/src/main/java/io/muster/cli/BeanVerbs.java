package io.muster.cli;

import io.muster.json.Json;
import io.muster.service.internal.operations.Operation;
import io.muster.service.management.BeanOperations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The verb {@code beans}. */
@Command(name = "beans", description = "Lists the fields of the beans, shows their data, or exports a bean.")
final class BeanVerbs implements Runnable {
    private static final String FIELD = "BEAN.FIELD";

    private final CommonOptions cli;

    @Option(names = "--group", paramLabel = "GROUP", scope = ScopeType.INHERIT, description = "Only this group.")
    @Nullable
    String group;

    @Option(names = "--local", scope = ScopeType.INHERIT, description = "Needs no quorum, but may be out of date.")
    boolean local;

    /** A row of the list. */
    public record Row(String field, String group, String type, String size) {}

    /** The two parts of a name such as {@code Stock.items}. */
    private record Name(String bean, String field) {}

    BeanVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private BeanOperations operations() {
        BeanOperations all = cli.client().beanOperations();
        BeanOperations chosen = group == null ? all : all.inGroup(group);
        return local ? chosen.local() : chosen;
    }

    @Override
    public void run() {
        List<BeanOperations.BeanInfo> beans = operations().list();
        List<Row> rows = beans.stream()
                .flatMap(bean -> bean.fields().stream()
                        .map(field -> new Row(
                                bean.name() + "." + field.name(),
                                bean.group(),
                                field.type(),
                                field.sensitive() ? "***" : field.size() < 0 ? "" : Integer.toString(field.size()))))
                .toList();
        cli.output.either(beans, () -> cli.output.table(rows, "field", "group", "type", "size"));
    }

    private static Name name(String text) {
        String[] parts = text.split("\\.", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException("'" + text + "' names no field: use " + FIELD + " from 'muster beans'");
        }
        return new Name(parts[0], parts[1]);
    }

    @Command(name = "get", description = "Prints the value of one key, as JSON.")
    void get(
            @Parameters(paramLabel = FIELD) String field,
            @Parameters(
                            paramLabel = "KEY",
                            description = "A key, an element of a set or a position; JSON for a record.")
                    String key) {
        Name name = name(field);
        cli.output.json(operations()
                .find(name.bean, name.field, key)
                .orElseThrow(() -> new IllegalStateException(field + " has no key '" + key + "'"))
                .value());
    }

    @Command(name = "entries", description = "Prints a page of a field, with one JSON object for each entry.")
    void entries(
            @Parameters(paramLabel = FIELD) String field,
            @Option(names = "--offset", paramLabel = "N", defaultValue = "0", description = "Skips this many entries.")
                    int offset,
            @Option(names = "--limit", paramLabel = "COUNT", defaultValue = "100", description = "1 to 1000.")
                    int limit) {
        Name name = name(field);
        BeanOperations.Page page = operations().page(name.bean, name.field, offset, limit);
        for (BeanOperations.Entry entry : page.entries()) {
            Map<String, @Nullable Object> line = new LinkedHashMap<>();
            line.put("key", Json.parseExactly(entry.key()));
            line.put("value", Json.parseExactly(entry.value()));
            cli.output.result(line, Json.write(line));
        }
        cli.output.note((page.size() < 0 ? "" : page.entries().size() + " of " + page.size() + " entries, ")
                + "applied index " + page.appliedIndex()
                + (page.next() == 0 ? "" : "; continue with --offset " + page.next()));
    }

    @Command(name = "export", description = "Downloads a bean as JSON Lines, from one consistent moment.")
    void export(
            @Parameters(paramLabel = "BEAN") String bean,
            @Parameters(
                            paramLabel = "FILE",
                            arity = "0..1",
                            defaultValue = "-",
                            description = "Standard output by default.")
                    Path file,
            @Mixin ExportFile export)
            throws IOException {
        export.save(cli, Operation.EXPORT.with(export.unmasked, local, bean, group), file);
    }
}
