using System.Collections.Immutable;
using Orchestrator.Worker.Images.Build.Caches;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>The cache keys of one step. They are the same on every host.</summary>
/// <param name="Result">Finds the step's own result.</param>
/// <param name="Chain">Stands for this step and those before it.</param>
internal readonly record struct StepKeys(string Keyword, string Result, string Chain)
{
    /// <param name="before">The key of the steps before.</param>
    /// <param name="latest">SOURCE_DATE_EPOCH.</param>
    internal static StepKeys Create(string before, string keyword, PreparedStep step, DateTimeOffset? latest)
    {
        ImmutableArray<string> reads = latest is { } time ? step.Reads.Add($"until {time.ToUnixTimeSeconds()}") : step.Reads;
        // A step that makes files sees only this part of the config. So a changed LABEL does not make later commands run again.
        var seen = step.Make is null
            ? step.Config
            : new() { Env = step.Config.Env, User = step.Config.User, WorkingDir = step.Config.WorkingDir };
        var key = BuildCache.Key(before, [keyword, ImageJson.ImageConfig.WriteText(seen), .. reads]);
        return new(keyword, step.IsIndependent ? BuildCache.Key("", ["layer", .. reads]) : key, step.Make is null ? before : key);
    }

    /// <summary>
    /// The key for the next step. A command may give other files when it runs again, and later results belong to the files that they were
    /// made from.
    /// </summary>
    internal string After(string? diffId) => Keyword == "RUN" ? BuildCache.Key(Chain, diffId ?? "") : Chain;
}
