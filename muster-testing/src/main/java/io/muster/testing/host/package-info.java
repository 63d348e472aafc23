/**
 * Runs CDI applications on simulated machines and observes their replicas and calls, for
 * {@link io.muster.testing.MusterTest}. This is the only package of the test kit that uses the CDI and MicroProfile
 * Config APIs, which the user's class path provides. Everything runs on the test thread.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.testing.host;

import org.jspecify.annotations.NullMarked;
