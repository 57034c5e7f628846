/** {@code chaos odd}: requests that are generated from the protocol's descriptors, ordinary and odd ones, to members of etcd and Tenon. */
package io.tenon.chaos.odd;
