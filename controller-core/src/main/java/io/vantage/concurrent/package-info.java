/** Helpers for threads and futures, which every part of a replica may use. */
package io.vantage.concurrent;
