/** Lists, verifies and restores a continuous backup. */
package io.tenon.offline.recovery;
