package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that a component of an app's {@linkplain AppContext#configure settings} is no secret, so
 * that viewers and the audit log get its value. Only operators can read the other settings.
 *
 * <pre>{@code
 * public record Settings(@PublicSetting String server, String apiKey) {}
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@PublicApi
public @interface PublicSetting {}
