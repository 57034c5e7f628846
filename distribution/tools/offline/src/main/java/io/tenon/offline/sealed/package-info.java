/** Encrypted temporary files, which code that takes a path reads and writes like any others (ADR 102). */
package io.tenon.offline.sealed;
