/** Checks of storage engines that an operator asks for. They are in this bundle because every profile runs it. */
package io.tenon.mvcc.check;
