package io.quarkus.scheduler;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** A stand-in for the annotation of Quarkus, which Muster recognizes by its name. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Scheduled {}
