using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Mounts;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The stages that a build needs, in the order of the file. The last one is its result.</summary>
internal static class StagePlan
{
    /// <param name="target">The stage to stop at; null: the last one.</param>
    /// <param name="replaced">Whether a named build context takes the place of what has this name.</param>
    /// <exception cref="ImageException">There is no such target.</exception>
    internal static ImmutableArray<Stage> Build(
        ImmutableArray<Stage> stages, string? target, BuildVariables global, Func<string, bool> replaced)
    {
        var last = string.IsNullOrEmpty(target) ? stages[^1] : stages.LastOrDefault(s => s.Is(target))
            ?? throw ImageException.Invalid($"failed to reach build target {target}: target stage \"{target}\" could not be found; "
                + (stages.Any(s => s.Name is not null)
                    ? $"the stages are {string.Join(", ", stages.Select(s => s.Name ?? $"{s.Index}"))}"
                    : "no stage has a name"));
        var needed = new SortedDictionary<int, Stage>();
        var next = new Stack<Stage>([last]);
        while (next.TryPop(out var stage))
        {
            if (!needed.TryAdd(stage.Index, stage))
                continue;
            foreach (var name in NamesIn(stage, global).Distinct(StringComparer.Ordinal).Where(name => !replaced(name)))
            {
                if (Earlier(stages, stage, name) is { } used)
                    next.Push(used);
            }
        }
        return [.. needed.Values];
    }

    /// <summary>The stage before <paramref name="stage"/> that a name or number means; the last one, if several have the name.</summary>
    internal static Stage? Earlier(ImmutableArray<Stage> stages, Stage stage, string name)
    {
        var index = stage.Index - 1;
        while (index >= 0 && !stages[index].Is(name))
            index--;
        return index < 0 ? null : stages[index];
    }

    private static IEnumerable<string> NamesIn(Stage stage, BuildVariables global)
    {
        yield return InstructionWords.Expand(InstructionWords.Split(stage.From.Rest)[0], stage.From.Escape, global);
        foreach (var step in stage.Steps)
        {
            if (step.Flag("from") is { } from)
                yield return from;
            foreach (var mount in step.FlagValues("mount"))
            {
                if (RunMount.FromOf(mount) is { } source)
                    yield return source;
            }
        }
    }
}
