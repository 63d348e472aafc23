package io.muster.release;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The mistakes that the deployment has found in one build. A cluster tolerates only those that it already runs.
 *
 * <p>The findings are stored among the dropped names of the build's outline, where earlier versions ignore them.
 *
 * @param files a hash of the application's files
 * @param errors the messages of the mistakes that stop a deployment
 * @param lowered the messages that the configuration may have lowered to warnings
 */
public record BuildFindings(long files, List<String> errors, List<String> lowered) {
    private static final String FILES = "!files ";
    private static final String ERROR = "!error ";
    private static final String LOWERED = "!lowered ";

    /** Returns the findings in an outline, or empty if its version of Muster recorded none. */
    public static Optional<BuildFindings> of(CodeOutline outline) {
        return entries(outline, FILES).stream()
                .findFirst()
                .map(files ->
                        new BuildFindings(Long.parseLong(files), entries(outline, ERROR), entries(outline, LOWERED)));
    }

    private static List<String> entries(CodeOutline outline, String prefix) {
        return outline.dropped().stream()
                .filter(entry -> entry.startsWith(prefix))
                .map(entry -> entry.substring(prefix.length()))
                .toList();
    }

    /** Returns a copy of an outline with these findings. */
    public CodeOutline addTo(CodeOutline outline) {
        SortedSet<String> names = new TreeSet<>(outline.dropped());
        names.add(FILES + files);
        errors.forEach(message -> names.add(ERROR + message));
        lowered.forEach(message -> names.add(LOWERED + key(message)));
        return new CodeOutline(outline.state(), outline.writes(), outline.reads(), outline.operations(), names);
    }

    /** Returns the errors that an earlier build lacks. With equal files, only a later Muster can have found more. */
    public List<String> addedSince(BuildFindings earlier) {
        Set<String> known = Stream.concat(earlier.errors.stream(), earlier.lowered.stream())
                .map(BuildFindings::key)
                .collect(Collectors.toSet());
        return errors.stream()
                .filter(message -> files != earlier.files && !known.contains(key(message)))
                .toList();
    }

    /** Returns the member and the fault of a message, without its code, its remedy and any line number. */
    private static String key(String message) {
        return message.replaceFirst("^MUSTER-\\d+ ", "").split("\\. ", 2)[0].replaceAll(":\\d+", "");
    }
}
