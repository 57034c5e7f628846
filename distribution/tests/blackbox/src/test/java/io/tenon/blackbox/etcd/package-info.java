/** Data, clusters and clients that Tenon shares with stock etcd. */
package io.tenon.blackbox.etcd;
