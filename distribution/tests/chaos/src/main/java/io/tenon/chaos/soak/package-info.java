/** {@code chaos soak}: all features at once, for hours (ADR 77). */
package io.tenon.chaos.soak;
