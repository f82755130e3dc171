package conclave.server.config;

import org.jspecify.annotations.Nullable;

/**
 * A key or a variable that names no setting.
 *
 * @param place the file and line of a key, as in {@code zoo.cfg:5}; null for a variable
 * @param name may contain a password if the line is malformed
 * @param meant the name that it resembles; null if there is none
 */
public record UnknownSetting(@Nullable String place, String name, @Nullable String meant) {}
