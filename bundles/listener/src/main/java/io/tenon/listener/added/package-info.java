/** The limits of the HTTP APIs and gRPC services of added bundles, and their access to keys. */
package io.tenon.listener.added;
