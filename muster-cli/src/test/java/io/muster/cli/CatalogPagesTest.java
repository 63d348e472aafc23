package io.muster.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.service.internal.operations.Declaration;
import io.muster.service.internal.operations.Operation;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Compares the manual's lists of verbs and routes with the code. {@code -Dmuster.manual.update=true} rewrites them. */
class CatalogPagesTest {
    private static final Path MANUAL = Path.of("../src/site/markdown");
    private static final String BEGIN = "<!-- rendered by CatalogPagesTest -->\n";
    private static final String END = "<!-- end of the rendered part -->\n";

    @Test
    void theManualListsEveryVerbWithItsOptions() throws IOException {
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        CommandSpec root = MusterCli.commandLine(Map.of(), nowhere, nowhere).getCommandSpec();
        compare("verbs.md", "\n## Common options\n" + arguments(root) + verbsBelow(root, ""));
    }

    @Test
    void theManualListsEveryRouteWithItsRoleAndParameters() throws IOException {
        String rows = Stream.of(Operation.values())
                .map(Operation::declaration)
                .sorted(Comparator.comparing(Declaration::path))
                .map(CatalogPagesTest::route)
                .collect(Collectors.joining());
        compare("routes.md", "\n| Route | Role | Parameters | Effect |\n|---|---|---|---|\n" + rows);
    }

    private static void compare(String name, String rendered) throws IOException {
        Path file = MANUAL.resolve(name);
        String page = Files.readString(file);
        int from = page.indexOf(BEGIN) + BEGIN.length();
        int to = page.indexOf(END);
        assertFalse(from < BEGIN.length() || to < from, file + " has lost its marks");
        if (Boolean.getBoolean("muster.manual.update")) {
            Files.writeString(file, page.substring(0, from) + rendered + page.substring(to));
            return;
        }
        assertEquals(rendered, page.substring(from, to), "run this test with -Dmuster.manual.update=true");
    }

    private static String route(Declaration route) {
        String parameters = route.parameters().stream()
                .filter(name -> !name.equals("timeout"))
                .map(name -> name.endsWith("!") ? name.replace("!", "") : "[" + name + "]")
                .collect(Collectors.joining(", "));
        String role = route.role().name().toLowerCase(Locale.ROOT);
        return row("`" + route.method() + " " + route.path() + "`", role, parameters, route.summary());
    }

    /** Verbs and options are sorted, because picocli finds them by reflection, whose order can vary. */
    private static String verbsBelow(CommandSpec parent, String prefix) {
        return parent.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .sorted(Comparator.comparing((CommandSpec verb) -> verb.name()))
                .map(verb -> section(verb, prefix + verb.name()))
                .collect(Collectors.joining());
    }

    private static String section(CommandSpec verb, String name) {
        List<String> usage = new ArrayList<>(List.of("muster", name));
        for (PositionalParamSpec parameter : verb.positionalParameters()) {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            usage.add(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        }
        options(verb).filter(option -> option.required()).forEach(option -> usage.add(spelling(option)));
        String heading = (name.contains(" ") ? "\n### " : "\n## ") + name;
        String summary = String.join(" ", verb.usageMessage().description());
        String text = heading + "\n\n    " + String.join(" ", usage) + "\n\n" + summary + "\n";
        return text + arguments(verb) + verbsBelow(verb, name + " ");
    }

    private static String arguments(CommandSpec verb) {
        Stream<String> parameters = verb.positionalParameters().stream()
                .filter(parameter -> !meaning(parameter).isEmpty())
                .map(parameter -> row("`" + parameter.paramLabel() + "`", meaning(parameter)));
        Stream<String> options = options(verb).map(option -> row("`" + spelling(option) + "`", meaning(option)));
        String rows = Stream.concat(parameters, options).collect(Collectors.joining());
        return rows.isEmpty() ? "" : "\n| Argument | Meaning |\n|---|---|\n" + rows;
    }

    /** Returns the options of a verb, without those that all verbs inherit. */
    private static Stream<OptionSpec> options(CommandSpec verb) {
        return verb.options().stream()
                .filter(option -> !option.inherited() || verb.root().findOption(option.longestName()) == null)
                .sorted(Comparator.comparing(CatalogPagesTest::spelling));
    }

    private static String spelling(OptionSpec option) {
        String name = Stream.of(option.names())
                .filter(each -> each.startsWith("--"))
                .findFirst()
                .orElseThrow();
        return option.arity().max() == 0 ? name : name + " " + option.paramLabel();
    }

    private static String meaning(ArgSpec argument) {
        return String.join(" ", argument.description());
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
