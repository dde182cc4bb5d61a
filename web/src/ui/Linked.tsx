// Text in which each `swarmlab docs` command links to that page of the manual.

import { Fragment } from "preact";
import { type Reference, references } from "../manual";

/** `links` is for a line of a longer text, whose commands may continue in other lines. */
export function Linked({ text, links = references([text]).flat() }: { text: string; links?: Reference[] }) {
  return (
    <>
      {text.slice(0, links[0]?.start)}
      {links.map(({ start, end, href }, index) => (
        <Fragment key={start}>
          <a class="manual-link" href={href} target="_blank" rel="noopener">
            {text.slice(start, end)}
          </a>
          {text.slice(end, links[index + 1]?.start)}
        </Fragment>
      ))}
    </>
  );
}
