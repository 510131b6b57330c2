package tla2sany.semantic;

import javax.xml.transform.Result;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;

/** Java refuses to write a control character as XML, so SANY could not export a string that has a form feed. */
final class Conf_ControlCharacters {

  /** Writes these characters as numeric references, which our parser accepts. */
  static Element escape(StringNode string, Element exported) {
    String text = string.getRep().toString();
    Node value = exported.getFirstChild();
    Document document = exported.getOwnerDocument();
    value.setTextContent("");
    int start = 0;
    for (int index = 0; index < text.length(); index++) {
      char character = text.charAt(index);
      if (character >= ' ') continue;
      value.appendChild(document.createTextNode(text.substring(start, index)));
      value.appendChild(document.createProcessingInstruction(Result.PI_DISABLE_OUTPUT_ESCAPING, ""));
      value.appendChild(document.createTextNode("&#" + (int) character + ";"));
      value.appendChild(document.createProcessingInstruction(Result.PI_ENABLE_OUTPUT_ESCAPING, ""));
      start = index + 1;
    }
    value.appendChild(document.createTextNode(text.substring(start)));
    return exported;
  }
}
