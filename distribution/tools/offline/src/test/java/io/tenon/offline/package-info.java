/** Tests of {@code tenon util} within this process. */
package io.tenon.offline;
