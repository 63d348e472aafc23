/**
 * Reads the class files of loaded classes, and hashes them. {@link io.muster.bytecode.ClassFile} is the only entry to
 * the JDK's parser. {@code DecodedMethod} converts code for the analyses, and {@code NormalizedClass} hashes it.
 *
 * <p>The hashes cover different classes. Their values are stored or compared between nodes, so none may change.
 * None covers a class for which {@link io.muster.bytecode.Classes#isOfMuster} holds. The classes named
 * {@code Former...} recognize what earlier versions have stored.
 *
 * <ul>
 *   <li>{@link io.muster.bytecode.CodeFingerprint}: all classes that code can reach.
 *   <li>{@link io.muster.bytecode.ReleaseFingerprint}: the classes in the signatures of a state machine.
 *   <li>{@link io.muster.bytecode.CodeSources}: all classes of a jar or directory.
 *   <li>{@link io.muster.bytecode.ApplicationContent}: all classes and resources of an application and its libraries,
 *       with the configuration that {@link io.muster.bytecode.WriteInputs} finds.
 *   <li>{@link io.muster.bytecode.MethodFingerprints}: the code of a write that depends on nothing else.
 * </ul>
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's codec layer.
 */
@NullMarked
package io.muster.bytecode;

import org.jspecify.annotations.NullMarked;
