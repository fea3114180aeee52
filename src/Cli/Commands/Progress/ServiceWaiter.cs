using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Shows progress until every named service runs as its spec says, or one has failed, and then the verdict.</summary>
internal sealed class ServiceWaiter(Invocation call)
{
    private const string PeriodVariable = "ORCH_MONITOR";

    private readonly WaitBaseline baseline = new();

    // Parsed at once, so that a wrong value is refused before the change.
    private readonly TimeSpan? usersPeriod = call.Shell.Environment.GetValueOrDefault(PeriodVariable) is { Length: > 0 } text
        ? GoDuration.Parse(text) ?? throw new CommandException($"{PeriodVariable}: '{text}' is not a duration such as 30s")
        : null;

    /// <summary>The feed that <see cref="SendAsync"/> has opened for a deploy that has changed nothing.</summary>
    private ProgressFeed? opened;

    /// <summary>Show no progress.</summary>
    internal bool Quiet { get; init; }

    /// <summary>The user asked for a rollback, so it does not count as a failure.</summary>
    internal bool IsRollback { get; init; }

    /// <summary>Only the number of replicas changes, so the wait ends when they run.</summary>
    internal bool IsScaling { get; init; }

    /// <summary>False for a change that makes no other version, such as a restart.</summary>
    internal bool OffersRollback { get; init; } = true;

    /// <summary>The tasks that had ended before the change.</summary>
    internal IReadOnlySet<TaskId> EndedBefore => baseline.Ended;

    /// <summary>The stack that is deployed, if any.</summary>
    internal string? Stack { get; init; }

    /// <summary>Replaces the monitor period of every service.</summary>
    internal TimeSpan? Period { get; init; }

    /// <summary>The period that replaces those of the services, from the command or from the user's environment.</summary>
    internal TimeSpan? Monitor => Period ?? usersPeriod;

    /// <summary>The requests with which <see cref="RecordBaselineAsync"/> begins.</summary>
    internal static List<GetRequest> ListBaselineRequests(IReadOnlyDictionary<string, IReadOnlyList<string>> filters) =>
        [new(TasksPath(filters)), new("/services")];

