package io.muster.example;

import java.util.List;

/** The released commits. The system property {@code muster.test.releases=N} limits the tests to the newest N. */
final class Releases {
    /** The newest release. Only its nodes roll beside this build, and only its programs must still work. */
    static final String PREVIOUS = "34d9aed3";

    /** All releases, the newest first. This build opens the data of each. */
    static final List<String> ALL = List.of(
            PREVIOUS, "465c704d", "d479194e", "6b11f25f", "775dac3b", "4539715e", "674c547d", "f885d297", "2c77144");

    private Releases() {}

    /** Returns the newest releases, at most {@code count} and at most as many as the property allows. */
    static List<String> newest(int count) {
        String limit = System.getProperty("muster.test.releases", Integer.toString(count));
        if (!limit.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException("muster.test.releases is '" + limit + "': give a number from 1");
        }
        return ALL.subList(0, Math.min(count, Integer.parseInt(limit)));
    }
}
