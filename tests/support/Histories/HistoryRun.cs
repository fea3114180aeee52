using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Histories;

/// <summary>A history up to the step after which an invariant was broken.</summary>
internal sealed record Failure(ImmutableArray<Step> History, Violation Violation, string Transcript = "")
{
    public override string ToString() => $"{Violation.Symptom} after '{string.Join(' ', History)}': {Violation.Detail}";
}

/// <summary>The observations after an operation, and the invariant that it has broken.</summary>
internal sealed record StepResult(int Number, Step Step, IReadOnlyCollection<Observation> Observations, Violation? Violation);

/// <summary>Carries each step out in a cluster and in the model, and compares the two after it.</summary>
/// <remarks>An operation that has no subject does nothing, so that every part of a history is a history too.</remarks>
internal sealed class HistoryRun(IStackDriver stack, SiteModel site)
{
    /// <summary>A history's first deploy may bring its data from the laptop.</summary>
    private const string Migration = "--accept DatabaseUploaded";

    private readonly StackModel model = new();
    private readonly InputModel inputs = new();
    private readonly HashSet<SourceKind> deployedKinds = [];
    private readonly Dictionary<string, Observation> lastSeen = [];
    private Project project = new();
    private int number;
    private (string Volume, VolumeSnapshot Snapshot)? backup;
    private Violation? violation;

    /// <summary>Null if every invariant has held.</summary>
    /// <param name="start">Makes a cluster with that many workers. Without any, the manager runs the tasks.</param>
    /// <param name="afterOperation">The next step waits for it.</param>
    internal static async Task<Failure?> RunAsync(
        ImmutableArray<Step> history, Func<int, Task<IStackDriver>> start, SiteModel site, Func<StepResult, Task>? afterOperation = null)
    {
        await using var stack = await start(history.Any(step => step.Topics.HasFlag(Topics.Nodes)) ? 2 : 0);
        var run = new HistoryRun(stack, site);
        foreach (var step in history)
        {
            await run.TakeAsync(step);
            if (step.Operate is not null && afterOperation is not null)
                await afterOperation(new(run.number, step, run.lastSeen.Values, run.violation));
            if (run.violation is { } found)
                return new(history[..run.number], found, stack.Transcript.ToString());
        }

        return null;
    }

    internal async Task<ShellResult> DeployAsync(string? only = null, string? broken = null, bool pulls = false)
    {
        project = broken is null ? project : project.WithService(broken);
        var sent = broken is null ? project : project with { Broken = broken, Release = number };
        deployedKinds.UnionWith(sent.Mounts.Values.Select(mount => mount.Kind));
        await SwitchRegistryAsync(model.IsRegistryAway);
        var earlier = await stack.ReadNumberAsync();
        var result = await stack.DeployAsync(sent, $"{Migration} {(only is null ? "" : $"--only {only}")} {(pulls ? "--pull" : "")}");
        await RecordMigrationAsync(sent, result);
        var keepsRelease = model.MayRun(sent.Release, only);
        if (keepsRelease && result.ExitCode == 0 && earlier is { } former && await stack.ReadNumberAsync() is { } made && made != former)
            inputs.RecordVersionOfSameRelease(former, made);
        violation = InputModel.JudgeOutput(result) ?? model.RecordDeploy(sent, only, result);
        if (result.ExitCode == 0)
            violation ??= inputs.RecordDeploy(sent, only is null ? sent.Services : [only], pulls, model.IsRegistryAway);
        else
            inputs.Forget();
        // After an automatic rollback, the newest version is that rollback's.
        if (broken is not null && !sent.RollsBack && await stack.ReadNumberAsync() is { } version && version != earlier)
            inputs.RecordFailedVersion(version);
        return result;
    }

    /// <summary>A commit has none of the laptop's data, and the laptop goes on from a new checkout of it.</summary>
    internal Task DeployCommitAsync()
    {
        project = project.WithoutFiles(Project.IsData) with { HasGit = true, CheckoutNumber = number };
        return DeployThroughAsync(Entrance.Commit);
    }

    /// <summary>Edits a variable in the text that was just deployed. No other file comes with it, so the stack keeps all of its own.</summary>
    internal Task PasteAsync()
    {
        var isOneFile = project is { HasInputs: false, HasBackups: false, IsFileMoved: false };
        var isDeployed = project.Files == model.Deployed.Files && project.Mounts == model.Deployed.Mounts;
        if (!isOneFile || !isDeployed)
            return Task.CompletedTask;
        project = project with { Release = number };
        return DeployThroughAsync(Entrance.Pasted);
    }

