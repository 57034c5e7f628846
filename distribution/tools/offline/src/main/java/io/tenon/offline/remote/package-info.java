/** Connections to a running member of Tenon or etcd. */
package io.tenon.offline.remote;
