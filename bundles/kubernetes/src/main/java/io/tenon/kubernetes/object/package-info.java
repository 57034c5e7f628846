/** Reads and edits the keys and values of kube-apiserver, and writes them as text. */
package io.tenon.kubernetes.object;
