// Text from the simulator, in which backticks mark code.

import { Linked } from "./Linked";

export const Prose = ({ text }: { text: string }) => (
  <>
    {text.split("`").map((part, index) =>
      index % 2 ? (
        <code key={index}>
          <Linked text={part} />
        </code>
      ) : (
        part
      ),
    )}
  </>
);