    /// <summary>Records the tasks and services as they are. Call it before the change.</summary>
    internal async Task RecordBaselineAsync(IReadOnlyDictionary<string, IReadOnlyList<string>> filters, CancellationToken stop)
    {
        await call.Client.PrefetchAsync(ListBaselineRequests(filters), stop);
        var tasks = await call.Client.GetAsync<IReadOnlyList<ServiceTask>>(TasksPath(filters), stop);
        var services = await call.Client.GetAsync<IReadOnlyList<Service>>("/services", stop);
        baseline.Add(services, tasks);
        var global = services.Where(s => s.Spec.Mode.Global is not null).Select(s => s.Id).ToHashSet();
        if (tasks.Where(t => t.Status.State == TaskState.Running && global.Contains(t.ServiceId)).ToList() is [_, ..] running)
            baseline.AddPaused(await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop), running);
    }

    /// <summary>
    /// Sends a stack after <see cref="RecordBaselineAsync"/>. From far away, the watch that shows an unchanged stack is opened at the same
    /// time, which saves a round trip. <see cref="WaitAsync(StackReply, CancellationToken)"/> uses and closes it.
    /// </summary>
    internal async Task<StackReply> SendAsync(StackSpec spec, Func<Task<StackReply>> send, CancellationToken stop)
    {
        var ids = call.Client.CanPrefetch ? baseline.ListIds(spec.Services.Select(service => service.Name)) : [];
        if (ids.Count == 0 || ids.Count < spec.Services.Count)
            return await send();
        var feed = FollowUnchanged(ids);
        try
        {
            feed.Open(stop);
            var reply = await send();
            var isUnchanged = reply is { DeployId: null, Plan.Changes.Count: 0 } && ListIds(reply).ToHashSet().SetEquals(ids);
            opened = isUnchanged && await feed.HasOpenedAsync() ? feed : null;
            return reply;
        }
        finally
        {
            if (opened != feed)
                await feed.DisposeAsync();
        }
    }

    /// <summary>Waits for services and returns the exit code. On Ctrl-C it prints that the change continues.</summary>
    /// <param name="statusCommand">The command that shows the services.</param>
    internal Task<int> WaitAsync(IReadOnlyList<string> ids, string statusCommand, CancellationToken stop) =>
        ToExitCodeAsync(RunAsync(ids, stop), statusCommand, stop);

    /// <summary>Waits for the deploy or rollback of <see cref="Stack"/>, and for all services that the reply names.</summary>
    internal Task<int> WaitAsync(StackReply reply, CancellationToken stop)
    {
        var ids = ListIds(reply);
        var works = reply switch
        {
            { DeployId: { } id } => FollowAsync(id),
            { Plan.Changes.Count: 0 } => ShowAsync(ids, stop),
            _ => RunAsync(ids, stop),
        };
        return ToExitCodeAsync(works, DeployOutcomePlan.StatusCommand(Stack!), stop);

        async Task<bool> FollowAsync(ulong id)
        {
            await using var deploy = new DeployWaiter(call, this, Stack!, id, ids)
            {
                Created = [.. reply.Changes.Where(c => c is { Kind: "service", Action: StackAction.Created }).Select(c => c.Name)],
                StartedAgain = [.. (reply.Plan?.Changes ?? []).Where(change => change.StartsAgain).Select(change => change.Name)],
            };
            return await deploy.RunAsync(stop);
        }
    }

    /// <param name="deploysOf">See <see cref="ClusterWatch.DeploysOf"/>.</param>
    internal ProgressFeed Follow(IReadOnlyList<string> ids, bool isRollback, string? deploysOf = null) =>
        new(call, baseline, Scope(isRollback), ids) { Quiet = Quiet, IsOfStack = Stack is not null, Watch = { DeploysOf = deploysOf } };

    /// <param name="offersRollback">False if the caller names the way back itself.</param>
    internal VerdictWriter Verdicts(bool offersRollback = false) =>
        new(call, baseline) { OffersRollback = offersRollback && !IsRollback, Stack = Stack, Quiet = Quiet };

    /// <summary>Prints the verdict on services that are done or have failed, and returns whether all of them work.</summary>
    /// <param name="own">The names of the services that the change concerns; null for all.</param>
    internal async Task<bool> ConcludeAsync(
        ProgressFeed feed, bool offersRollback, CancellationToken stop, IReadOnlySet<string>? own = null)
    {
        await call.WarnAsync(VolumeText.BriefWarnings(feed.IsDone ? feed.VolumesWithNewProblems : feed.Volumes));
        if (feed.IsDone)
            return IsScaling || await Verdicts(offersRollback).WriteEndpointsAsync(feed.Watch, stop);
        var lines = feed.Lines.ToLookup(line => own?.Contains(line.Name) != false);
        await call.WarnAsync(DescribeOthers(lines[false]));
        await Verdicts(offersRollback).WriteFailureAsync(feed.Watch, [.. lines[true]], stop);
        return false;
    }

    /// <summary>Prints the last lines of a change that has succeeded, whatever the state of the other services is.</summary>
    /// <param name="own">The names of the services that the change concerns.</param>
    internal async Task WriteSuccessAsync(ProgressFeed feed, IReadOnlySet<string> own, CancellationToken stop)
    {
        await call.WarnAsync(VolumeText.BriefWarnings(feed.VolumesWithNewProblems));
        var verdicts = new VerdictWriter(call, baseline) { OffersRollback = !IsRollback, Stack = Stack, Quiet = Quiet, Changed = own };
        await verdicts.WriteEndpointsAsync(feed.Watch, stop);
        await call.WarnAsync(DescribeOthers(feed.Lines.Where(line => !own.Contains(line.Name))));
    }

    private static List<string> ListIds(StackReply reply) =>
        [.. reply.Changes.Where(c => c is { Kind: "service", Action: not StackAction.Removed }).Select(c => c.Id)];

    private static string TasksPath(IReadOnlyDictionary<string, IReadOnlyList<string>> filters) =>
        EngineClient.Query("/tasks", ("filters", EngineClient.Filters(filters)));

    private static IEnumerable<string> DescribeOthers(IEnumerable<ProgressLine> lines) =>
        from line in lines
        where line is { State: not VerdictState.Running, IsVerifying: false }
        select $"WARNING: {line.Name} is not part of this change, but is not working: {line.Text}. "
            + $"See: orch service ps {ShellQuoting.Quote(line.Name)}";

    /// <summary>
    /// A deploy that changes nothing has succeeded. Scripts use it to wait for a stack, so it waits for the services all the same.
    /// </summary>
    private async Task<bool> ShowAsync(List<string> ids, CancellationToken stop)
    {
        if (ids.Count == 0)
            return true;
        await using var feed = opened ?? FollowUnchanged(ids);
        while (!feed.IsOver)
        {
            await feed.AdvanceAsync(stop);
            feed.ThrowIfRemoved();
        }

        await WriteSuccessAsync(feed, new HashSet<string>(StringComparer.Ordinal), stop);
        return true;
    }

    private ProgressFeed FollowUnchanged(List<string> ids) =>
        new(call, baseline, Scope(IsRollback), ids, isUnchanged: true) { Quiet = Quiet, IsOfStack = true };

    private ChangeScope Scope(bool isRollback) =>
        new(baseline.Index, call.Now) { IsRollback = isRollback, IsScaling = IsScaling, Monitor = Monitor };

    private async Task<int> ToExitCodeAsync(Task<bool> works, string statusCommand, CancellationToken stop)
    {
        try
        {
            return await works ? 0 : 1;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await call.Shell.Out.FlushAsync(CancellationToken.None);
            await call.Shell.Error.WriteLineAsync($"Stopped waiting; the change continues. Follow it with: {statusCommand}");
            return 130;
        }
    }

    /// <summary>Returns whether all services work.</summary>
    private async Task<bool> RunAsync(IReadOnlyList<string> ids, CancellationToken stop)
    {
        if (ids.Count == 0)
            return true;
        await using var feed = Follow(ids, IsRollback);
        while (!feed.IsOver)
        {
            await feed.AdvanceAsync(stop);
            feed.ThrowIfRemoved();
        }

        return await ConcludeAsync(feed, OffersRollback, stop);
    }
}
