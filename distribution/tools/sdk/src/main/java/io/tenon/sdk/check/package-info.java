/** {@code tenon bundle check}. The checked code runs only in child processes: a scratch member, and the JVM of the contract suites (ADR 92). */
package io.tenon.sdk.check;
