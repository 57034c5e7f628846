/**
 * The audit log (ADR 74). {@link io.tenon.audit.AuditFilter} asks the {@code AuditPolicy} about each call that ends, encodes it with {@code AuditLines}, and
 * adds it to the {@code AuditQueue}. The {@code AuditWriter} moves the lines from there to the {@code AuditFiles}.
 */
package io.tenon.audit;
