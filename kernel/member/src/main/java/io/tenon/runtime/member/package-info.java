/**
 * A member of a cluster: log, consensus, state machines, engine, and the loops between them. Knows neither OSGi nor its host, so it also runs
 * in a simulator and in tests.
 */
package io.tenon.runtime.member;
