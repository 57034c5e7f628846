/** Members as processes, the cluster that they form, and calls of etcd's gRPC services. */
package io.tenon.chaos.member;
