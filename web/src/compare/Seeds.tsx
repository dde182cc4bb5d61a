// The dialog that runs both sides of a comparison over many seeds.

import type { SeedsProgress } from "../generated";
import type { Lab } from "../lab/lab";
import { t } from "../messages";
import { download } from "../transfer";
import { Button } from "../ui/Button";
import { Command } from "../ui/Command";
import { Dialog, Submit } from "../ui/Dialogs";

export function SeedsDialog({ lab }: { lab: Lab }) {
  const comparison = lab.picture.value?.comparison;
  if (!comparison?.seeds) return null;
  const { sides, progress, command, file } = comparison.seeds;
  const count = comparison.seedCount;
  const isFinished = "finished" in progress;
  return (
    <Dialog title={t("seeds_title", { count })} onClose={() => lab.send("closeSeeds")}>
      <div class="seeds-sides">
        {sides.map((side) => (
          <b key={side}>{side}</b>
        ))}
      </div>
      <Result progress={progress} count={count} />
      {isFinished && (
        <>
          <p>{t(file ? "seeds_repeat_session" : "seeds_repeat")}</p>
          <pre class="seeds-command">
            <Command line={command} />
          </pre>
        </>
      )}
      <div class="buttons">
        <Submit value={"running" in progress ? "cancel" : "close"} primary />
        {isFinished && file && (
          <Button icon="download" label={file[0]} onClick={() => download(lab.simulator, ...file)} />
        )}
      </div>
    </Dialog>
  );
}

function Result({ progress, count }: { progress: SeedsProgress; count: number }) {
  if ("running" in progress) {
    return (
      <label class="progress">
        {t("seeds_progress", { finished: progress.running, count })}
        <progress value={progress.running} max={count} />
      </label>
    );
  }
  return (
    <>
      <pre class="seeds-summary" lang="en" role="status">
        {progress.finished.summary}
      </pre>
      <p>{progress.finished.legend}</p>
    </>
  );
}
