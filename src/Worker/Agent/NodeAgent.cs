using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Agent.Execution;
using Orchestrator.Worker.Agent.Load;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// A node's agent: holds a session with the dispatcher, gives each task its runner, and keeps the tasks running when the session breaks.
/// Runs on its caller's synchronisation context. After a failure another agent can replace it: it gets everything from the records and the
/// manager.
/// </summary>
/// <param name="attached">The containers of this host that do not belong to tasks; null: there are none (the simulation).</param>
internal sealed class NodeAgent(
    IDispatcher dispatcher, ITaskExecutor executor, AgentOptions options, AttachedContainers? attached, LoopServices loop)
{
    private readonly TimeProvider time = loop.Time;
    private readonly ILogger log = loop.Log;
    private readonly Dictionary<TaskId, TaskRunner> runners = [];
    private readonly StatusReporter reporter = new(dispatcher, options, loop.Time, loop.Log);
    private readonly LoopWork work = new("agent", loop.Time, loop.Log);
    private readonly ConcurrentQueue<TaskRunner> ended = [];
    private readonly BackendAddresses inUse = new(loop.Time);
    private readonly NodeDescriber describer = new(options, loop.Time, loop.Log);
    private readonly ConditionReporter conditions = new(options.Conditions, loop.Time);
    private readonly LoadReporter load = new(options, loop.Time, loop.Log);
    private readonly CapacityReporter capacity = new(options, loop.Time, loop.Log);
    private readonly TableAddresses backends = new();
    private readonly LostEndpointFilter losses = new();
    private readonly TableApplier<EndpointTable> endpoints = new("applying endpoints", executor.ApplyEndpointsAsync, loop);
    private readonly TableApplier<OverlayTable> tunnels = new("setting up the tunnels to other nodes", executor.ApplyOverlayAsync, loop);
    private readonly TableApplier<AccessTable> access = new("applying the rules about who may connect", executor.ApplyAccessAsync, loop);
    private ImmutableHashSet<string> served = [];
    private ImmutableHashSet<string> named = [];
    private bool isAlone = true;
    private NodePayloads payloads = NodePayloads.None;

    /// <summary>The work for the last message. On a hung disk it outlasts its session, so that the next one reports the disk.</summary>
    private Task applyingTasks = Task.CompletedTask;

    private MetricReader Metrics => field ??= new(executor, load, loop);

    /// <summary>
    /// Runs until cancelled; the containers keep running afterwards. It returns only if the leader has refused this host as a clone, and
    /// has then removed them.
    /// </summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        await RunUntilRefusedAsync(stop);
        await work.UntilDoneAsync("removing a clone's tasks", () => executor.RemoveStraysAsync(new HashSet<TaskId>(), stop), stop);

        // A clone with the node's memory has its keys too, and would attract its encrypted traffic.
        if (tunnels.Newest is { } table)
            await tunnels.TryApplyAsync(new() { Port = table.Port }, stop);
    }

    private async Task RunUntilRefusedAsync(CancellationToken stop)
    {
        using var slots = new SemaphoreSlim(options.MaxParallel);
        var unreadable = options.Unreadable ?? new CorruptRecordStore(CorruptRecordStore.FolderOf(options.RecordsRoot ?? ""), log);
        var records = new TaskRecords(options.RecordsRoot, unreadable, work);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        await using var workers = new KeyedWorkers<object>(ends.Token);
        var services = new TaskRunnerServices(executor, reporter, records, inUse, () => endpoints.Newest, options, slots, time, log)
        {
            Work = work,
            Routes = new(options, work, time),
            Workers = workers,
        };
        Start("reporting tasks", reporter.RunAsync);
        Start("watching the host's address ranges", describer.WatchAsync);
        Start("sampling the load", load.RunAsync);
        Start("reading metrics", Metrics.RunAsync);
        Start("repairing endpoints", endpoints.RunAsync);
        Start("repairing tunnels", tunnels.RunAsync);
        Start("repairing the rules about who may connect", access.RunAsync);
        if (options.ImageRepairs is { } repairs)
            Start("repairing images", token => repairs.RunAsync(task => payloads.LoginOf(task), token));
        if (options.ClusterVolumes is { } csi)
            Start("releasing cluster volumes", token => csi.RunAsync(dispatcher, options.Node, token));
        if (attached is not null)
            Start("attaching containers to the cluster's networks", attached.RunAsync);
        if (options.Volumes is var (volumes, connect))
            Start("running volumes", token => volumes.RunAsync(dispatcher, options.Node, UnlessMoved(connect), token));
        if (options.Boot is { } boot)
        {
            work.Try("storing the node's generation", boot.Advance); // before the first session, whose registration then has it
            Start("storing the node's generation", token => boot.RunAsync(time, token));
        }

        try
        {
            var found = records.Load();
            foreach (var task in found)
                await DispatchTaskAsync(task, TaskArrival.FromRecord, services, ends.Token);
            if (found.Count > 0)
                log.TasksTakenOver(found.Count);
            await HoldSessionsAsync(services, ends.Token);
        }
        finally
        {
            ends.Cancel();
            await applyingTasks.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            await Task.WhenAll(workers.DisposeAsync().AsTask(), services.Routes.Settled)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            conditions.Clear();
        }

        void Start(string name, Func<CancellationToken, Task> run) =>
            _ = workers.Start(name, token => work.UntilDoneAsync(name, () => run(token), token));
    }

    /// <summary>A standby cannot tell a clone's copy from that of the primary.</summary>
    private VolumePeerConnect UnlessMoved(VolumePeerConnect connect) => (node, address, stop) =>
    {
        options.Boot?.Refresh();
        return options.Boot is { HasMoved: true }
            ? Task.FromException<Stream>(new IOException("this node has a new address, which no leader has accepted yet"))
            : connect(node, address, stop);
    };

    private async Task HoldSessionsAsync(TaskRunnerServices services, CancellationToken stop)
    {
        var attempt = 0;
        while (true)
        {
            string reason;
            try
            {
                var applied = await HoldSessionAsync(services, stop);
                attempt = applied ? 0 : attempt;
                reason = "the manager closed it";
            }
            catch (RpcException refusal) when (refusal.Status == RpcStatus.AlreadyExists)
            {
                log.RefusedAsClone(refusal.Detail);
                return;
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                reason = e.Message;
            }

            stop.ThrowIfCancellationRequested();
            var delay = options.Reconnect.Delay(++attempt, options.Jitter());
            log.SessionBroke(reason, delay);
            conditions.SessionFailed(reason, options.Volumes?.Agent);
            await Task.Delay(delay, time, stop);
        }
    }

    /// <summary>Returns true when at least one assignment arrived, so the dispatcher could be reached.</summary>
    private async Task<bool> HoldSessionAsync(TaskRunnerServices services, CancellationToken stop)
    {
        using var session = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var heartbeats = new HeartbeatSender(dispatcher, options, describer, conditions, time) { Load = load, Capacity = capacity };
        Task? sending = null;
        ulong? last = null;
        try
        {
            options.Boot?.Refresh();
            var request = new SessionRequest
            {
                NodeId = options.Node, Description = describer.Current, Address = options.Address, Conditions = conditions.Current,
                VolumeEpochs = options.Volumes?.Agent.Epochs ?? [],
                Stop = options.Stop?.Announcer.Current,
            };
            await foreach (var batch in AssignmentBacklog.ReadBatchesAsync(ends => dispatcher.SessionAsync(request, ends), session.Token))
            {
                if (sending is null)
                {
                    await BeginSessionAsync(request, batch[0], stop);
                    sending = heartbeats.SendAsync(batch[0], request, session);
                    await Task.WhenAny(applyingTasks).WaitAsync(session.Token); // if it has failed, the complete set repeats it
                    payloads = NodePayloads.None;
                }

                foreach (var message in batch)
                {
                    if (last is { } before && message.Sequence != before + 1)
                        throw new InvalidOperationException($"assignment {before + 1} was lost: {message.Sequence} came after {before}");
                    last = message.Sequence;
                    payloads = payloads.After(message);
                }

                if (batch.Any(message => !message.Partial))
                {
                    var merged = batch.Where(message => !message.Partial).Aggregate(AssignmentBacklog.Merge);
                    await ApplyRecordsAsync(merged, heartbeats, stop);
                    await (applyingTasks = ApplyAsync(merged, heartbeats, services, stop)).WaitAsync(session.Token);
                    attached?.OnApplied(merged.Sequence);
                }
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested && sending is not null)
        {
            session.Cancel();
            await sending; // the heartbeat's failure is the reason
        }
        finally
        {
            attached?.End();
            options.Volumes?.Agent.EndSession();
            session.Cancel();
            if (sending is not null)
                await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        return sending is not null;
    }

    private async Task BeginSessionAsync(SessionRequest request, Assignments first, CancellationToken stop)
    {
        if (!first.Complete && !first.Partial)
            throw new InvalidOperationException("the first message of the session does not contain all assignments");
        log.SessionOpen(first.SessionId);
        conditions.SessionOpened();
        if (request.Description.Boot is { } boot && options.Boot?.Open(boot, first.StoredBoot) == true)
        {
            log.WentBack();
            conditions.WentBack();
        }

        await reporter.UseSessionAsync(first.SessionId, stop);
        attached?.Begin(first.SessionId);
    }

    /// <summary>The part of a message that touches no disk.</summary>
    private async Task ApplyRecordsAsync(Assignments assignments, HeartbeatSender heartbeats, CancellationToken stop)
    {
        while (ended.TryDequeue(out var gone))
        {
            if (runners.TryGetValue(gone.Id, out var entry) && entry == gone)
                runners.Remove(gone.Id);
            await reporter.ForgetAsync(gone.Id, stop);
        }

        if (options.Volumes?.Agent.Apply(options.Node, assignments) == true)
            heartbeats.SendNow();
        if (options.DiskQuotas is { Quotas.Count: > 0 } && assignments.Tasks.Any(task => !runners.ContainsKey(task.Task.Id)))
            heartbeats.SendNow(); // the reply says whether a new service is under a quota
        executor.UsePayloads(payloads);
        options.ClusterVolumes?.Use(assignments);
        load.Follow(assignments);
        Metrics.Follow(assignments);
    }

    /// <summary>
    /// The order matters: access rules come first, tunnels and networks before the tasks that use them, names and backends before the
    /// stops, so that no client is sent to a task that is stopping (moby#30321).
    /// </summary>
    private async Task ApplyAsync(Assignments assignments, HeartbeatSender heartbeats, TaskRunnerServices services, CancellationToken stop)
    {
        await Task.Yield(); // a step may block its thread
        if (assignments.Complete)
        {
            await reporter.ResyncAsync(assignments.Tasks, stop);
            foreach (var task in assignments.Tasks.Where(t => runners.ContainsKey(t.Task.Id) && !t.Task.Status.State.IsTerminal()))
                await work.TryAsync("restoring secrets and configs", () => executor.RestoreFilesAsync(task, stop), stop);
        }

        await access.ApplyOrRepairAsync(assignments.Access ?? (assignments.Complete ? AccessTable.Empty : null), stop);
        await ApplyTunnelsAsync(assignments, stop);
        if (assignments.Networks is { } networks)
            await work.TryAsync("making networks", () => executor.EnsureNetworksAsync(networks, stop), stop);

        var applying = Task.FromResult(true);
        if (assignments.Endpoints is { } table && table.Version >= (endpoints.Newest?.Version ?? 0))
        {
            // Started before the tasks of the same message, so that no container is created with an older table.
            applying = endpoints.TryApplyAsync(table, stop);
            services.Targets.Set(table);
        }

        foreach (var task in assignments.Tasks.Where(t => t.Task.DesiredState < TaskState.Shutdown))
            await DispatchTaskAsync(task, TaskArrival.Assigned, services, stop);

        var isAwaited = assignments.NeedsConfirmation ?? !isAlone;
        var isApplied = await applying;
        services.Routes.Apply(assignments, stop); // after the endpoints, which may free the proxy's ports
        if (!isApplied || (assignments is { Endpoints: null, Proxy: not null } && endpoints.IsRepairing))
            endpoints.Repair(async () =>
            {
                await services.Routes.Settled;
                heartbeats.InForce(assignments.Sequence, awaited: true); // also for the messages whose repair this one has replaced
            });
        else if (assignments.Endpoints is not null || assignments.Proxy is not null)
            services.Routes.WhenSettled(() => heartbeats.InForce(assignments.Sequence, isAwaited));
        if (assignments.Endpoints is not null)
            backends.Follow(endpoints.Newest!);
        // A task got its last connections through this table or, if other nodes had to apply its removal first, through an earlier one.
        var here = runners.Values.SelectMany(r => r.Addresses).ToList();
        served = backends.All.Union(served.Intersect(here));
        named = backends.InDns.Union(named.Intersect(here));
        inUse.Set(backends.All.Union(here.Where(services.Routes.LeadsTo)), named);
        foreach (var task in assignments.Tasks.Where(t => t.Task.DesiredState >= TaskState.Shutdown))
        {
            if (runners.TryGetValue(task.Task.Id, out var known))
            {
                var hadConnections = task.RoutePorts is not null
                    || known.Addresses.Any(a => served.Contains(a) && !backends.All.Contains(a));
                await DispatchTaskAsync(task, hadConnections ? TaskArrival.NeedsDrain : TaskArrival.Assigned, services, stop);
            }
            else if (!task.Task.Status.State.IsTerminal())
                await DispatchTaskAsync(task, TaskArrival.Assigned, services, stop);
        }

        IEnumerable<TaskId> removed = assignments.RemovedTasks;
        if (assignments.Complete)
            removed = removed.Concat(runners.Keys.Except(assignments.Tasks.Select(t => t.Task.Id)));
        foreach (var id in removed.Distinct().ToList())
        {
            if (runners.TryGetValue(id, out var known))
                await known.RemoveAsync(stop);
        }

        if (assignments.Complete)
            await work.TryAsync("removing strays", () => executor.RemoveStraysAsync(runners.Keys.ToHashSet(), stop), stop);
        await work.TryAsync("removing networks", () => executor.PruneNetworksAsync(stop), stop);
    }

    /// <summary>The connections with lost tasks are chosen first, because the new table may lead their addresses to new tasks.</summary>
    private async Task ApplyTunnelsAsync(Assignments assignments, CancellationToken stop)
    {
        if (losses.Take(assignments, tunnels.Newest) is { Count: > 0 } lost)
            await work.TryAsync("resetting connections with lost tasks", () => executor.ResetConnectionsAsync(lost, stop), stop);
        await tunnels.ApplyOrRepairAsync(assignments.Overlay, stop);
        isAlone = assignments.Overlay is { } overlay ? overlay.Peers.Count == 0 : isAlone;
    }

    /// <summary>Passes the task to its runner. A task that this node cannot handle is rejected with the reason.</summary>
    private async Task DispatchTaskAsync(TaskAssignment task, TaskArrival how, TaskRunnerServices services, CancellationToken stop)
    {
        TaskFailedException? refused = null;
        await work.TryAsync("taking on a task", async () =>
        {
            executor.UseAssignment(task);
            options.LogMask?.Add(task.Task.Id, task.StoredValues);
            if (runners.TryGetValue(task.Task.Id, out var known))
            {
                options.Volumes?.Agent.Writers.Update(task);
                await known.AssignAsync(task, how == TaskArrival.NeedsDrain, stop);
                return;
            }

            if (options.Stop is { RefusesTasks: true } && how != TaskArrival.FromRecord && task.Task.DesiredState < TaskState.Shutdown)
                return;
            var runner = new TaskRunner(services, task);
            options.Volumes?.Agent.Writers.Add(task);
            runners[runner.Id] = runner;
            _ = services.Workers.Start(runner, ends => RunToEndAsync(runner, how == TaskArrival.FromRecord, ends));
        }, stop, failure => refused = new($"this node cannot accept the task: {failure.Message}", failure));
        if (refused is not null)
            await reporter.EnqueueAsync(task.Task.Id, TaskOutcome.Failure(TaskState.Assigned, refused, time.GetUtcNow()), stop);
    }

    private async Task RunToEndAsync(TaskRunner runner, bool adopted, CancellationToken stop)
    {
        options.Stop?.Add(runner);
        await Task.Yield(); // all runners begin before the first one's first step
        try
        {
            await work.UntilDoneAsync($"running task {runner.Id}", () => runner.RunAsync(adopted, stop), stop);
        }
        finally
        {
            options.Stop?.Remove(runner);
            options.Volumes?.Agent.Writers.Remove(runner.Id);
            options.LogMask?.Remove(runner.Id);
        }

        ended.Enqueue(runner);
        await work.TryAsync("removing networks", () => executor.PruneNetworksAsync(stop), stop);
    }

    /// <summary>The way in which a task reaches this node's agent.</summary>
    private enum TaskArrival
    {
        Assigned,

        /// <summary>It ran before this daemon started.</summary>
        FromRecord,

        /// <summary>It has to stop, and may still have connections that it must serve first.</summary>
        NeedsDrain,
    }
}
