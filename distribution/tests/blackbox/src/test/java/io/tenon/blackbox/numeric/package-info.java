/** The extreme values of all numeric flags, compared with etcd. */
package io.tenon.blackbox.numeric;
