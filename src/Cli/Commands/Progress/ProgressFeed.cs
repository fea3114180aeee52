using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Watches some services after a change, and shows their progress and the warnings of their nodes.</summary>
/// <param name="isUnchanged">See <see cref="ServiceMonitor.IsUnchanged"/>.</param>
internal sealed class ProgressFeed(
    Invocation call, WaitBaseline baseline, ChangeScope scope, IReadOnlyList<string> ids, bool isUnchanged = false) : IAsyncDisposable
{
    /// <summary>The interval at which the monitor period is checked, also while nothing changes.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly GetRequest[] verdictRequests = [new(VolumeQueries.All), new(RouteQueries.All)];
    private readonly ServiceProgressDisplay display = new(call.Shell);
    private readonly ServiceMonitor monitor = new(baseline, scope) { IsUnchanged = isUnchanged };
    private readonly VolumePoll poll = new(call.Client, call.Shell.Time);
    private readonly HashSet<string> warned = new(StringComparer.Ordinal);
    private readonly long began = call.Shell.Time.GetTimestamp();
    private Task? opening;

    /// <summary>Shows no progress.</summary>
    internal bool Quiet { get; init; }

    /// <inheritdoc cref="ServiceMonitor.IsOfStack"/>
    internal bool IsOfStack { get => monitor.IsOfStack; init => monitor.IsOfStack = value; }

    internal ClusterWatch Watch { get; } = new(
        call.Client,
        new Dictionary<string, IReadOnlyList<string>> { ["id"] = ids },
        new Dictionary<string, IReadOnlyList<string>> { ["service"] = ids, ["_up-to-date"] = ["true"] })
    {
        WithNodes = true, NodesOnlyForConditions = true, Change = scope,
    };

    internal IReadOnlyList<ProgressLine> Lines { get; private set; } = [];

    internal IReadOnlyList<VolumeOverview> Volumes { get; private set; } = [];

    /// <summary>Without the volumes whose problems the last change of the services has seen, or the next one will report.</summary>
    internal IEnumerable<VolumeOverview> VolumesWithNewProblems => Volumes.Where(volume =>
        volume.ProblemsSince is not { } since || (!isUnchanged && !baseline.WasChangedAfter(ids, since)));

    /// <summary>All services run, and have done so for long enough.</summary>
    internal bool IsDone => monitor.IsDone;

    internal bool IsOver => IsDone || Lines.Any(line => line.State == VerdictState.Failed);

    /// <summary>No service is on its way any more.</summary>
    internal bool HasSettled => IsOver && Lines.All(line => line.State != VerdictState.Progressing);

    /// <summary>The id of a service that no longer exists.</summary>
    internal string? Removed => ids.Except(Watch.Services.Select(s => s.Id.Value), StringComparer.Ordinal).FirstOrDefault();

    /// <summary>Begins the watch and the verdict's requests in the background. Call <see cref="HasOpenedAsync"/> next.</summary>
    internal void Open(CancellationToken stop) => opening =
        Task.WhenAll(Watch.WaitForChangeAsync(PollInterval, call.Shell.Time, stop), call.Client.PrefetchAsync(verdictRequests, stop));

    /// <summary>Waits for <see cref="Open"/>. After a failure the caller takes a new feed, which reports an error that lasts.</summary>
    internal async Task<bool> HasOpenedAsync()
    {
        await (opening ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return opening is { IsCompletedSuccessfully: true };
    }

    /// <summary>Waits for the next change, but only briefly, and shows it.</summary>
    internal async Task AdvanceAsync(CancellationToken stop)
    {
        var expectsVerdict = opening is not null && Lines.Count == 0;
        if (expectsVerdict)
            await call.Client.PrefetchAsync(verdictRequests, stop); // asks again only if the responses have become old
        var interval = VerdictPace.Interval(PollInterval, Lines.Count(line => line.State == VerdictState.Progressing));
        await Watch.WaitForChangeAsync(expectsVerdict ? TimeSpan.Zero : interval, call.Shell.Time, stop);
        if (Removed is not null)
            return;
        var mayHaveOldVolumes = Lines.Count > 0 && !IsOver;
        await EvaluateAsync(stop);
        if (expectsVerdict && !IsOver)
            call.Client.DropPrefetched();
        if (IsOver && mayHaveOldVolumes)
        {
            await PrefetchVerdictAsync(stop);
            poll.Expire(); // the verdict must not rest on volumes that are older than the tasks
            await EvaluateAsync(stop);
        }

        if (ListNodeWarnings().Where(warned.Add).ToList() is { Count: > 0 } warnings)
        {
            await call.WarnAsync(warnings);
            display.StartBelow();
        }

        if (!Quiet)
            await display.ShowAsync(Lines);
    }

    /// <summary>Called after other output.</summary>
    internal void StartBelow() => display.StartBelow();

    /// <summary>The tasks of the migrations among the services.</summary>
    internal IEnumerable<ServiceTask> ListMigrationTasks() => Watch.Services
        .Where(s => s is { Migration: not null } or { Spec.Orch.RunsBeforeDeploy: true })
        .SelectMany(service => Watch.Tasks.Where(task => task.ServiceId == service.Id));

    internal void ThrowIfRemoved()
    {
        if (Removed is { } id)
            throw new CommandException($"service {id} was removed while waiting for it");
    }

    public async ValueTask DisposeAsync()
    {
        if (opening is not null)
        {
            await HasOpenedAsync();
            call.Client.DropPrefetched();
        }

        await Watch.DisposeAsync();
    }

    /// <summary>The verdict has the services' volumes and their routes.</summary>
    private Task PrefetchVerdictAsync(CancellationToken stop) => Volumes.Count > 0 && Watch.Services.Any(RouteQueries.MayHaveRoutes)
        ? call.Client.PrefetchAsync(verdictRequests, stop)
        : Task.CompletedTask;

    private async Task EvaluateAsync(CancellationToken stop)
    {
        Volumes = await VolumeQueries.UsedByAsync(Watch.Services, poll.ReadAsync, stop);
        Lines = monitor.Evaluate(Watch.Services, Watch.Tasks, Volumes, call.Shell.Time.GetElapsedTime(began));
    }

    /// <summary>The verdict names the conflicts of the services' own ports, so a terminal does not get them twice.</summary>
    private IReadOnlyList<string> ListNodeWarnings() => new NodeWarningPlan(Watch.Services, Watch.Tasks, Volumes)
    {
        HasFailed = Lines.Any(line => line.State == VerdictState.Failed), NamesPorts = scope.IsScaling || !call.Shell.ErrorIsTerminal,
    }.List(Watch.Nodes);
}
