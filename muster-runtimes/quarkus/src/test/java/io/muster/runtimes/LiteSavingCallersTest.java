package io.muster.runtimes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cdi.Replicated;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The front end for CDI Lite finds a caller that saves what it has read, although it names no type of Muster. */
@Tag("deep")
@QuarkusTest
class LiteSavingCallersTest {
    public record Score(int points, int games) {}

    public interface Repository<T> {
        T find(String id);

        void save(String id, T value);
    }

    @ApplicationScoped
    public static class Scores implements Repository<Score> {
        private final Map<String, Score> byPlayer = new TreeMap<>();

        @Override
        public Score find(String id) {
            return byPlayer.getOrDefault(id, new Score(0, 0));
        }

        @Override
        @Replicated
        public void save(String id, Score score) {
            byPlayer.put(id, score);
        }
    }

    @ApplicationScoped
    public static class Referee {
        @Inject
        Repository<Score> scores;

        public void win(String id) {
            Score old = scores.find(id);
            scores.save(id, new Score(old.points() + 3, old.games() + 1));
        }

        public Score reset(String id) {
            scores.save(id, new Score(0, 0));
            return scores.find(id);
        }
    }

    @Inject
    Referee referee;

    @Test
    void onlyTheSaveAfterAReadIsReported() throws IOException {
        assertEquals(new Score(0, 0), referee.reset("ada"));
        assertEquals(
                List.of("MUSTER-1162 Referee.win(String)"),
                Pattern.compile("MUSTER-1162 [^:]+|affects Referee")
                        .matcher(Files.readString(Path.of("target/test.log")))
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .toList());
    }
}
