package io.muster.testing;

import io.muster.Backup;
import io.muster.release.OpenWork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the findings of a {@link BackupCheck}. Executions of one type with the same difference share a line. */
final class BackupFindings implements OpenWork.Listener {
    private static final int KINDS_MAX = 100;

    private final Lines problems = new Lines();
    private final Lines warnings = new Lines();
    private long executions;

    private record Kind(String type, String difference) {}

    private record Affected(String firstKey, long count) {}

    private static final class Lines {
        final List<String> ofGroups = new ArrayList<>();
        final Map<Kind, Affected> ofExecutions = new LinkedHashMap<>();
        long unlisted;

        void add(Kind kind, String key) {
            if (ofExecutions.size() < KINDS_MAX || ofExecutions.containsKey(kind)) {
                ofExecutions.merge(
                        kind, new Affected(key, 1), (known, _) -> new Affected(known.firstKey, known.count + 1));
            } else {
                unlisted++;
            }
        }

        List<String> texts() {
            List<String> texts = new ArrayList<>(ofGroups);
            ofExecutions.forEach((kind, affected) -> texts.add("execution " + kind.type + "/" + affected.firstKey
                    + (affected.count == 1 ? "" : " and " + (affected.count - 1) + " more") + ": " + kind.difference));
            if (unlisted > 0) {
                texts.add(unlisted + " further executions with other differences");
            }
            return texts;
        }
    }

    void problem(String text) {
        problems.ofGroups.add(text);
    }

    void warning(String text) {
        warnings.ofGroups.add(text);
    }

    @Override
    public void warning(String type, String key, String difference) {
        executions++;
        warnings.add(new Kind(type, difference), key);
    }

    @Override
    public void replayed() {
        executions++;
    }

    @Override
    public void failed(String type, String key, String difference) {
        executions++;
        problems.add(new Kind(type, difference), key);
    }

    BackupReport report(Backup backup) {
        return new BackupReport(backup, executions, problems.texts(), warnings.texts());
    }
}
