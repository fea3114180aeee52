using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>
/// Builds the stages of a Dockerfile for each platform, at the same time. Steps that are the same for several platforms, such as those of a
/// stage that compiles for all of them, run once.
/// </summary>
internal sealed class PlatformBuilds(BuildSession session, ImmutableArray<Stage> stages, ImmutableArray<Instruction> globals, BuildLog log)
{
    /// <summary>The results, in the order of the request, and the instructions of all stages that were built.</summary>
    internal async Task<(ImmutableArray<BuiltPlatform> Built, IEnumerable<Instruction> Steps)> BuildAsync(CancellationToken stop)
    {
        var request = session.Request;
        OciPlatform?[] targets = request.Platforms.IsEmpty ? [null] : [.. request.Platforms];
        var plans = targets.Select(Plan).ToList();
        var total = globals.Length + plans.Sum(p => StageSteps.Count(p.Needed));
        using (var first = log.Open())
        {
            var steps = new StageLog(first, 0, total);
            foreach (var global in globals)
                steps.Announce(global);
        }

        using var failure = new FirstFailure(stop);
        var running = new List<Task<StageState>>();
        var before = globals.Length;
        foreach (var (own, needed) in plans)
        {
            var steps = new StageSteps(stages, needed, before, total) { Platform = targets.Length > 1 ? $"{own.Target} " : "" };
            running.Add(new BuildStages(own, steps, log, failure).BuildAsync());
            before += StageSteps.Count(needed);
        }

        var states = await Task.WhenAll(running);
        return ([.. plans.Zip(states, (p, state) => new BuiltPlatform(p.Own, state))],
            plans.SelectMany(p => p.Needed).SelectMany(s => s.Steps));
    }

    private (BuildSession Own, ImmutableArray<Stage> Needed) Plan(OciPlatform? target)
    {
        var request = session.Request;
        try
        {
            var values = BuildArguments.Globals(request, target ?? Platforms.Host, globals, session.Variables);
            var own = session with { Target = target, Globals = values, Materials = new(session.Source) };
            return (own, StagePlan.Build(
                stages, request.Target, own.GlobalVariables, n => session.Folders.ContainsKey(n) || request.Contexts.ContainsKey(n)));
        }
        catch (FormatException e)
        {
            throw ImageException.Invalid($"{session.Request.DockerfilePath}: {e.Message}");
        }
    }
}
