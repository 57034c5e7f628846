/**
 * Tenon, an etcd server, for tests and for applications that bring their own. {@link io.tenon.embedded.TenonTest} gives JUnit tests a cluster;
 * {@link io.tenon.embedded.Tenon#start()} starts one anywhere else.
 */
package io.tenon.embedded;
