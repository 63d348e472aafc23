/**
 * Raft scenarios as text files: commands that drive production replicas step by step, each with its recorded output.
 * {@link io.muster.testing.script.Script} reads, runs and rewrites such a file, and
 * {@link io.muster.testing.script.Verb} lists the commands.
 *
 * <p>The script controls everything: when a message arrives, when a write becomes durable and when time advances. The
 * safety invariants of {@code io.muster.testing.checker} are checked after every step of every command.
 */
@NullMarked
package io.muster.testing.script;

import org.jspecify.annotations.NullMarked;
