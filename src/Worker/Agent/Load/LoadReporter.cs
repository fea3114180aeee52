using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers.Usage;

namespace Orchestrator.Worker.Agent.Load;

/// <summary>
/// Samples the node's tasks and routes of autoscaled services, and sleeps while it has none. The samples go with the heartbeats. A large
/// change of the load, or a request that waits for a service's first task, brings the next heartbeat forward.
/// </summary>
internal sealed class LoadReporter(AgentOptions options, TimeProvider time, ILogger log)
{
    private static readonly int Readings = 1 + (int)(LoadReport.Window / LoadReport.Interval);

    private readonly long began = time.GetTimestamp();
    private readonly AsyncSignal changed = new();
    private volatile ImmutableHashSet<TaskId> tasks = [];
    private volatile ImmutableHashSet<ServiceId> routes = [];

    // The lock protects the fields below it.
    private readonly Lock guard = new();

    /// <summary>The services with a request since the last report. That may be longer ago than the window of the samples.</summary>
    private readonly HashSet<ServiceId> used = [];
    private readonly SortedDictionary<ServiceId, MetricSample> metrics = [];
    private LoadReport? latest;
    private LoadReport? reported;
    private (Action SendNow, TimeSpan Spread)? session;
    private TimeSpan nextEarlyReport;

    private TimeSpan Now => time.GetElapsedTime(began);

    private bool IsActive => !tasks.IsEmpty || !routes.IsEmpty;

    /// <summary>For the agent's loop.</summary>
    internal void Follow(Assignments message)
    {
        ImmutableHashSet<TaskId> sampled = message.Complete ? [] : tasks;
        foreach (var task in message.Tasks)
            sampled = task.IsSampled ? sampled.Add(task.Task.Id) : sampled.Remove(task.Task.Id);
        ImmutableHashSet<ServiceId> counted = message.Complete || message.Proxy is { Complete: true } ? [] : routes;
        foreach (var service in options.Proxy is null ? [] : message.Proxy?.Routes ?? [])
            counted = service.CountsRequests ? counted.Add(service.ServiceId) : counted.Remove(service.ServiceId);
        (tasks, routes) = (sampled.IsEmpty ? sampled : sampled.Except(message.RemovedTasks), counted);
        if (IsActive)
            changed.NotifyAll();
    }

    /// <param name="sendNow">Brings the session's next heartbeat forward.</param>
    /// <param name="spread">See <see cref="HeartbeatReply.Spread"/>.</param>
    internal void UseSession(Action sendNow, TimeSpan spread)
    {
        lock (guard)
            session = (sendNow, spread);
    }

    /// <param name="sample">Null: the service's metric is no longer read here.</param>
    internal void SetMetric(ServiceId service, MetricSample? sample)
    {
        Action? sendNow = null;
        lock (guard)
        {
            metrics.Remove(service, out var before);
            if (sample is not null)
                metrics[service] = sample;
            if (sample?.Value != before?.Value && session is var (send, spread) && Now >= nextEarlyReport)
                (sendNow, nextEarlyReport) = (send, Now + LoadReport.MinReportDelay(spread));
        }

        sendNow?.Invoke();
    }

    /// <summary>The report for a heartbeat; null if the node samples nothing.</summary>
    internal LoadReport? Take()
    {
        lock (guard)
        {
            reported = latest;
            if (used.Count + metrics.Count == 0)
                return latest;
            var load = latest ?? new();
            var others = used.Except(load.Routes.Select(route => route.ServiceId)).Select(service => new RequestRate(service, 0));
            load = load with { Routes = [.. load.Routes, .. others], Metrics = metrics.Count == 0 ? null : [.. metrics.Values] };
            used.Clear();
            return load;
        }
    }

    /// <summary>Runs until cancelled.</summary>
    internal Task RunAsync(CancellationToken stop) => Task.WhenAll(
        new LoopWork("load", time, log).ForeverAsync("sampling autoscaled services", () => SampleAsync(stop), stop),
        new LoopWork("load", time, log).ForeverAsync("waiting for requests to stopped services", () => ReportHeldAsync(stop), stop));

    private async Task SampleAsync(CancellationToken stop)
    {
        await changed.UntilAsync(() => IsActive, stop);
        try
        {
            for (List<LoadReading> readings = []; IsActive; await Task.Delay(LoadReport.Interval, time, stop))
            {
                var requests = routes.IsEmpty ? null : await options.Proxy!.TakeRequestCountsAsync(stop);
                var counters = tasks.IsEmpty ? null : options.TaskCounters?.Invoke(tasks.Contains);
                readings = [.. readings.TakeLast(Readings - 1), new(Now, counters ?? new Dictionary<TaskId, TaskCounters>(), requests)];
                Publish(readings.Count > 1 ? LoadPlan.Measure(readings) : null, requests ?? [])?.Invoke();
            }
        }
        finally
        {
            ForgetSample();
        }
    }

    /// <summary>The leader must see that the samples are missing, and not get the last one for ever.</summary>
    private void ForgetSample()
    {
        lock (guard)
            latest = null;
    }

    /// <summary>Returns the action that sends a heartbeat, if one is due.</summary>
    private Action? Publish(LoadReport? load, IReadOnlyList<RequestCount> requests)
    {
        lock (guard)
        {
            latest = load;
            used.UnionWith(requests.Select(count => count.ServiceId));
            if (load is null || session is not var (sendNow, spread) || Now < nextEarlyReport || !LoadPlan.HasChanged(reported, load))
                return null;
            nextEarlyReport = Now + LoadReport.MinReportDelay(spread);
            return sendNow;
        }
    }

    private async Task ReportHeldAsync(CancellationToken stop)
    {
        await changed.UntilAsync(() => !routes.IsEmpty, stop);
        if (await options.Proxy!.WaitForHeldRequestsAsync(stop) is not { Count: > 0 } held)
            return;
        Action? sendNow;
        lock (guard)
        {
            used.UnionWith(held);
            sendNow = session?.SendNow;
        }

        sendNow?.Invoke();
    }
}
