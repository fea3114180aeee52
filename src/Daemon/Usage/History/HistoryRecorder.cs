using Microsoft.Extensions.Logging;
using Orchestrator.Daemon.Membership;
using Orchestrator.Daemon.Routes;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Daemon.Usage.History;

/// <summary>The loop that writes this node's history: a record for each minute and, on a manager, the marks.</summary>
internal sealed class HistoryRecorder(HistoryStore store, NodeMembership membership, HistorySources sources, TimeProvider time)
{
    private static readonly TimeSpan MarkInterval = TimeSpan.FromSeconds(15);

    private readonly TrafficCounter traffic = new(time.GetUtcNow());
    private Dictionary<string, OpenMark> open = new(StringComparer.Ordinal);
    private ClusterState? seen;
    private TimeSpan recordedUntil;

    internal async Task RunAsync(ILogger log, CancellationToken stop)
    {
        var work = new LoopWork("history", time, log);
        await CountRequestsAsync(stop);

        // A turn begins at the time at which the last one has ended. Otherwise a timer that fires early could skip the end of a minute.
        var now = time.GetUtcNow();
        while (true)
        {
            var began = now;
            await Task.Delay(MarkInterval - TimeSpan.FromTicks(began.UtcTicks % MarkInterval.Ticks), time, stop);
            now = time.GetUtcNow();
            work.Try("recording deploys and problems", () => RecordMarks(now));
            if (now.Minute != began.Minute)
                await work.TryAsync("recording the usage", () => RecordMinuteAsync(began, stop), stop);
        }
    }

    private async Task<IReadOnlyList<RouteTraffic>> CountRequestsAsync(CancellationToken stop) =>
        traffic.Read(await sources.Proxy.TryStatusAsync(stop));

    private async Task RecordMinuteAsync(DateTimeOffset at, CancellationToken stop)
    {
        List<UsageSample> samples = [.. sources.Sampler.Samples.Where(sample => sample.At > recordedUntil)];
        if (samples.Count == 0 || sources.Sampler.Latest is not { } latest)
            return;
        recordedUntil = samples[^1].At;
        store.Append(at, new Minute(samples, latest, sources.Incidents.Take(), await CountRequestsAsync(stop)));
    }

    private void RecordMarks(DateTimeOffset now)
    {
        var manager = membership.Manager;
        var state = manager?.Cluster.Current;
        var versions = state is null ? [] : VersionMarks.ListNew(seen ?? state, state);
        (var problems, open) = MarkPlan.Follow(open, MarkPlan.ListProblems(manager?.Problems.ListRecent() ?? [], now), now);
        seen = state;
        foreach (var mark in versions.Concat(problems))
            store.Append(now, mark);
    }
}

/// <summary>The parts of the daemon whose observations the history keeps.</summary>
internal sealed record HistorySources(UsageSampler Sampler, TaskIncidents Incidents, ProxySupervisor Proxy);
