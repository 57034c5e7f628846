/** What tests and tools share that run servers as processes: starting them with etcd's flags, signals, logs, and gRPC calls in bytes. */
package io.tenon.harness;
