/** The probes {@code /livez}, {@code /readyz} and {@code /health}. They belong to the ports, so that no stop of an API removes them. */
package io.tenon.listener.probe;
