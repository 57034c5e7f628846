/** The login that a path or a gRPC service needs, unless it is declared public. */
package io.tenon.listener.login;
