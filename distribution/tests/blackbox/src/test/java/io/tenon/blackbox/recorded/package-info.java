/** Requests and responses that were recorded from etcd. */
package io.tenon.blackbox.recorded;
