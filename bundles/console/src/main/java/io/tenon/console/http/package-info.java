/** A port of the console: who may ask it, its files, and how requests and answers are written. */
package io.tenon.console.http;
