/**
 * Verification of JSON Web Tokens with the cryptography of the JDK, and the tickets that nodes show each other.
 *
 * <p>This package is internal.
 *
 * <p>This package belongs to the node's transport layer.
 */
@NullMarked
package io.muster.auth;

import org.jspecify.annotations.NullMarked;
