package io.muster.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The verbs by subject, from the harmless to the dangerous. To fit one screen, the main help describes only the verbs
 * of the first subject, and names the others.
 */
final class VerbGroups {
    private static final List<Group> GROUPS = List.of(
            new Group("look", "Look", "status events metrics config beans collections state entries streams"),
            new Group(
                    "work",
                    "Work",
                    "workflows jobs queues schedules stored-schedules topics entities dead-letters outbox locks"),
            new Group(
                    "cluster",
                    "Cluster",
                    "members release rolling-restart transfer drain shards placement weight labels"),
            new Group("data", "Data", "backup export import rewind snapshot compact verify log sql-ahead resume"),
            new Group("shell", "Shell", "help completion"),
            new Group(
                    "dangerous",
                    "Dangerous, because they can discard data",
                    "erase clock restore repair adopt void unsafe-new-cluster"));

    private record Group(String subject, String title, String names) {
        List<String> verbs() {
            return List.of(names.split(" ", -1));
        }

        String describe(Help help) {
            Map<String, Help> all = new LinkedHashMap<>();
            help.subcommands()
                    .values()
                    .forEach(verb -> all.put(verb.commandSpec().name(), verb));
            Map<String, Help> listed = new LinkedHashMap<>();
            verbs().forEach(verb -> listed.put(verb, Objects.requireNonNull(all.get(verb), verb)));
            return help.createHeading("%s:%n", title) + help.commandList(listed);
        }
    }

    private VerbGroups() {}

    static void install(UsageMessageSpec usage) {
        usage.commandListHeading("%n").sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, VerbGroups::render);
    }

    private static String render(Help help) {
        Map<String, String> subjects = new LinkedHashMap<>();
        GROUPS.forEach(group -> subjects.put(group.subject, group.names));
        return GROUPS.getFirst().describe(help)
                + help.createHeading("%nAll verbs, which 'muster help SUBJECT' describes:%n")
                + help.createTextTable(subjects);
    }

    /** Returns the help for a subject or a verb, or the main help if there are no words. */
    static String help(CommandLine root, List<String> words) {
        Optional<Group> subject = GROUPS.stream()
                .filter(group -> words.equals(List.of(group.subject)))
                .findFirst();
        if (subject.isPresent()) {
            return subject.get().describe(root.getHelp())
                    + "%n'muster help VERB' shows the arguments of a verb.%n".formatted();
        }
        CommandLine verb = root;
        for (String word : words) {
            verb = verb.getSubcommands().get(word);
            if (verb == null) {
                throw new IllegalArgumentException("'" + String.join(" ", words)
                        + "' is neither a verb nor a subject. The subjects are "
                        + String.join(", ", GROUPS.stream().map(Group::subject).toList()));
            }
        }
        return verb.getUsageMessage();
    }
}
