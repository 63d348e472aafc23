package io.muster.service.lock.internal;

/** The prefix that keeps the locks of singletons and schedules apart from those of the application. */
public enum Namespace {
    LOCK("l/"),
    SINGLETON("s/"),
    SCHEDULE("c/");

    private final String prefix;

    Namespace(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the stored form of a user's name. */
    public String qualify(String name) {
        return prefix + name;
    }

    /** Returns whether a stored name is in this namespace. */
    public boolean contains(String stored) {
        return stored.startsWith(prefix);
    }

    /** Returns the user's name for a stored one. */
    public static String plain(String stored) {
        return stored.substring(2);
    }
}
