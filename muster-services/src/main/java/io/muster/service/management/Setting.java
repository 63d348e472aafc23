package io.muster.service.management;

/**
 * The value with which a node was started.
 *
 * @param key the configuration key
 * @param value its value or a description of its computed default; {@code ***} for a secret that is set
 * @param source the name of the configuration source, or {@code default}
 */
public record Setting(String key, String value, String source) {}
