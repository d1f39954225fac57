/** Holds the annotation that marks the API for apps. Every other package may use it. */
package io.vantage.annotation;
