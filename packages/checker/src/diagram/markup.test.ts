import { expect, test } from "vitest";
import { element } from "./markup.ts";

test("texts and attributes can't become markup", () => {
  const text = `</script><script>alert("1")</script>&amp;'`;
  expect(element("b", { title: text, hidden: null }, text, element("i", {})).text).toBe(
    `<b title="&lt;/script&gt;&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt;&amp;amp;'">` +
      `&lt;/script&gt;&lt;script&gt;alert("1")&lt;/script&gt;&amp;amp;'<i></i></b>`,
  );
});

test("control characters, which XML has no form for, are shown by their pictures", () => {
  expect(element("b", {}, "a\u0000b\u001bc\td\n").text).toBe("<b>a␀b␛c\td\n</b>");
});

test("a list of children may be longer than the arguments of a call", () => {
  expect(element("b", {}, "(", Array<string>(500_000).fill("x"), ")").text).toBe(`<b>(${"x".repeat(500_000)})</b>`);
});
