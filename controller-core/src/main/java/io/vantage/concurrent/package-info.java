/** Helpers for threads, futures, back-off and time, which every part of a replica may use. */
package io.vantage.concurrent;
