package conformance;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes.Name;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import {{annotation}};
import tla.Tla;

// Public, and with a name that begins with "test": versions of Surefire that do not know JUnit 5 run it, too.
public class ModelTest {
  @Test
  public void testDoesWhatTheSpecSays() throws IOException {
    nameLibraries();
    Tla.test(Path.of("conformance/{{spec}}.graph.json"), new Model());
  }

  /** So that `npx tla-conformance` starts the driver with the libraries that this test has. */
  private static void nameLibraries() throws IOException {
    StringBuilder libraries = new StringBuilder();
    for (String path : new String[] {"jdk.module.path", "java.class.path"}) {
      for (String file : System.getProperty(path, "").split(File.pathSeparator)) {
        if (!file.isEmpty()) {
          libraries.append(Path.of(file).toUri()).append(' ');
        }
      }
    }
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Name.CLASS_PATH, libraries.toString());
    new JarOutputStream(Files.newOutputStream(Path.of("{{libraries}}")), manifest).close();
  }
}
