package io.muster.cli;

import io.muster.BackupException;
import io.muster.MusterConfig;
import io.muster.Outcome;
import io.muster.json.Json;
import io.muster.service.management.ManagementException;
import java.io.Console;
import java.io.File;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The entry point of the command line, with its exit codes.
 * It inherits verbs, because picocli calls a verb's method on the parent command.
 */
@Command(
        name = "muster",
        description = "Operates a running Muster cluster, or the data directory of a stopped node.",
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:failed or refused",
            "2:wrong usage",
            "3:no node answered",
            "4:access denied",
            "5:not ready, or data is damaged",
            "6:the outcome of a change is unknown"
        })
public final class MusterCli extends ClusterVerbs {
    static final int FAILED = 1;
    static final int USAGE = 2;
    static final int UNREACHABLE = 3;
    static final int DENIED = 4;
    static final int UNHEALTHY = 5;
    static final int UNKNOWN = 6;

    @CommandLine.Spec
    CommandLine.Model.@Nullable CommandSpec spec;

    private MusterCli(Map<String, String> environment, PrintWriter out, PrintWriter err) {
        super(environment, out, err);
    }

    /** Runs one command and exits with its code. */
    public static void main(String[] args) {
        // msgpack-core would otherwise use sun.misc.Unsafe, about which new JDKs print a warning.
        System.setProperty("msgpack.universal-buffer", "true");
        // A Windows console shows only its own code page. Files and pipes get UTF-8.
        Console console = File.separatorChar == '\\' ? System.console() : null;
        Charset charset = console == null ? StandardCharsets.UTF_8 : console.charset();
        System.exit(run(
                System.getenv(),
                new PrintWriter(System.out, true, charset),
                new PrintWriter(System.err, true, charset),
                args));
    }

    /** Returns the command with all its verbs. */
    static CommandLine commandLine(Map<String, String> environment, PrintWriter out, PrintWriter err) {
        MusterCli cli = new MusterCli(environment, out, err);
        CommandLine line = new CommandLine(cli);
        BeanVerbs beans = new BeanVerbs(cli);
        line.addSubcommand(new MemberVerbs(cli))
                .addSubcommand(new PlacementVerbs(cli))
                .addSubcommand(new ReleaseVerbs(cli))
                .addSubcommand(beans)
                .addSubcommand(new CollectionVerbs(cli))
                .addSubcommand(new ExportVerb(cli))
                .addSubcommand(new ImportVerb(cli))
                .addSubcommand(new RewindVerb(cli))
                .addSubcommand(new ScheduleVerbs(cli))
                .addSubcommand(new WorkflowVerbs(cli))
                .addSubcommand(new JobVerbs(cli))
                .addSubcommand(new QueueVerbs(cli))
                .addSubcommand(new StoredScheduleVerbs(cli))
                .addSubcommand(new EntityVerbs(cli))
                .addSubcommand(new TopicVerbs(cli))
                .addSubcommand(new ClockVerbs(cli))
                .addSubcommand(new ResumeVerb(cli))
                .addSubcommand(new EraseVerb(cli))
                .addSubcommand(new OutboxVerbs(cli))
                .addSubcommand(new SqlAheadVerbs(cli))
                .addSubcommand(new DeadLetterVerbs(cli));
        Objects.requireNonNull(line.getSubcommands().get("beans")).addSubcommand(new CallVerb(cli, beans));
        Objects.requireNonNull(line.getSubcommands().get("beans")).addSubcommand(new HistoryVerb(cli, beans));
        DeclaredVerb.addAll(cli, line);
        VerbGroups.install(line.getCommandSpec().usageMessage());
        line.getCommandSpec()
                .version("muster "
                        + Objects.requireNonNullElse(
                                MusterCli.class.getPackage().getImplementationVersion(), "(unpackaged)"));
        return line;
    }

    static int run(Map<String, String> environment, PrintWriter out, PrintWriter err, String... args) {
        CommandLine line = commandLine(environment, out, err);
        MusterCli cli = line.getCommand();
        try {
            return line.setOut(out)
                    .setErr(err)
                    .setExpandAtFiles(false)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setOverwrittenOptionsAllowed(true)
                    .registerConverter(Duration.class, MusterConfig::duration)
                    .setExecutionExceptionHandler((failure, _, _) -> cli.fail(failure))
                    .execute(args);
        } finally {
            cli.disconnect();
            out.flush();
            err.flush();
        }
    }

    @Command(name = "completion", description = "Prints a completion script: source <(muster completion)")
    void completion() {
        output.out()
                .println(
                        AutoComplete.bash("muster", Objects.requireNonNull(spec).commandLine()));
    }

    @Command(name = "help", description = "Describes the verbs of a subject, or one verb.")
    void help(
            @Parameters(paramLabel = "SUBJECT", description = "A subject that the main help lists, or a verb.")
                    @Nullable
                    List<String> words) {
        CommandLine root = Objects.requireNonNull(spec).commandLine();
        output.out().print(VerbGroups.help(root, Objects.requireNonNullElse(words, List.of())));
    }

    private int fail(Exception failure) {
        int code = switch (failure) {
            case ManagementException e when e.outcome() == Outcome.UNKNOWN -> UNKNOWN;
            case ManagementException e when e.status() == 0 -> UNREACHABLE;
            case ManagementException e when e.status() == 401 || e.status() == 403 -> DENIED;
            case ManagementException e when e.status() == 400 -> USAGE;
            case BackupException e when e.reason() == BackupException.Reason.DAMAGED -> UNHEALTHY;
            case IllegalArgumentException _ -> USAGE;
            default -> FAILED;
        };
        // No token helps if a property has turned the feature off.
        boolean needsToken = code == DENIED && !describe(failure).contains("muster.management.allow-");
        String message =
                describe(failure) + (needsToken ? ". Pass the token in MUSTER_TOKEN or with --token-file" : "");
        output.note(json ? Json.write(Map.of("error", message)) : "muster: " + message);
        return code;
    }
}
