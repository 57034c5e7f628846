/** Random certificates, presented to Tenon and etcd in every place where a member takes one. */
package io.tenon.blackbox.certificate;