    internal async Task DryRunAsync() =>
        violation = InputModel.JudgeOutput(await stack.DeployAsync(project, $"{Migration} --dry-run"));

    /// <summary>Any other stack goes on with a warning.</summary>
    internal async Task DeployWithoutSettingsAsync()
    {
        if (!model.Holds("web", version => version is { IsProtected: true, HasInputs: true }))
            return;
        if ((await stack.DeployAsync(project with { LacksSettings = true }, "")).ExitCode == 0)
            violation = new("exit:dropped", "a protected stack has lost one of its files");
    }

    internal async Task StopAndDeployAsync()
    {
        if (!model.Running.Any())
            return;
        (await stack.TryAsync("stack stop app")).Succeeded();
        site.RecordStop();
        var result = await DeployAsync();
        if (result.ExitCode != 0)
            (await stack.TryAsync("stack start --detach app")).Succeeded();
        else if (!(result.Output + result.Error).Contains("stopped", StringComparison.Ordinal))
            violation ??= new("exit:stopped", "the deploy has started a stopped stack in silence");
    }

    internal Task StoreSecretAsync()
    {
        inputs.Secret = project.HasInputs ? number : 0;
        return stack.StoreSecretAsync($"{InputModel.SecretPrefix}{number}");
    }

    internal async Task MoveTagAsync()
    {
        if (model.IsRegistryAway || !deployedKinds.Contains(SourceKind.ImageVolume))
            return;
        await stack.MoveTagAsync(number);
        inputs.Tag = number;
    }

    internal async Task RollBackAndBackUpAsync()
    {
        await RollBackAsync();
        await BackUpAsync(Targets.Uploads);
    }

    internal async Task RollBackAsync()
    {
        var present = await stack.ReadNumberAsync();
        var result = await stack.TryAsync("stack rollback app");
        var hasNoTarget = Regex.IsMatch(result.Error, "stack app (?:not found|does not have a previous version|has no earlier release)");
        if (hasNoTarget)
            return;
        var target = Regex.Match(result.Output, @"(?<=^Rolling app back to version )\d+");
        int? version = target.Success ? int.Parse(target.Value, CultureInfo.InvariantCulture) : null;
        violation = InputModel.JudgeOutput(result) ?? inputs.RecordRollback(version, present) ?? model.RecordRollback(version, result);
    }

    internal async Task RemoveAsync()
    {
        (await stack.TryAsync("stack rm --force --detach=false app")).Succeeded();
        model.RecordRemoval();
        site.RecordStop();
        inputs.RecordRemoval();
    }

    /// <param name="path">The step's number replaces a <c>#</c>.</param>
    internal async Task WriteAsync(string path)
    {
        var (file, content) = (path.Replace("#", $"{number}", StringComparison.Ordinal), $"application {number}");
        var service = Targets.Writer(Targets.FromPath(file));
        if (!model.Holds(service, version => version.CanWrite(file)))
            return;
        await stack.WriteAsync(service, file, content);
        model.RecordWrite(file, content);
    }

    /// <param name="create">Gets the step's number.</param>
    internal async Task ActAsync(Func<int, FileAct> create)
    {
        var act = create(number);
        var lacksDescriptor = act.Kind == ActKind.WriteOpen && !site.HasOpenFile;
        if (lacksDescriptor || !model.Holds("web", version => version.HasSite))
            return;
        await stack.ActAsync(act);
        site.RecordAct(act);

        // An open file counts as written, because any stop of the application writes to it.
        if (act.Writes || act.Kind == ActKind.Open)
            model.RecordSiteWrite();
    }

    internal async Task CrashAsync(string service)
    {
        if (!model.Running.Contains(service))
            return;
        await stack.CrashAsync(service);
        if (service == "web")
            site.RecordCrash();
    }

    /// <summary>The command fails for a service whose update has failed. The service has to run afterwards in either case.</summary>
    internal Task RestartAsync(string service) =>
        model.Running.Contains(service) ? stack.TryAsync($"service update --force app_{service}") : Task.CompletedTask;

    internal Task CrashDaemonsAsync() => stack.CrashDaemonsAsync();

    internal Task PauseAsync() => stack.PauseAsync();

    /// <param name="tidies">Somebody removes the dangling volumes among those that were mounted.</param>
    internal async Task StopAndStartAsync(bool tidies)
    {
        if (!model.Running.Any())
            return;
        var mounted = tidies ? await ListVolumesAsync() : [];
        (await stack.TryAsync("stack stop app")).Succeeded();
        await stack.RemoveDanglingAsync(mounted);
        (await stack.TryAsync("stack start --detach app")).Succeeded();
    }

