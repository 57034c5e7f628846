/** Upgrades and downgrades of clusters with members of Tenon, and with members that stand for a version of etcd. */
package io.tenon.simulator.versions;
