/** Finds the servers that the build has made or fetched, and makes gRPC calls in bytes, for the tests of whole servers. */
package io.tenon.harness;