    internal async Task SwitchRegistryAsync(bool isAway)
    {
        model.IsRegistryAway = isAway;
        if (deployedKinds.Contains(SourceKind.ImageVolume))
            await stack.SwitchRegistryAsync(isAway);
    }

    internal async Task BackUpAsync(string target)
    {
        var isCovered = model.Holds(Targets.Writer(target), version => version.HasBackups) && model.Files.IsWritten(target);
        if (!isCovered || await stack.FindVolumeAsync(target) is not { } volume)
            return;
        await stack.BackUpAsync(volume);
        backup = (volume, model.Files.TakeSnapshot(target));
    }

    internal async Task RestoreAsync()
    {
        if (backup is not var (volume, snapshot) || !(await ListVolumesAsync()).Contains(volume))
            return;
        await stack.RestoreAsync(volume);
        model.Files.RecordRestore(snapshot);
        backup = null;
    }

    /// <summary>The host stays off until the services run elsewhere, if they have to. No write is so new that it may be lost.</summary>
    internal async Task CutPowerAsync()
    {
        // The paths of a lab's host are in its memory.
        if (deployedKinds.Contains(SourceKind.NodePath) || model.Running.FirstOrDefault() is not { } service)
            return;
        var copied = model.Holds(service, version => version.HasCopies) ? await ListVolumesAsync() : [];
        var host = await stack.PowerOffAsync(service, copied);
        site.RecordPowerCut();
        if (model.MustFailOver())
            violation = await JudgeAsync("E:failover");
        await stack.PowerOnAsync(host);
        await SwitchRegistryAsync(model.IsRegistryAway);
    }

    private async Task DeployThroughAsync(Entrance entrance)
    {
        project = project with { Entrance = entrance };
        await DeployAsync();
        project = project with { Entrance = Entrance.Folder };
    }

    /// <summary>The acts of a migration belong to one deploy, also if that fails.</summary>
    private async Task RecordMigrationAsync(Project sent, ShellResult result)
    {
        project = project with { Migration = [] };
        site.RecordDeploy(sent, result);
        if (sent.Migration.Any(act => act.Writes))
            model.RecordSiteWrite(sent);

        // The command ends before the cluster has cleaned up. Until then the folder can look as if the migration had left nothing.
        if (result.ExitCode != 0 && sent.Migration.Count > 0)
            await stack.PauseAsync();
    }

    private async Task TakeAsync(Step step)
    {
        stack.Transcript.AppendLine($"# step {++number}: {step}");
        lastSeen.Clear();
        project = step.Edit?.Invoke(project, new(number, model)) ?? project;
        if (step.Operate is null)
            return;
        try
        {
            await step.Operate(this);
        }
        catch (Exception failure) when (failure is InvalidOperationException or TimeoutException)
        {
            violation = new($"exit:{step}", failure.Message);
        }

        violation ??= await JudgeAsync("C:down");
        if (await stack.ReadNumberAsync() is { } version)
            model.RecordNumber(version);
    }

    /// <param name="symptom">Of a service that gets no container.</param>
    private async Task<Violation?> JudgeAsync(string symptom)
    {
        // The start of one container can change the files of another one, so each service is also observed after all have started.
        List<Observation> observations = [];
        foreach (var service in model.Running.Concat(model.Running.SkipLast(1)))
        {
            var seen = await stack.ObserveAsync(service);
            if (seen is not null && Judge(seen) is not null)
            {
                // A violation has to last, because the cluster may still work when a command has failed.
                await stack.PauseAsync();
                seen = await stack.ObserveAsync(service);
            }

            if (seen is null)
                return new(symptom, $"{service} does not run: {await stack.DescribeProblemsAsync()}");
            lastSeen[service] = seen;
            if (Judge(seen) is { } found)
                return found;
            observations.Add(seen);
        }

        model.Accept(observations);
        inputs.Accept(observations);
        site.Accept(observations);
        return null;
    }

    private Violation? Judge(Observation seen) => model.Judge(seen) ?? inputs.Judge(seen) ?? site.Judge(seen);

    private async Task<List<string>> ListVolumesAsync()
    {
        List<string> volumes = [];
        foreach (var target in project.Mounts.Keys.Where(target => model.Running.Contains(Targets.Writer(target))))
        {
            if (await stack.FindVolumeAsync(target) is { } volume)
                volumes.Add(volume);
        }

        return volumes;
    }
}
