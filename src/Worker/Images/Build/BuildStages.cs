using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>
/// Builds the stages that are needed, those that do not depend on each other at the same time. The first failure ends the others.
/// </summary>
internal sealed class BuildStages
{
    private readonly BuildSession session;
    private readonly StageSteps steps;
    private readonly BuildLog log;
    private readonly FirstFailure failure;
    private readonly ImmutableArray<Lazy<Task<StageState>>> results;

    internal BuildStages(BuildSession session, StageSteps steps, BuildLog log, FirstFailure failure)
    {
        (this.session, this.steps, this.log, this.failure) = (session, steps, log, failure);
        results = [.. steps.All.Select(s => new Lazy<Task<StageState>>(() => RunAsync(s)))];
    }

    /// <summary>Returns the last needed stage.</summary>
    internal async Task<StageState> BuildAsync()
    {
        var running = steps.Needed.Select(s => results[s.Index].Value).ToList();
        await ((Task)Task.WhenAll(running))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        failure.Throw();
        return await running[^1];
    }

    /// <summary>The files that <c>--from</c> means: of a named context, an earlier stage or an image.</summary>
    internal async Task<BuildFiles> FilesOfAsync(string name, Stage stage, Instruction step)
    {
        if (session.Folders.GetValueOrDefault(name) is { } folder)
            return folder;
        if (steps.All.Any(s => s.Index >= stage.Index && s.Name is not null && s.Is(name))
            && StagePlan.Earlier(steps.All, stage, name) is null)
            throw new FormatException($"--from={name}: the stage {name} must be defined before this one");
        return session.FilesOf(await FindAsync(name, stage, step, session.Target, numbers: true));
    }

    /// <summary>The base of a stage: an earlier stage, or an image, which is pulled if this host does not have it.</summary>
    /// <param name="platform">
    /// The platform of an image; null: as this host has it. A stage keeps the platform that it was built for.
    /// </param>
    /// <param name="numbers">Whether a number means a stage. It does not after FROM.</param>
    internal async Task<StageState> FindAsync(string name, Stage stage, Instruction step, OciPlatform? platform, bool numbers = false)
    {
        var replaced = session.Request.Contexts.GetValueOrDefault(name);
        if (replaced is null && name == "scratch")
            return StageState.Scratch.On(platform);
        if (replaced is null && (numbers || !char.IsAsciiDigit(name[0])) && StagePlan.Earlier(steps.All, stage, name) is { } earlier)
            return await results[earlier.Index].Value;
        return await ImageAsync(replaced is null ? name : replaced["docker-image://".Length..], step, platform);
    }

    private async Task<StageState> RunAsync(Stage stage)
    {
        using var part = log.Open();
        try
        {
            return await new StageBuild(session, stage, this, new(part, steps.BeforeStage(stage), steps.Total, StepsOf(stage))).BuildAsync(
                failure.Ends);
        }
        catch (Exception e)
        {
            await failure.AddAsync(e);
            throw;
        }
    }

    private StepLog? StepsOf(Stage stage) => session.Request.Events is { } events
        ? new(events, stage, steps.Platform + (steps.Needed.Length == 1 ? "" : $"{stage.Name ?? $"stage-{stage.Index}"} "), steps.Platform)
        : null;

    private async Task<StageState> ImageAsync(string name, Instruction step, OciPlatform? platform)
    {
        try
        {
            var image = await session.BaseImage(name, platform, failure.Ends) ?? throw ImageException.NotFound(name);
            await session.Content.UnpackAsync(image, session.Scope, failure.Ends);
            foreach (var blob in image.Blobs)
                session.Scope.Add(blob);
            session.Materials.Add(name, image);
            return StageState.From(image);
        }
        catch (ImageException e)
        {
            throw new ImageException(e.Fault, $"{session.LocationOf(step)}: {e.Message}", e) { Location = session.LocationOf(step) };
        }
    }
}
