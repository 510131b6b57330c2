import { expect, test } from "vitest";
import { environmentFor, forUserShell, inheritedJavaOptions } from "./javaEnvironment.ts";

test.each([
  ["-XX:+UseZGC -Xms8g -Xshare:off -verbose:gc @file -XX:Flags=file -javaagent:a.jar=-Dx", []],
  ["-Djava.security.manager=allow -Dcom.sun.management.jmxremote.port=9010 '-Djdk.x=1'", []],
  [
    "\t-DTLA-Library='my modules'\n-ea \"-Djavadoc=it's\" ",
    ["-DTLA-Library='my modules'", '"-Djavadoc=it\'s"'],
  ],
  ["-XX:OnError='run -Dx=1' -Dy", ["-Dy"]],
])("of the options %j, a JVM inherits %j", (options, expected) => {
  expect(inheritedJavaOptions({ JDK_JAVA_OPTIONS: options })).toEqual(expected);
});

test("java gets the properties of all variables in their order of precedence, and other programs get everything", () => {
  const env = {
    _JAVA_OPTIONS: "-Dx=3",
    JDK_JAVA_OPTIONS: "-Dx=2 -ea",
    JAVA_TOOL_OPTIONS: "-Dx=1",
    HOME: "/h",
  };
  expect({ ...environmentFor("/bin/java", env), LC_ALL: undefined }).toEqual({
    JAVA_TOOL_OPTIONS: "-Dx=1 -Dx=2 -Dx=3",
    HOME: "/h",
  });
  expect(environmentFor("mvn", env)).toBe(env);
});

test("a printed command selects no collector if the environment may select another", () => {
  const command = ["java", "-XX:+UseParallelGC", "tlc2.TLC"];
  expect(forUserShell(command, "/work", {})).toEqual(command);
  expect(forUserShell(command, "/work", { _JAVA_OPTIONS: "@file" })).toEqual(["java", "tlc2.TLC"]);
});

test.runIf(process.platform === "linux")("a printed command sets the locale if a path needs it", () => {
  expect(forUserShell(["java"], "/josé", {})).toEqual(["env", "LC_ALL=C.UTF-8", "java"]);
  expect(forUserShell(["java", "/josé"], "/", {})).toEqual(["env", "LC_ALL=C.UTF-8", "java", "/josé"]);
});
