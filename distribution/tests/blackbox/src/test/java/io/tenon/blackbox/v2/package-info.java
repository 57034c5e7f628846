/** The v2 API. */
package io.tenon.blackbox.v2;
