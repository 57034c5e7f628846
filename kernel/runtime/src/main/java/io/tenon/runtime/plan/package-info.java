/**
 * Decides which bundles a node runs (ADR 17). {@link io.tenon.runtime.plan.Inventory} reads the inputs, and {@link io.tenon.runtime.plan.Plan#of} is the pure
 * function. The launcher and the supervisor both use this package, so it needs no running framework.
 */
package io.tenon.runtime.plan;
