/** Knows the objects that kube-apiserver stores: decodes them, finds the action behind a deletion, and plans a restore that lasts (ADR 50). */
package io.tenon.kubernetes;
