// Runs in the site's manual. The copy button of a transcript copies its commands, without prompts and output.

function commandsOf(transcript: string): string {
  const commands: string[] = [];
  let isContinued = false;
  let delimiter: string | undefined;
  for (const line of transcript.split("\n")) {
    if (delimiter) {
      const text = line.replace(/^> ?/, "");
      commands.push(text);
      if (text === delimiter) delimiter = undefined;
    } else if (isContinued || line.startsWith("$ ")) {
      commands.push(line.replace(/^[$>] /, ""));
      isContinued = /(\\|\||&&)$/.test(line);
      delimiter = line.match(/<<-? ?['"]?(\w+)/)?.[1];
    }
  }
  return commands.join("\n");
}

// mdBook's button selects the block's text in a hidden text area, and copies that.
document.addEventListener("copy", (event: ClipboardEvent) => {
  if (!(event.target instanceof HTMLTextAreaElement) || !event.target.value.startsWith("$ ")) return;
  event.clipboardData?.setData("text/plain", commandsOf(event.target.value));
  event.preventDefault();
});
