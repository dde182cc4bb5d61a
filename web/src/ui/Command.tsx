// A command line that does not wrap inside a flag, so that it can be typed as shown.

export const Command = ({ line }: { line: string }) => (
  <>
    {line.split(/((?<=\s)-[\w-]+)/).map((part, index) =>
      index % 2 ? (
        <span key={index} class="flag">
          {part}
        </span>
      ) : (
        part
      ),
    )}
  </>
);
